"""Records the answers that later releases have to repeat."""

import json

from findings import plain, without
from stored.video_files import files_of, sha256

# Days become months, and a restore sets the time of a replacement anew. An estimate depends on the machine.
OF_TODAY = {"days", "replaced_at", "ready_in_minutes"}
# Their ports change with each start.
OF_THIS_PROCESS = {"rtmp_url", "rtmps_url"}


def describe_video(anonymous, client, frozen):
    record = frozen["record"] = without(OF_TODAY, client.json(f"/api/v1/videos/{frozen['id']}"))
    # This field changes with every rewrite of the record, such as packing. The captions have one that stays.
    record.pop("etag", None)
    places, frozen["files"], frozen["sha256"] = files_of(client, record), {}, {}
    for place, addresses in places.items():
        names = {plain(address): address for address in addresses}
        frozen["files"][place] = sorted(names)
        frozen["sha256"].update({name: sha256(client.get(address)) for name, address in sorted(names.items())})
    base = f"/media/{frozen['id']}"
    paths = [
        f"/api/v1/videos/{frozen['id']}",
        f"/api/v1/videos/{frozen['id']}/download",
        f"{base}/master.m3u8",
        f"{base}/manifest.mpd",
        f"{base}/poster.jpg",
        frozen["files"]["hls"][0],
    ]
    frozen["without_credentials"] = {path: anonymous.status(path) for path in paths}
    return frozen


def describe_people(anonymous, admin, expected, videos, paths):
    records = {user["name"]: user for user in admin.json("/api/v1/users")["items"]}
    for person in expected["people"]:
        person["record"] = records[person["name"]]
        if person["record"]["disabled"]:
            credentials = {"name": person["name"], "password": person["password"]}
            person["sign_in_status"] = anonymous.request("POST", "/api/v1/session", credentials)[0]
            continue
        describe_person(anonymous.signed_in(person), person, videos, paths[person["name"]])
    # It grows when the upload is finished, and only the data directory has the upload.
    del expected["people"][0]["record"]["used_bytes"]
    link = expected["library"]["guest_link"]
    link["answer"] = brief(anonymous.json(link["path"], "POST", {"password": link["password"]}))


def describe_person(client, person, videos, paths):
    person["videos"] = {video["id"]: client.status(f"/api/v1/videos/{video['id']}") for video in videos.values()}
    person["answers"] = {path: brief(client.json(path)) for path in paths}


def brief(answer):
    """An answer without the fields that depend on the day or the process. Its videos are compared elsewhere."""

    def short(item):
        return {"id": item["id"]} if "renditions" in item else item

    return without(OF_TODAY | OF_THIS_PROCESS, json.loads(json.dumps(answer), object_hook=short))
