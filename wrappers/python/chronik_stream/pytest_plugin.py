"""The fixtures of pytest, which finds this module by an entry point."""

from typing import Any, Iterator

import pytest

from .server import Chronik


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addini("chronik_seed", "seed file of the Chronik server, relative to the root folder")
    parser.addini("chronik_topics", "its topics, such as: orders payments:3", type="args")
    parser.addini("chronik_nodes", "its number of nodes", default="1")


@pytest.fixture(scope="session")
def chronik_options(pytestconfig: pytest.Config) -> dict[str, Any]:
    """The arguments of `Chronik`. Override this fixture in conftest.py to set them in code."""
    seed = pytestconfig.getini("chronik_seed")
    return {
        "nodes": pytestconfig.getini("chronik_nodes"),
        "topics": pytestconfig.getini("chronik_topics"),
        "seed": pytestconfig.rootpath / seed if seed else None,
    }


@pytest.fixture(scope="session")
def chronik_server(chronik_options: dict[str, Any]) -> Iterator[Chronik]:
    """One server for the whole run."""
    with Chronik(**chronik_options) as server:
        yield server


@pytest.fixture
def chronik(chronik_server: Chronik) -> Chronik:
    """The server in its seeded state, without faults."""
    chronik_server.reset()
    return chronik_server
