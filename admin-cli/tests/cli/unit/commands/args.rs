//! Unit tests of `args`.

use admin_cli::args::Arguments;
use clap::{CommandFactory as _, Parser as _};

fn parse(line: &str) -> Result<Arguments, clap::Error> {
    Arguments::try_parse_from(line.split_whitespace())
}

#[test]
fn definition_is_consistent() {
    Arguments::command().debug_assert();
}

#[test]
fn documented_commands_are_valid() {
    for line in [
        "node list",
        "node add http://127.0.0.1:8095 --zone a --weight 200",
        "node add http://127.0.0.1:8095 --stage",
        "node drain 5b7b --no-wait",
        "node remove http://127.0.0.1:8095 --force",
        "node add http://127.0.0.1:8095 --dry-run",
        "node set 5b7b --weight 200 --zone b --stage",
        "node set 5b7b --zone b --dry-run",
        "node drain 5b7b --dry-run",
        "node remove 5b7b --force --dry-run",
        "rebalance plan",
        "rebalance apply --dry-run",
        "rebalance apply --accept-loss --no-wait",
        "rebalance losses --limit 10 --cursor x:1",
        "rebalance apply --epoch 3 --no-wait",
        "rebalance status --watch",
        "rebalance pause",
        "rebalance resume",
        "rebalance abort",
        "video list -q cats --sort title --limit 5 --all",
        "video show AZqxJ2QkcYuS5T3mVb0aXw",
        "video upload a.mp4 b.mp4 --no-wait",
        "video upload a.mp4 --title x --visibility private",
        "video retry AZqxJ2QkcYuS5T3mVb0aXw",
        "video delete AZqxJ2QkcYuS5T3mVb0aXw",
        "video delete AZqxJ2QkcYuS5T3mVb0aXw --now",
        "video restore AZqxJ2QkcYuS5T3mVb0aXw",
        "video list --deleted",
        "video edit AZqxJ2QkcYuS5T3mVb0aXw AZqxJ2QkcYuS5T3mVb0aXw --share-with group:7b --tag a --release",
        "video download AZqxJ2QkcYuS5T3mVb0aXw --zip -o -",
        "collection create Biology --editor ben --order date",
        "collection hand-in AZqxJ2QkcYuS5T3mVb0aXw --quota 5G --expires 7d",
        "import a.zip b.zip --dry-run --visibility internal --language de",
        "video share AZqxJ2QkcYuS5T3mVb0aXw --expires 7d --password-file x --download",
        "user invite --role creator --group staff",
        "user set ben --quota 20G",
        "user set ben --quota none",
        "job list",
        "cluster status",
        "metadata export metadata.jsonl",
        "metadata export -",
        "metadata export metadata.jsonl --people",
        "metadata import metadata.jsonl",
        "metadata import - --node http://10.0.0.10:8090 --node http://10.0.0.11:8090",
        "metadata import metadata.jsonl --without-nodes",
        "backup create /mnt/backup --renditions --recheck --take-over",
        "backup verify s3://bucket/prefix 3 --instance-credentials",
        "backup prune /mnt/backup --keep 7 --force",
        "backup restore /mnt/backup 3 --skip-damaged",
        "doctor",
        "playback",
        "user list",
        "user add anna --role admin --password-file x",
        "user add ben --group staff --group board --display-name Ben",
        "user set ben --role creator --group staff",
        "user set ben --disable",
        "user remove ben",
        "user invite --group 7b --uses 30",
        "user import class.csv --dry-run",
        "user import class.csv --links links.csv",
        "user password-link ben",
        "user role creator anna ben",
        "group rename 7b 8b",
        "group join choir anna ben",
        "token list",
        "token create backup --scope read,upload --expires 30d",
        "token revoke AZqxJ2QkcYuS5T3mVb0aXw",
        "webhook create http://127.0.0.1:1 --event video.ready,live.ended",
        "notifications --read",
        "activity --all",
        "login anna --password-file x",
        "login anna --code 287082",
        "user reset-second-factor anna",
        "user demand-second-factor admin creator",
        "user demand-second-factor --nobody",
        "logout",
        "whoami",
        "completions zsh",
    ] {
        if let Err(error) = parse(&format!("tritonctl {line} --server http://h:1 --json")) {
            panic!("{line}: {error}");
        }
    }
}

#[test]
fn contradictions_and_bad_values_are_usage_errors() {
    for line in [
        "node add http://h:1 --stage --no-wait",
        "node add https://h:1",
        "node add http://h:1 --stage --dry-run",
        "node set 5b7b",
        "node set 5b7b --weight 0",
        "rebalance apply --dry-run --no-wait",
        "rebalance losses --limit 0",
        "node add http://h:1 --weight 0",
        "node add http://h:1 --weight 1000001",
        "video upload",
        "video upload a.mp4 --visibility secret",
        "video show x",
        "video edit AZqxJ2QkcYuS5T3mVb0aXw --release --withhold",
        "collection hand-in AZqxJ2QkcYuS5T3mVb0aXw --quota none",
        "import",
        "search",
        "search cats --plain --from 2026-07-12",
        "video list --limit 0",
        "video list --limit 101",
        "rebalance apply --epoch x",
        "metadata export",
        "metadata import x --node nonsense",
        "metadata import x --node http://h:1 --without-nodes",
        "backup prune x",
        "backup prune x --keep 0",
        "backup restore x newest",
        "user add",
        "user set ben",
        "user set ben --disable --enable",
        "token create backup",
        "token create backup --scope everything",
        "token create backup --scope read --expires soon",
        "cluster status --server nonsense",
    ] {
        assert_eq!(parse(&format!("tritonctl {line}")).unwrap_err().exit_code(), 2, "{line}");
    }
}
