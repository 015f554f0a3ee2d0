"""The fixtures of pytest, which finds this module by an entry point."""

from typing import Any, Iterator

import pytest

from .server import Chronik


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addini("chronik_seed", "seed file of the Chronik server, relative to the root folder")
    parser.addini("chronik_topics", "its topics, such as: orders payments:3", type="args")
    parser.addini("chronik_nodes", "its number of nodes", default="1")
    parser.addini("chronik_port", "port of its first node, such as 9092")
    parser.addini("chronik_first_node_id", "id of its first node", default="1")
    parser.addini("chronik_kafka_limits", "refuse the short sessions that Kafka refuses", type="bool", default=False)


@pytest.fixture(scope="session")
def chronik_options(pytestconfig: pytest.Config) -> dict[str, Any]:
    """The arguments of `Chronik`. Override this fixture in conftest.py to set them in code."""
    seed = pytestconfig.getini("chronik_seed")
    return {
        "nodes": pytestconfig.getini("chronik_nodes"),
        "topics": pytestconfig.getini("chronik_topics"),
        "seed": pytestconfig.rootpath / seed if seed else None,
        "port": pytestconfig.getini("chronik_port") or None,
        "first_node_id": pytestconfig.getini("chronik_first_node_id"),
        "kafka_limits": pytestconfig.getini("chronik_kafka_limits"),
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
