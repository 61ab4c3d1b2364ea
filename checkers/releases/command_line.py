"""Describes and checks the commands, flags and variables of the programs, and the JSON that tritonctl prints."""

import json
import re
import socket

from programs import ANY_PORT

PROGRAMS = ["web-svc", "storage-svc", "tritonctl"]
UNKNOWN_ID = "AZkAAAAAcACAAAAAAAAAAQ"
# Valid values for each flag, by the flag's name or by the name of its value.
SAMPLES = {
    "--listen": "127.0.0.1:25000",
    "--node-listen": "127.0.0.1:25001",
    "--server": "http://127.0.0.1:25000",
    "--node": "http://127.0.0.1:25001",
    "--storage": "embedded",
    "--originals-storage-class": "STANDARD_IA GLACIER_IR",
    "--metadata": "sqlite:catalog.db",
    "--log": "info",
    "--public-url": "https://videos.example.com",
    "--embed-origins": "https://www.example.com",
    "--overload-delay-ms": "0 100",
    "--media-url": "https://media.example.com",
    "--expires": "7d",
    "--oidc-issuer": "https://login.example.com",
    "--oidc-allow": "groups=staff",
    "--trusted-proxy": "10.0.0.0/8",
    "--x264-preset": "veryfast",
    "--quota": "20G",
    "--time": "0:01",
    "--at": "0:01",
    "--to": "embedded",
    "--language": "en",
    "START-END": "0-end",
    "--recorded-at": "2026-07-12",
    "--available-from": "2026-07-12",
    "--ladder": "auto full",
    "--tls": "acme local off",
    "--tls-listen": "127.0.0.1:25002",
    "--rtmp-listen": "127.0.0.1:25003",
    "--rtmps-listen": "127.0.0.1:25004",
    "--rtmp-host": "live.example.com live.example.com:1935",
    "--acme-directory": "https://acme.example.com/directory",
    "--smtp-url": "smtp://mail.example.com smtps://videos@mail.example.com",
    "--smtp-oauth-url": "https://login.example.com/token",
    "--mail-from": "videos@example.com",
    "--webhook-allow": "10.0.0.0/8",
    "TIME": "2026-07-12",
    "DAY": "2126-07-12",
    "--slides": "on off",
    "--live-captions": "on off",
    "--low-latency": "on off",
    "--encode": "always when-watched",
    "--live-speech-model": "auto off",
    "--speech-model": "auto tiny base small parakeet off",
    **dict.fromkeys(["--video", "--collection", "--reply-to", "VIDEO", "FILE_ID"], UNKNOWN_ID),
}


def check_commands(findings, programs, commands):
    """The programs refuse what they do not know before they reach `--help`, and do nothing else."""
    for line, frozen in commands.items():
        words = line.split()
        result = programs.run(*words, "--help")
        findings.expect(result.returncode == 0, f"command `{line}` is gone")
        if result.returncode != 0:
            continue
        findings.expect(required_arguments(result.stdout) <= frozen["required"], f"`{line}` requires more arguments")
        refusal = programs.run(*words, "--no-such-flag", "--help")
        findings.expect(refusal.returncode == 2, f"`{line}`: cannot try flags")
        for name in frozen["variables"]:
            findings.expect(re.search(rf"env:\s+{name}\b", result.stdout), f"variable {name} of `{line}` is gone")
        for use in frozen["uses"]:
            result = programs.run(*words, *use, "--help")
            problem = result.stderr.partition("\n")[0]
            findings.expect(result.returncode == 0, f"`{line} {' '.join(use)}` is refused: {problem}")


def check_variables(findings, programs, variables):
    for program, names in variables.items():
        for name in names:
            with findings.step(f"variable {name} of {program}"):
                findings.expect(is_read(programs, program, name), f"variable {name} of {program} is gone")


def check_tritonctl(findings, programs, client, expected):
    for call in expected["tritonctl"]:
        what = f"tritonctl --json {' '.join(call['args'])}"
        with findings.step(what):
            result = programs.tritonctl(client, "--json", *call["args"], token=expected["token"])
            findings.expect(result.returncode == call["exit"], f"{what} ends with {result.returncode}: {result.stderr}")
            fields = printed_fields(result)
            for field in call["fields"]:
                findings.expect(field in fields, f"{what}: {field} is gone")


def is_read(programs, program, name):
    """A variable is read if a wrong value changes what the program says."""
    # This port refuses connections, and no other program can take it.
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        if program != "tritonctl":
            flags = failing_flags(program, name)
        elif name == "TRITON_SERVER":
            flags = ["completions", "bash"]
        else:
            flags = ["--server", f"http://127.0.0.1:{closed.getsockname()[1]}", "job", "list"]
        usual = programs.run(program, *flags)
        results = (programs.run(program, *flags, env={name: value}) for value in (b"\xff", "", "=\x01="))
        return any((result.returncode, result.stderr) != (usual.returncode, usual.stderr) for result in results)


def failing_flags(service, variable):
    """Flags with which a service ends at once, because it has no valid secret. None of them hides the variable."""
    is_file = variable == "TRITON_CLUSTER_SECRET_FILE"
    flags = ["--cluster-secret", "short"] if is_file else ["--cluster-secret-file", "none"]
    flags += ["--listen", ANY_PORT] * (variable != "TRITON_LISTEN")
    flags += ["--node-listen", ANY_PORT] * (service == "web-svc" and variable != "TRITON_NODE_LISTEN")
    return flags + ["node"] * (service == "storage-svc" and variable != "TRITON_DIR")


def describe_cli(programs):
    commands = {}
    for program in PROGRAMS:
        describe_commands(programs, [program], commands)
    # check.py tries these variables. Those of subcommands, and files that are opened late, need only stay in the help.
    variables = {
        program: [name for name in commands[program]["variables"] if not re.match("TRITON_ETCD_.*_FILE", name)]
        for program in PROGRAMS
    }
    for line, command in commands.items():
        command["variables"] = sorted(set(command["variables"]) - set(variables[line.split()[0]]))
    # These variables of tritonctl have no flag.
    variables["tritonctl"] += ["TRITON_CLUSTER_SECRET", "TRITON_TOKEN"]
    return {"commands": commands, "variables": variables}


def describe_commands(programs, words, commands):
    text = programs.run(*words, "--help", env={"COLUMNS": "1000"}).stdout
    uses = []
    for entry in re.split(r"\n(?= {2,6}[-<\[])", text)[1:]:
        flag = re.match(r" +(?:(-\w), )?(--[\w-]+)(?:\.\.\.)?(?: <([^>]+)>)?", entry)
        listed = re.search(r"\[possible values: ([^\]]+)\]", entry)
        values = re.split(r",\s+", listed[1]) if listed else re.findall(r"^ {8,}- ([\w-]+)", entry, re.MULTILINE)
        if not flag:
            uses += [[UNKNOWN_ID] * ("<ID> <" in text) + [value] for value in values]
        elif flag[2] not in ("--help", "--version"):
            values = values or SAMPLES.get(flag[2], SAMPLES.get(flag[3], "1")).split()
            for name in filter(None, flag.groups()[:2]):
                uses += [[name, value] for value in values] if flag[3] else [[name]]
    variables = re.findall(r"\[env:\s+(\w+)", text)
    commands[" ".join(words)] = {
        "required": required_arguments(text),
        "uses": uses,
        "variables": variables,
        "help": text,
    }
    section = re.search(r"^Commands:\n(.*?)\n\n", text, re.MULTILINE | re.DOTALL)
    for name in re.findall(r"^  (\S+)", section[1], re.MULTILINE) if section else []:
        if name != "help":
            describe_commands(programs, [*words, name], commands)


def describe_tritonctl(programs, client, token, videos):
    video, course = videos["public"]["id"], videos["cut"]["record"]["collection"]
    lines = [
        "video list",
        f"video show {video}",
        f"video captions list {video}",
        "node list",
        "cluster status",
        "rebalance status",
        f"video show {UNKNOWN_ID}",
        "whoami",
        "user list",
        "token list",
        "collection list",
        f"collection links {course}",
        f"collection statistics {course}",
        f"collection attendance {course}",
        f"video files {videos['replaced']['id']}",
        "backup list backup",
        "backup verify backup",
    ]
    for line in lines:
        result = programs.tritonctl(client, "--json", *line.split(), token=token)
        # The fields of the scrub depend on the time, and the check undoes the cut.
        fields = sorted(name for name in printed_fields(result) if ".scrub." not in name and ".cuts." not in name)
        yield {"args": line.split(), "exit": result.returncode, "fields": fields}


def required_arguments(help_text):
    usage = re.search(r"^Usage: (.*)", help_text, re.MULTILINE)[1]
    return len(re.findall(r"<[^>]+>", usage))


def printed_fields(result):
    return set().union(*(field_names(json.loads(line)) for line in result.stdout.splitlines()))


def field_names(value, prefix=""):
    if isinstance(value, list):
        return set().union({f"{prefix}[]"}, *(field_names(item, f"{prefix}[]") for item in value))
    if isinstance(value, dict):
        return set().union(
            *({f"{prefix}.{name}"} | field_names(item, f"{prefix}.{name}") for name, item in value.items())
        )
    return set()
