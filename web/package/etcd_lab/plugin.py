"""The pytest fixture `etcd_lab`. pytest finds it through the wheel's entry point."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

import pytest

from etcd_lab import Lab


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "etcd_lab(...): options of etcd-lab up")


def _options(marker: pytest.Mark) -> list[str]:
    """The marker's arguments, after its keywords: `members=5` is `--members=5`."""
    words = []
    for keyword, value in marker.kwargs.items():
        option = "--" + keyword.replace("_", "-")
        if value is not False and value is not None:
            words.append(option if value is True else f"{option}={value}")
    return [*words, *marker.args]


def _arguments(markers: Iterable[pytest.Mark]) -> list[str]:
    """Joins the markers of module, class and test. Of two options, the last counts."""
    options: list[str] = []
    flags: list[str] = []
    for marker in reversed(list(markers)):
        words = [*_options(marker), "--"]
        end = words.index("--")
        options += words[:end]
        flags += words[end + 1 : -1]
    return [*options, "--", *flags]


@pytest.fixture
def etcd_lab(request: pytest.FixtureRequest) -> Iterator[Lab]:
    """A new cluster for each test. `@pytest.mark.etcd_lab("--tls")` configures it."""
    with Lab(*_arguments(request.node.iter_markers("etcd_lab"))) as lab:
        yield lab
