"""Operates one release of the chart, in a namespace that enforces the standard `restricted`."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from control_plane import CommandError, Json, create, run, write_json

CHART = Path("deploy/helm/tritontube")


class Release:
    def __init__(self, namespace: str, values: Json) -> None:
        print(f"{namespace}:")
        self.namespace = namespace
        self.values = write_json(f"{namespace}.json", values)
        labels = {"pod-security.kubernetes.io/enforce": "restricted"}
        create({"kind": "Namespace", "metadata": {"name": namespace, "labels": labels}})

    def helm(self, command: str, *arguments: str | Path) -> str:
        return run("helm", f"--namespace={self.namespace}", command, "tube", *arguments)

    def install(self, *settings: str, chart: Path = CHART) -> None:
        """Installs or upgrades."""
        options = [f"--set={setting}" for setting in settings]
        self.helm("upgrade", chart, "--install", f"--values={self.values}", "--timeout=10m", *options)

    def kubectl(self, *arguments: str, stdin: str = "") -> str:
        return run("kubectl", f"--namespace={self.namespace}", *arguments, stdin=stdin)

    def get(self, kinds: str) -> dict[str, Json]:
        listing = self.kubectl("get", kinds, "--selector=app.kubernetes.io/instance=tube", "--output=json")
        return {item["metadata"]["name"]: item for item in json.loads(listing)["items"]}

    def add_secret(self, name: str, **content: str) -> None:
        create({"kind": "Secret", "metadata": {"name": name, "namespace": self.namespace}, "stringData": content})

    def uninstall(self) -> None:
        self.helm("uninstall")
        self.kubectl("wait", "--for=delete", "pods", "--selector=app.kubernetes.io/component!=job", "--timeout=5m")


@contextmanager
def claim(text: str) -> Iterator[None]:
    yield
    print(f"  ok: {text}")


@contextmanager
def refused(reason: str) -> Iterator[None]:
    try:
        yield
    except CommandError as error:
        output = str(error).partition("\n")[2]
        assert reason in output, f"the refusal does not say '{reason}'"
    else:
        raise AssertionError(f"there was no refusal with '{reason}'")
