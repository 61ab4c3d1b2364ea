//! Programs that try to escape from the sandbox. Without confinement, each of them succeeds.

use std::io::Read as _;
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::time::{Duration, Instant};

use tokio_util::sync::CancellationToken;
use triton_media::{
    Plan,
    sandbox::{Escape, Policy, ProcessLimits, Sandbox, SandboxError, SandboxMode},
};

use crate::{
    fixture::{make, numbered, words},
    range_server::FileServer,
    test_bench::{LAUNCHER, TestBench},
};

const LIMITS: ProcessLimits = ProcessLimits {
    memory_bytes_max: 4 << 30,
    file_bytes_max: 1 << 20,
    cpu_time_max: Duration::from_secs(60),
    niceness: 0,
};

fn policy() -> Policy {
    Policy { mode: SandboxMode::Off, limits: LIMITS, writes: true, reads: Vec::new(), connect_port: None }
}

async fn sandbox(mode: SandboxMode) -> Sandbox {
    let directory = tempfile::tempdir().unwrap();
    Sandbox::detect(mode, LAUNCHER.into(), directory.path().to_owned()).await.unwrap()
}

fn run_in(sandbox: &Sandbox, directory: &Path, policy: Policy, program: &str, arguments: &[&str]) -> Output {
    let arguments = arguments.iter().map(Into::into).collect();
    let (program, arguments) = sandbox.command(Path::new(program), policy, arguments);
    let mut command = Command::new(program);
    command.args(arguments).current_dir(directory).stdin(Stdio::null()).env("LC_ALL", "C").output().unwrap()
}

/// Runs `script` with `argument` as `$1`. It must fail when confined, and succeed with resource limits only.
async fn assert_only_confinement_stops(policy: Policy, script: &str, argument: &str) -> Output {
    let own = tempfile::tempdir().unwrap();
    let arguments = ["-c", script, "sh", argument];
    let confined = run_in(&sandbox(SandboxMode::Required).await, own.path(), policy.clone(), "/bin/bash", &arguments);
    assert!(!confined.status.success(), "{script}: {confined:?}");
    let unconfined = run_in(&sandbox(SandboxMode::Off).await, own.path(), policy, "/bin/bash", &arguments);
    assert!(unconfined.status.success(), "{script} also fails without confinement: {unconfined:?}");
    confined
}

#[tokio::test]
async fn confined_program_cannot_read_other_files() {
    let outside = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(outside.path(), "secret").unwrap();
    let (own, path) = (tempfile::tempdir().unwrap(), outside.path().to_str().unwrap());
    let confined = run_in(&sandbox(SandboxMode::Required).await, own.path(), policy(), "cat", &[path]);
    assert!(!confined.status.success() && confined.stdout.is_empty(), "{confined:?}");
    assert!(String::from_utf8_lossy(&confined.stderr).contains("Permission denied"), "{confined:?}");
    let unconfined = run_in(&sandbox(SandboxMode::Off).await, own.path(), policy(), "cat", &[path]);
    assert_eq!(unconfined.stdout, b"secret", "{unconfined:?}");
    assert_only_confinement_stops(policy(), "read -r line < /etc/passwd", "").await;
    assert_only_confinement_stops(policy(), "read -r line < /proc/self/environ || [ -n \"$line\" ]", "").await;
}

#[tokio::test]
async fn program_does_not_inherit_open_files() {
    let own = tempfile::tempdir().unwrap();
    for mode in [SandboxMode::Off, SandboxMode::Required] {
        let script = vec!["-c".into(), "read -r line <&9".into()];
        let (program, arguments) = sandbox(mode).await.command(Path::new("/bin/bash"), policy(), script);
        let mut parent = Command::new("/bin/bash");
        parent.args(["-c", "exec 9</etc/passwd \"$@\"", "bash"]).arg(program).args(arguments).current_dir(own.path());
        let output = parent.stdin(Stdio::null()).output().unwrap();
        assert!(String::from_utf8_lossy(&output.stderr).contains("9: Bad file descriptor"), "{output:?}");
    }
}

#[tokio::test]
async fn confined_program_writes_at_most_in_its_directory() {
    let (outside, own) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let file = outside.path().join("file");
    std::fs::write(&file, "").unwrap();
    let (new, file) = (outside.path().join("new"), file.to_str().unwrap());
    assert_only_confinement_stops(policy(), "echo x > \"$1\"", new.to_str().unwrap()).await;
    assert_only_confinement_stops(policy(), "echo x >> \"$1\"", file).await;
    assert_only_confinement_stops(policy(), "exec chmod 0 \"$1\"", file).await;
    assert_only_confinement_stops(policy(), "exec touch -d 2001-01-01 \"$1\"", file).await;
    assert_only_confinement_stops(policy(), "exec ln -s /etc link", "").await;

    let confined = sandbox(SandboxMode::Required).await;
    let write = ["-c", "echo x > a && echo y >> a && read -r line < a && echo $line"];
    let written = run_in(&confined, own.path(), policy(), "/bin/bash", &write);
    assert_eq!(written.stdout, b"x\n", "{written:?}");
    let refused = run_in(&confined, own.path(), Policy { writes: false, ..policy() }, "/bin/bash", &write);
    assert!(!refused.status.success(), "{refused:?}");
}

#[tokio::test]
async fn program_reads_a_granted_file_through_a_link_but_not_its_neighbour() {
    let (outside, own) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let [model, link, neighbour] = ["model", "link", "neighbour"].map(|name| outside.path().join(name));
    for file in [&model, &neighbour] {
        std::fs::write(file, "x\n").unwrap();
    }
    std::os::unix::fs::symlink(&model, &link).unwrap();
    let confined = sandbox(SandboxMode::Required).await;
    let succeeds = |script: &str, file: &Path| {
        let policy = Policy { reads: vec![link.clone().into()], ..policy() };
        run_in(&confined, own.path(), policy, "/bin/bash", &["-c", script, "-", file.to_str().unwrap()])
            .status
            .success()
    };
    assert!(succeeds("read -r line < \"$1\"", &link));
    assert!(!succeeds("read -r line < \"$1\"", &neighbour));
    assert!(!succeeds("echo y >> \"$1\"", &link));
}

/// A listening port that detects connections.
struct OpenPort(TcpListener);

impl OpenPort {
    fn listen() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        Self(listener)
    }

    fn port(&self) -> u16 {
        self.0.local_addr().unwrap().port()
    }

    fn has_connection(&self) -> bool {
        self.0.accept().is_ok()
    }
}

#[tokio::test]
async fn confined_program_connects_only_to_its_source() {
    let (source, other, own) = (OpenPort::listen(), OpenPort::listen(), tempfile::tempdir().unwrap());
    let only_source = Policy { connect_port: Some(source.port()), ..policy() };
    let confined = sandbox(SandboxMode::Required).await;
    let connect = |port: u16| format!("exec 3<>/dev/tcp/127.0.0.1/{port}");
    let run = |sandbox, port| run_in(sandbox, own.path(), only_source.clone(), "/bin/bash", &["-c", &connect(port)]);
    let refused = run(&confined, other.port());
    assert!(!refused.status.success() && !other.has_connection(), "{refused:?}");
    assert!(run(&confined, source.port()).status.success() && source.has_connection());
    assert!(run(&sandbox(SandboxMode::Off).await, other.port()).status.success() && other.has_connection());
    // Landlock does not cover datagrams.
    assert_only_confinement_stops(policy(), "exec 3<>/dev/udp/127.0.0.1/$1", "9").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ffconcat_script_cannot_open_other_files_or_ports() {
    let bench = TestBench::start().await;
    let other = FileServer::start(bench.directory.path()).await;
    make(&bench.path("victim.mkv"), &numbered("25", 10, "160:120"), "-c:v mjpeg");
    let victim = bench.path("victim.mkv");
    let source = bench.server.source("lure.txt");
    let arguments = words("-v error -show_streams -protocol_whitelist file,http,tcp -f concat -safe 0 -i");
    let arguments: Vec<&str> = arguments.into_iter().chain([source.url().as_str()]).collect();
    let only_source = Policy { connect_port: source.url().port(), writes: false, ..policy() };
    let probe = |sandbox| {
        let arguments = arguments.clone();
        tokio::task::block_in_place(|| run_in(&sandbox, Path::new("/"), only_source.clone(), "ffprobe", &arguments))
    };
    // The file comes first, because the second target sends a request to the other server.
    for target in [format!("file://{}", victim.display()), other.url("victim.mkv")] {
        std::fs::write(bench.path("lure.txt"), format!("ffconcat version 1.0\nfile '{target}'\n")).unwrap();
        let confined = probe(sandbox(SandboxMode::Required).await);
        let is_read = bench.server.requested_paths().iter().any(|path| path == "lure.txt");
        assert!(is_read, "the script was not read: {confined:?}");
        assert!(!confined.status.success() && other.requested_paths().is_empty(), "{target}: {confined:?}");
        let unconfined = probe(sandbox(SandboxMode::Off).await);
        assert!(unconfined.status.success(), "{target} must be readable without the sandbox: {unconfined:?}");
        assert!(String::from_utf8_lossy(&unconfined.stdout).contains("codec_name=mjpeg"), "{target}: {unconfined:?}");
    }
}

#[tokio::test]
async fn confined_program_cannot_start_others_or_leave_its_process_group() {
    assert_only_confinement_stops(policy(), "/bin/true && exit 0", "").await;
    assert_only_confinement_stops(policy(), "(exit 0)", "").await;
    assert_only_confinement_stops(policy(), "kill -0 $1", &std::process::id().to_string()).await;
    // A program cannot leave the group by replacing itself either.
    assert_only_confinement_stops(policy(), "exec setsid --wait true", "").await;
}

#[tokio::test]
async fn resource_limits_apply_in_every_mode() {
    for mode in [SandboxMode::Off, SandboxMode::Auto, SandboxMode::Required] {
        let (sandbox, own) = (sandbox(mode).await, tempfile::tempdir().unwrap());
        let shell = |limits, script: &str| {
            run_in(&sandbox, own.path(), Policy { limits, ..policy() }, "/bin/bash", &["-c", script])
        };
        let limits = shell(LIMITS, "ulimit -v; ulimit -t; ulimit -c; ulimit -n; ulimit -u");
        let limits = String::from_utf8(limits.stdout).unwrap();
        assert!(limits.starts_with("4194304\n60\n0\n256\n"), "{mode:?}: {limits}");
        assert!(limits.lines().nth(4).unwrap().parse::<u64>().unwrap() <= 16_384, "{mode:?}: {limits}");

        let flood = shell(LIMITS, "while :; do echo 0123456789012345678901234567890123456789; done > flood");
        assert!(!flood.status.success(), "{mode:?}");
        assert_eq!(std::fs::metadata(own.path().join("flood")).unwrap().len(), LIMITS.file_bytes_max, "{mode:?}");

        let low_memory = ProcessLimits { memory_bytes_max: 100 << 20, ..LIMITS };
        let allocation = shell(low_memory, "printf -v x %0200000000d 1; echo ${#x}");
        assert!(!allocation.status.success() && allocation.stdout.is_empty(), "{mode:?}");

        let (low_cpu, began) = (ProcessLimits { cpu_time_max: Duration::from_secs(1), ..LIMITS }, Instant::now());
        assert!(!shell(low_cpu, "while :; do :; done").status.success(), "{mode:?}");
        assert!(began.elapsed() < Duration::from_secs(60), "{mode:?}");
    }
}

/// The number of processes on this machine with `text` in their command line.
fn processes_with(text: &str) -> usize {
    let processes = std::fs::read_dir("/proc").unwrap().filter_map(|entry| Some(entry.ok()?.path().join("cmdline")));
    processes.filter(|path| std::fs::read(path).is_ok_and(|line| String::from_utf8_lossy(&line).contains(text))).count()
}

#[tokio::test]
async fn cancelled_run_leaves_no_process() {
    let bench = TestBench::start().await;
    let inputs = words("-f lavfi -i testsrc2=s=1920x1080:r=30:d=8").into_iter().map(str::to_owned).collect::<Vec<_>>();
    make(&bench.path("a.mp4"), &inputs, "-c:v libx264 -preset ultrafast");
    let plan = Plan::new(bench.probe("a.mp4").await.unwrap());
    let (source, cancel) = (bench.server.source("a.mp4"), CancellationToken::new());
    let seen = std::sync::atomic::AtomicUsize::new(0);
    let progress = |_: f32| {
        seen.fetch_max(processes_with(source.url().as_str()), std::sync::atomic::Ordering::Relaxed);
        cancel.cancel();
    };
    let outcome = bench.pipeline.encode_chunk(&plan, 0, &source, bench.directory.path(), progress, &cancel).await;
    assert!(outcome.is_err());
    assert_eq!((seen.into_inner(), processes_with(source.url().as_str())), (1, 0));
}

#[tokio::test]
async fn program_does_not_outlive_a_killed_service() {
    for mode in [SandboxMode::Off, SandboxMode::Auto, SandboxMode::Required] {
        let script = vec!["-c".into(), "echo; read -r line; echo survived".into()];
        let (launcher, arguments) = sandbox(mode).await.command(Path::new("/bin/bash"), policy(), script);
        let own = tempfile::tempdir().unwrap();
        let start = |script: &str| {
            let mut shell = Command::new("/bin/bash");
            shell.args(["-c", script]).arg(&launcher).args(&arguments).current_dir(own.path());
            shell.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()
        };
        // The shell acts as the service, so it passes its own process id.
        let mut service = start(r#""$0" "$1" $$ "${@:3}"; exit"#).unwrap();
        let (input, mut output) = (service.stdin.take().unwrap(), service.stdout.take().unwrap());
        output.read_exact(&mut [0]).unwrap();
        service.kill().unwrap();
        service.wait().unwrap();
        drop(input);
        assert_eq!(std::io::read_to_string(output).unwrap(), "", "{mode:?}");

        // A launcher whose service dies early finds another parent.
        let adopted = start(r#""$0" "$@"; exit"#).unwrap().wait_with_output().unwrap();
        assert_eq!(adopted.status.code(), Some(126), "{mode:?}");
    }
}

/// A launcher for which some system calls fail, as on a kernel that does not support them.
fn launcher_without(calls: &str, directory: &Path) -> std::path::PathBuf {
    assert!(Command::new("strace").arg("-V").output().is_ok(), "strace is not installed: apt-get install strace");
    let path = directory.join("launcher");
    let inject = format!("-e trace={calls} -e inject={calls}:error=ENOSYS");
    std::fs::write(&path, format!("#!/bin/sh\nexec strace -f -o /dev/null {inject} {LAUNCHER} \"$@\"\n")).unwrap();
    std::fs::set_permissions(&path, PermissionsExt::from_mode(0o755)).unwrap();
    path
}

#[tokio::test]
async fn missing_kernel_features_are_detected() {
    let directory = tempfile::tempdir().unwrap();
    for (call, expected) in [
        ("landlock_create_ruleset", vec![Escape::ReadsFiles, Escape::WritesFiles, Escape::Connects]),
        ("seccomp", vec![Escape::ChangesFiles, Escape::OtherSockets, Escape::StartsPrograms]),
    ] {
        let launcher = launcher_without(call, directory.path());
        let detect = |mode| Sandbox::detect(mode, launcher.clone(), directory.path().to_owned());
        let SandboxError::Escapes(escapes) = detect(SandboxMode::Required).await.unwrap_err() else {
            panic!("no escapes without {call}")
        };
        assert_eq!(escapes, expected, "{call}");
        assert_eq!(detect(SandboxMode::Auto).await.unwrap().escapes(), expected, "{call}");
    }
    let files: Vec<_> = std::fs::read_dir(directory.path()).unwrap().map(|entry| entry.unwrap().file_name()).collect();
    assert_eq!(files, ["launcher"]);
}
