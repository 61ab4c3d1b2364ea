"""Fills the cluster: three machines with two storage nodes each, and one video."""

from pathlib import Path

from freezing.descriptions import describe_video
from freezing.sample_installation import Videos
from programs import Programs, free_address, wait_for
from stored.cluster import layout_of, running_cluster

HOSTS = {f"node-{machine}{disk}": f"127.0.0.{machine}" for machine in (2, 3, 4) for disk in "ab"}


def freeze_cluster(bin_dir: Path, folder: Path, clips: dict[str, bytes]) -> dict:
    """Writes the data of the web service and of the nodes into `folder`. Returns the facts to check."""
    folder.mkdir()
    videos = Videos(clips)
    addresses = {name: free_address(host) for name, host in HOSTS.items()}
    with running_cluster(Programs(bin_dir, folder), addresses) as (web, nodes):
        videos.add(web, "replicated", "lesson", "lesson.mp4")
        video = describe_video(web, web, videos["replicated"])
        wait_for("the contacts", lambda: all((folder / node / "peers.json").exists() for node in addresses))
        return {"addresses": addresses, "layout": layout_of(nodes[0]), "video": video, "has_contacts": True}
