"""Makes the portal a public site: channels and their followers, the front page, and visitors who take part."""

from freezing.lasting import FAR_FUTURE
from freezing.sample_installation import Videos
from programs import Client, send_upload, wait_for
from stored.video_files import sha256

JPEG = {"Content-Type": "image/jpeg"}
SWITCHES = ("allow_account_requests", "allow_likes", "allow_public_comments", "allow_reports", "show_views")
CHANNEL = "/api/v1/channels/mira-builds"


def store_public_site(
    anonymous: Client, clients: dict[str, Client], videos: Videos, portal: dict
) -> dict[str, list[str]]:
    """Returns the paths whose answers show the result, by the person who asks."""
    admin, mira = clients["anna"], clients["mira"]
    admin.json("/api/v1/site", "PATCH", dict.fromkeys(SWITCHES, True))
    store_channels(clients, videos, portal)
    store_publications(mira, videos, portal)
    collection = store_front_page(clients, videos)
    store_announcements(clients, portal)
    store_taking_part(anonymous, clients, videos)
    video = f"/api/v1/videos/{videos['published later']['id']}"
    portal["searches"].append({"path": "/api/v1/channels?q=builds", "finds": "mira-builds"})
    return {
        "anna": ["/api/v1/site", "/api/v1/reports", "/api/v1/streams"],
        "mira": [collection, "/api/v1/streams", f"{video}/comments"],
        "finn": ["/api/v1/channels?followed=true", "/api/v1/collections?pinned=true", f"{video}/like"],
        "lea": ["/api/v1/channels?followed=true", f"{video}/like"],
        "visitor": [
            "/api/v1/site/front-page",
            CHANNEL,
            "/api/v1/channels/first-handle",
            "/api/v1/collections?channel=mira-builds",
            "/api/v1/videos?channel=mira-builds&sort=published",
            "/api/v1/videos?sort=views",
            f"{video}/comments",
        ],
    }


def store_channels(clients: dict[str, Client], videos: Videos, portal: dict) -> None:
    """Mira changes her handle, and Otto removes his channel. Both former handles stay reserved."""
    mira, otto = clients["mira"], clients["otto"]
    path = f"/api/v1/users/{portal['ids']['mira']}/channel"
    for handle in ("first-handle", "mira-builds"):
        mira.json(path, "PUT", {"handle": handle, "name": "Mira Builds", "about": "Möbel\nand more"})
    mira.succeed("PUT", f"{path}/picture", videos.clips["picture"], JPEG)
    clients["finn"].succeed("PUT", f"{CHANNEL}/follow")
    path = f"/api/v1/users/{portal['ids']['otto']}/channel"
    otto.json(path, "PUT", {"handle": "removed", "name": "Otto"})
    otto.succeed("DELETE", path)
    portal["channel"] = {
        "path": CHANNEL,
        "picture_sha256": sha256(mira.get(f"{CHANNEL}/picture")),
        "reserved_handles": ["first-handle", "removed"],
    }


def store_publications(mira: Client, videos: Videos, portal: dict) -> None:
    """The oldest upload is published last. The site has no default audience."""
    later = videos.add(mira, "published later", "short", "shelf.mp4", visibility="private")
    videos.add(mira, "without an audience", "short", "chair.mp4")
    outside = videos.add(mira, "outside of the channel", "short", "holiday.mp4", visibility="public")
    mira.json(outside, "PATCH", {"in_channel": False})
    clip = videos.clips["short"]
    draft = send_upload(mira, clip, len(clip), "Table", query="?visibility=public", is_draft=True)
    portal["draft"] = videos.note(mira, "draft", "short", draft)
    assert mira.json(portal["draft"])["audience"]["withheld"] == "draft"
    record = mira.json(later, "PATCH", {"visibility": "public"})
    assert record["published_at"] > record["created_at"]


def store_front_page(clients: dict[str, Client], videos: Videos) -> str:
    """Returns the path of the featured collection, which has a cover and a follower."""
    mira = clients["mira"]
    video = videos["published later"]["id"]
    collection = mira.json("/api/v1/collections", "POST", {"title": "Furniture", "visibility": "private"})["id"]
    path = f"/api/v1/collections/{collection}"
    mira.json(f"{path}/videos", "POST", {"ids": [videos["without an audience"]["id"], video]})
    mira.json(path, "PATCH", {"visibility": "public", "cover": video, "in_channel": True})
    clients["finn"].succeed("PUT", f"{path}/pin")
    clients["anna"].succeed("PUT", "/api/v1/site/logo", videos.clips["picture"], JPEG)
    settings = {
        "description": "We repair things",
        "about": "Über uns\n\nSince 1999.",
        "featured_videos": [video],
        "featured_collections": [collection],
        "hide_name": True,
        "allow_indexing": False,
    }
    clients["anna"].json("/api/v1/site", "PATCH", settings)
    return path


def store_announcements(clients: dict[str, Client], portal: dict) -> None:
    """Mira takes over Otto's stream, which stays outside of her channel."""
    stream = {"title": "Workshop", "visibility": "public", "starts_at": FAR_FUTURE, "low_latency": True}
    for name in ("mira", "otto"):
        clients[name].json("/api/v1/streams", "POST", stream)
    clients["anna"].json(f"/api/v1/users/{portal['ids']['otto']}/belongings", "PATCH", {"owner": "mira"})
    assert len(clients["mira"].json("/api/v1/streams")["items"]) == 2
    assert len(clients["mira"].json(CHANNEL)["upcoming"]) == 1


def store_taking_part(anonymous: Client, clients: dict[str, Client], videos: Videos) -> None:
    """Lea writes before the comments are public, and withdraws her like."""
    mira, finn, lea = clients["mira"], clients["finn"], clients["lea"]
    path = f"/api/v1/videos/{videos['published later']['id']}"
    comments = f"{path}/comments"
    mira.json(path, "PATCH", {"allow_comments": True})
    lea.json(comments, "POST", {"text": "Not for visitors"})
    mira.json(path, "PATCH", {"public_comments": True})
    comment = finn.json(comments, "POST", {"text": "Which wood?", "public": True})["id"]
    mira.json(comments, "POST", {"text": "Oak.", "reply_to": comment, "public": True})
    assert [thread["id"] for thread in anonymous.json(comments)["items"]] == [comment]

    for client in (finn, lea):
        client.succeed("PUT", f"{path}/like")
    wait_for("the likes", lambda: mira.json(f"{path}/like")["count"] == 2)
    lea.succeed("DELETE", f"{path}/like")
    lea.succeed("POST", f"{path}/reports", {"message": "Too loud"})
    lea.succeed("POST", f"{path}/reports", {"message": "Off topic", "comment": comment})
    request = {"name": "Nora", "email": "nora@portal.example", "message": "I build, too."}
    anonymous.succeed("POST", "/api/v1/account-requests", request)
    view = {"begins_view": True, "played": [{"start_ms": 0, "end_ms": 1000}]}
    anonymous.succeed("POST", anonymous.json(path)["playback"]["played"], view)
    wait_for("the view", lambda: anonymous.json(path).get("views") == 1)
