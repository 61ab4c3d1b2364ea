"""Opens the data of a release in every supported way. Each check gets a copy, which it may change."""

import functools
from pathlib import Path

from api_documents import check_document
from archives import NEWEST_RELEASE
from command_line import check_tritonctl
from metric_names import check_metrics
from programs import output_of, read_json, wait_until_packed
from stored.academy.installations import check_academy_backup, check_academy_data, check_academy_export
from stored.bucket import read_objects
from stored.cluster import check_cluster
from stored.contents import as_administrator, check_first_accounts, check_installation, check_plays, check_upload
from stored.portal.installations import check_portal_backup, check_portal_data, check_portal_export
from stored.school_installations import check_school_backup, check_school_data, check_school_export
from stored.studio import check_studio_backup, check_studio_data, check_studio_export

# Each has a folder of its name. Everything else in an archive belongs to the first installation.
FURTHER_INSTALLATIONS = ("school", "cluster", "studio", "academy", "portal")


def checks_of(expected):
    """Yields (name, check) for everything that this archive allows, the slowest first."""
    if "school" in expected:
        yield "school", check_school_data
        yield "school's encrypted backup", check_school_backup
        yield "school's export", check_school_export
    if "cluster" in expected:
        yield "cluster", check_cluster
    if "studio" in expected:
        yield "studio", check_studio_data
        yield "studio's backup", check_studio_backup
        yield "studio's export", check_studio_export
    if "academy" in expected:
        yield "academy", check_academy_data
        yield "academy's backup", check_academy_backup
        yield "academy's export", check_academy_export
    if "portal" in expected:
        yield "portal", check_portal_data
        yield "portal's backup", check_portal_backup
        yield "portal's export", check_portal_export
    for number in expected.get("backups", []):
        yield f"backup {number}", functools.partial(check_backup, number=number)
    if expected.get("has_etcd_and_s3"):
        yield "etcd and S3", check_etcd_and_s3
    yield from {"data": check_data, "packed": check_packed, "export": check_export}.items()
    if expected["release"] == NEWEST_RELEASE:
        yield "storage-svc", check_node


def members_for(check_name: str, frozen: Path) -> list[Path]:
    """The files and folders of an extracted archive that a check needs."""
    installation = check_name.partition("'")[0]
    if installation in FURTHER_INSTALLATIONS:
        return [frozen / installation]
    return [member for member in frozen.iterdir() if member.name not in FURTHER_INSTALLATIONS]


def check_data(findings, programs, expected):
    with programs.web("data") as anonymous:
        with findings.step("data"):
            check_installation(findings, anonymous, expected, "data")
        admin = as_administrator(anonymous, expected)
        for frozen in expected["videos"]:
            if frozen["name"] in ("public", "private"):
                check_plays(findings, admin, frozen)
        with findings.step("data: upload"):
            check_upload(findings, admin, expected["upload"], programs.folder)
        if expected["release"] == NEWEST_RELEASE:
            check_tritonctl(findings, programs, anonymous, expected)
            check_interface(findings, programs, "web", anonymous.with_token(expected["token"]))
        if "people" not in expected:
            check_first_accounts(findings, anonymous, expected)


def check_packed(findings, programs, expected):
    """Packing rewrites the records, but by default only after the other checks have ended."""
    with programs.web("data", "--pack-after-minutes", "0") as anonymous:
        wait_until_packed(as_administrator(anonymous, expected))
        check_installation(findings, anonymous, expected, "packed")


def check_export(findings, programs, expected):
    """Follows docs/run/moving.md: the old storage joins a new installation, which imports the export."""
    with programs.serve("storage-svc", "data/node") as node, programs.web("new") as anonymous:
        command = ["metadata", "import", "metadata.jsonl", "--node", f"http://{node.address}"]
        output_of(programs.tritonctl(anonymous, *command))
        check_installation(findings, anonymous, expected, "export")


def check_backup(findings, programs, expected, number):
    with programs.restored(options=[number]) as anonymous:
        check_installation(findings, anonymous, expected, f"backup {number}")
        # The restored token works, and the destination takes further backups.
        output_of(programs.tritonctl(anonymous, "backup", "create", "backup", "--take-over", token=expected["token"]))


def check_etcd_and_s3(findings, programs, expected):
    objects = read_objects(programs.folder)
    with programs.etcd("etcd.snapshot") as etcd, programs.web_with_s3(etcd, objects) as anonymous:
        check_installation(findings, anonymous, expected, "etcd and S3")


def check_node(findings, programs, _expected):
    with programs.serve("storage-svc", "empty-node") as node:
        check_interface(findings, programs, "storage", node)


def check_interface(findings, programs, name, client):
    folder, program = programs.folder, f"{name}-svc"
    with findings.step(f"{name} API"):
        check_document(findings, read_json(folder / f"openapi/{name}.json"), client.json("/openapi.json"), name)
    with findings.step(f"metrics of {program}"):
        check_metrics(findings, programs, program, client, read_json(folder / "metrics.json")[program])
