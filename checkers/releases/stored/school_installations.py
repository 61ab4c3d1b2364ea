"""Opens the school of a release in every supported way. README.md tells what the school is."""

import contextlib

from peers.surroundings import surroundings
from programs import Programs, output_of
from stored.contents import as_administrator
from stored.renewal import renew
from stored.resumed_work import check_become_videos, check_deliveries, check_notices, check_still_plays
from stored.school_contents import check_authority, check_school


def check_school_data(findings, programs, expected):
    where = "school"
    with opened(programs, expected) as (peers, school):
        renew(peers.programs.folder / "data/catalog.db", school, peers)
        with peers.web("data", "--transcode-slots", "0") as anonymous:
            check_notices(findings, anonymous, school, where)
            check_still_plays(findings, as_administrator(anonymous, school), school["interrupted"], where)
        with peers.web("data") as anonymous:
            check_become_videos(findings, as_administrator(anonymous, school), school["interrupted"], where)
            check_deliveries(findings, peers, school, where)
            check_authority(findings, anonymous, school, where)
            check_school(findings, peers, anonymous, school, where)


def check_school_backup(findings, programs, expected):
    where = "school's encrypted backup"
    with opened(programs, expected) as (peers, school):
        key = ["--key-file", "backup.key"]
        with peers.programs.restored(options=key) as anonymous:
            command = ["backup", "create", "--take-over", "backup", *key]
            output_of(peers.programs.tritonctl(anonymous, *command, token=school["token"]))
        with peers.web("restored") as anonymous:
            check_authority(findings, anonymous, school, where)
            check_school(findings, peers, anonymous, school, where)
            frozen = {**school["webhook"]["record"], "paused": True}
            webhook = as_administrator(anonymous, school).json(f"/api/v1/webhooks/{frozen['id']}")
            findings.expect_kept(frozen, webhook, f"{where}: webhook")


def check_school_export(findings, programs, expected):
    with opened(programs, expected) as (peers, school), peers.programs.serve("storage-svc", "data/node") as node:
        with peers.programs.web("new") as anonymous:
            command = ["metadata", "import", "metadata.jsonl", "--node", f"http://{node.address}"]
            output_of(peers.programs.tritonctl(anonymous, *command))
        with peers.web("new") as anonymous:
            check_school(findings, peers, anonymous, school, "school's export")


@contextlib.contextmanager
def opened(programs, expected):
    with surroundings(Programs(programs.bin_dir, programs.folder / "school")) as peers:
        yield peers, {**expected["school"], "release": expected["release"]}
