"""Starts a simulated etcd cluster on free ports, and injects faults into it."""

from __future__ import annotations

import json
import os
import subprocess
import tempfile
from contextlib import closing
from http import HTTPStatus
from http.client import HTTPConnection
from importlib import metadata
from typing import TYPE_CHECKING, TypedDict
from urllib.parse import urlsplit

if TYPE_CHECKING:
    from typing_extensions import Self

__all__ = ["Lab", "LabError", "Request", "TlsFiles"]

_UP = ["up", "--json", "--exit-with-parent"]


class LabError(Exception):
    """The lab did not start, has stopped, or refused a command."""


class TlsFiles(TypedDict):
    """The paths of the generated files, by the name of etcdctl's flag."""

    cacert: str
    cert: str
    key: str


class Request(TypedDict):
    """A client's request. `duration_ms` is None while it is in progress."""

    id: int
    time: str
    client: str
    method: str
    key: str | None
    range_end: str | None
    lease: str | None
    member: str
    duration_ms: float | None
    error: str | None
    injected: bool


def _find_program() -> str:
    """Prefers this wheel's program, which is not on the PATH of an inactive venv."""
    if program := os.environ.get("ETCD_LAB_PROGRAM"):
        return program
    try:
        files = metadata.files("etcd-lab") or []
    except metadata.PackageNotFoundError:
        files = []
    paths = (str(file.locate()) for file in files if file.stem == "etcd-lab")
    return next(filter(os.path.isfile, paths), "etcd-lab")


class Lab:
    """A running `etcd-lab up`. It ends with `stop`, a `with` block, or this process."""

    def __init__(self, *arguments: str) -> None:
        """Returns once there is a leader. The arguments are those of `etcd-lab up`."""
        given = {argument.split("=")[0] for argument in arguments}
        ports = [f"{it}=0" for it in ("--client-port", "--port") if it not in given]
        with tempfile.TemporaryFile() as errors:
            self._process = subprocess.Popen(
                [_find_program(), *_UP, *ports, *arguments],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=errors,
            )
            line = self._process.stdout.readline() if self._process.stdout else b""
            if not line.startswith(b"{"):
                self.stop()
                errors.seek(0)
                reason = errors.read().decode(errors="replace").strip()
                raise LabError(reason or "etcd-lab up did not start")
        ready = json.loads(line)
        self.endpoints: list[str] = ready["endpoints"]
        self.url: str = ready["url"]
        self.version: str = ready["version"]
        self.tls: TlsFiles | None = ready["tls"]

    def ctl(self, *words: str) -> str:
        """Runs a command of `etcd-lab ctl`, given as one line or as words."""
        page = urlsplit(self.url)
        headers = {"Authorization": page.fragment.replace("token=", "Bearer ")}
        body = "".join(f"{word}\0" for word in words).encode()
        try:
            with closing(HTTPConnection(page.netloc)) as connection:
                connection.request("POST", "/lab/command", body, headers)
                response = connection.getresponse()
                text = response.read().decode().rstrip()
        except OSError as error:
            raise LabError("the lab has stopped") from error
        if response.status != HTTPStatus.OK:
            raise LabError(text)
        return text

    def client(self, name: str) -> list[str]:
        """The endpoints of a named client, which faults can then single out."""
        return self.ctl("client", name).split(",")

    def requests(self) -> list[Request]:
        """The newest 10,000 requests, oldest first."""
        requests: list[Request] = json.loads(self.ctl("requests", "--json"))
        return requests

    def stop(self) -> None:
        """Ends the cluster and discards its data."""
        with self._process:
            self._process.terminate()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()
