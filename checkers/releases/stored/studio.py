"""Opens the studio of a release, which has early renditions and a pending cut."""

from findings import Findings, plain
from programs import Client, Programs, output_of
from stored.contents import as_administrator, check_becomes_ready, check_original, check_plays, check_video
from stored.resumed_work import LENGTH_TOLERANCE_MS
from stored.video_files import hls_files, played_ms, sha256

NO_ENCODING = ("--transcode-slots", "0")


def check_studio_data(findings: Findings, programs: Programs, expected: dict) -> None:
    studio = expected["studio"]
    programs = Programs(programs.bin_dir, programs.folder / "studio")
    with programs.web("data", *NO_ENCODING) as anonymous:
        check_pending_cut(findings, anonymous, studio, "studio")
        check_early_renditions(findings, anonymous, studio, "studio")
    with programs.web("data") as anonymous:
        check_work_finishes(findings, anonymous, studio, "studio")


def check_studio_export(findings: Findings, programs: Programs, expected: dict) -> None:
    where = "studio's export"
    programs = Programs(programs.bin_dir, programs.folder / "studio")
    with programs.serve("storage-svc", "data/node") as node, programs.web("new", *NO_ENCODING) as anonymous:
        command = ["metadata", "import", "metadata.jsonl", "--node", f"http://{node.address}"]
        output_of(programs.tritonctl(anonymous, *command))
        check_pending_cut(findings, anonymous, expected["studio"], where)
        check_early_renditions(findings, anonymous, expected["studio"], where)


def check_studio_backup(findings: Findings, programs: Programs, expected: dict) -> None:
    """A backup has no early renditions, and a restored video plays only after its pending cut."""
    where = "studio's backup"
    studio = expected["studio"]
    programs = Programs(programs.bin_dir, programs.folder / "studio")
    with programs.restored(*NO_ENCODING) as anonymous:
        admin = as_administrator(anonymous, studio)
        video = admin.json(f"/api/v1/videos/{studio['cut']['id']}")
        findings.expect_kept(studio["cut"]["record"]["cuts"], video["cuts"], f"{where}: pending cut")
        for frozen in (studio["cut"], studio["half_encoded"], studio["ready"]):
            check_original(findings, admin, frozen["id"], frozen["original_sha256"], f"{where}: {frozen['name']}")


def check_pending_cut(findings: Findings, anonymous: Client, studio: dict, where: str) -> None:
    """The uncut version plays, but only for those who could watch before the cut."""
    with findings.step(what := f"{where}: pending cut"):
        admin, former_viewer, new_viewer = (anonymous.signed_in(person) for person in studio["people"])
        check_video(findings, admin, studio["cut"], what, is_encoded_again=False)
        path = f"/api/v1/videos/{studio['cut']['id']}"
        findings.expect(former_viewer.json(path)["playable"], f"{what} does not play for its former viewer")
        status = new_viewer.status(path)
        findings.expect(status == 404, f"{what} returns {status} to its new viewer")


def check_early_renditions(findings: Findings, anonymous: Client, studio: dict, where: str) -> None:
    """Nothing is encoded meanwhile, so the segments come from the storage."""
    half_encoded = studio["half_encoded"]
    listed = sorted(map(plain, hls_files(anonymous, f"/media/{half_encoded['id']}/master.m3u8")))
    findings.expect(listed == half_encoded["early_files"], f"{where}: the early playlists name other files")
    for frozen in (half_encoded, studio["ready"]):
        with findings.step(what := f"{where}: {frozen['name']}"):
            for file, digest in frozen["sha256"].items():
                findings.expect(sha256(anonymous.get(file)) == digest, f"{what}: {file} has another content")


def check_work_finishes(findings: Findings, anonymous: Client, studio: dict, where: str) -> None:
    admin = as_administrator(anonymous, studio)
    with findings.step(what := f"{where}: new early segment"):
        findings.expect(anonymous.get(studio["half_encoded"]["unplayed"]), f"{what} is empty")
    new_viewer = anonymous.signed_in(studio["people"][2])
    for frozen in (studio["cut"], studio["half_encoded"]):
        with findings.step(what := f"{where}: finishing the {frozen['name']}"):
            check_becomes_ready(findings, admin, frozen["id"], what)
            video = new_viewer.json(f"/api/v1/videos/{frozen['id']}")
            length_ms = played_ms(new_viewer, video["playback"]["hls"])
            findings.expect(abs(length_ms - frozen["duration_ms"]) < LENGTH_TOLERANCE_MS, f"{what}: {length_ms} ms")
            check_plays(findings, new_viewer, frozen)
