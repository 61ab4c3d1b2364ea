"""Imports a table into the academy, and then changes things that a repeated import must leave alone."""

from freezing.sample_installation import SUBRIP, Videos
from programs import Client, Programs
from stored.academy.contents import IMPORT_COMMAND, old_address
from stored.video_files import padded

TABLE = """\
file,title,recorded_at,owner,collection,visibility,groups,captions,old_id
1.mp4,Fire drill,2019-07-01T09:30:00Z,tom,Safety,private,staff,1.en.srt,007/ü
2.mp4,Edited later,,tom,,public,,,edited
3.mp4,Deleted later,,tom,,public,,,deleted
4.mp4,Without an old id,,tom,,internal,,,
5.mp4,For an unknown group,,tom,,private,night shift,,incomplete
"""
TITLES = {f"{number}.mp4": row.split(",")[1] for number, row in enumerate(TABLE.splitlines()[1:], 1)}


def store_table(
    programs: Programs, anonymous: Client, clients: dict[str, Client], videos: Videos, academy: dict
) -> None:
    admin = clients["anna"]
    folder = programs.folder / "table"
    folder.mkdir()
    (folder / "videos.csv").write_text(TABLE, encoding="utf-8")
    (folder / "1.en.srt").write_text(SUBRIP.format("Leave by the stairs"))
    for number, name in enumerate(TITLES):
        # The import refuses two rows with the same file.
        videos.clips[name] = padded(videos.clips["short"], number)
        (folder / name).write_bytes(videos.clips[name])
    # The unknown group makes the command fail after its work.
    result = programs.tritonctl(anonymous, *IMPORT_COMMAND, token=academy["token"])
    ids = {video["title"]: video["id"] for video in admin.json("/api/v1/videos?all=true")["items"]}
    assert len(ids) == len(TITLES), result
    paths = {title: videos.note(admin, title, name, ids[title]) for name, title in TITLES.items()}

    collection = admin.json(paths["Fire drill"])["collection"]
    admin.json(f"/api/v1/collections/{collection}", "PATCH", {"title": "Renamed"})
    admin.succeed("DELETE", f"{paths['Fire drill']}/captions/en")
    admin.json(paths["Edited later"], "PATCH", {"visibility": "private"})
    admin.succeed("DELETE", f"{paths['Deleted later']}?now=true")
    del videos["Deleted later"]
    academy["table"] = {
        "old_addresses": {old_id: old_address(admin, old_id) for old_id in ("007/ü", "edited", "deleted")},
        "unchanged": ["Fire drill", "Edited later", "Without an old id"],
        "incomplete": {"video": ids["For an unknown group"], "group": "night shift"},
        "collection": {"id": collection, "row": {"owner": "tom", "collection": "Safety", "groups": "staff"}},
    }
    assert ids["Fire drill"] in academy["table"]["old_addresses"]["007/ü"]["location"]
