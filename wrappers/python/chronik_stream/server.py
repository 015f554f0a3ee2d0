"""Starts `chronik-server test` and calls its routes."""

from __future__ import annotations

import base64
import json
import os
import re
import subprocess
import tempfile
import uuid
import warnings
from contextlib import suppress
from datetime import timedelta
from decimal import Decimal
from http.client import HTTPConnection
from typing import Any, Iterable, Iterator, Mapping
from urllib.parse import urlsplit

from .commands import command_line

Json = dict[str, Any]


class ChronikError(Exception):
    """The server did not start, refused a call, or a wait timed out."""


class ChronikWarning(UserWarning):
    """A client that has kept running may carry something into the next test."""


def _camel_case(fields: Mapping[str, Any]) -> Json:
    return {re.sub(r"_(\w)", lambda match: match[1].upper(), name): value for name, value in fields.items()}


def _dumps(content: Any) -> str:
    """JSON in which a Decimal keeps its digits. The module json can only write it as a string, which is then unquoted."""
    mark = uuid.uuid4().hex

    def marked(value: Any) -> str:
        if isinstance(value, Decimal):
            return f"{mark}{value}"
        raise TypeError(f"Object of type {type(value).__name__} is not JSON serializable")

    return re.sub(f'"{mark}([^"]*)"', r"\1", json.dumps(content, default=marked))


def _fraction(text: str) -> float | Decimal:
    """A float, unless that loses digits. Some programs print one with more than it needs: 0.10000000000000001."""
    value, exact = float(text), Decimal(text)
    prints = (repr(value), f"{value:.{len(exact.as_tuple().digits)}g}")
    return value if exact in map(Decimal, prints) else exact


def _with_base64(fields: Json, *names: str) -> Json:
    for name in names:
        if isinstance(fields.get(name), (bytes, bytearray, memoryview)):
            fields[f"{name}Base64"] = base64.b64encode(fields.pop(name)).decode()
    return fields


def _header(header: Any) -> Any:
    if isinstance(header, (tuple, list)) and len(header) == 2:
        header = {"name": header[0], "value": header[1]}
    return _with_base64(_camel_case(header), "value") if isinstance(header, Mapping) else header


def _pairs(headers: Mapping[str, Any]) -> Iterator[tuple[str, Any]]:
    """A list of strings or bytes repeats the header."""
    plain = (str, bytes, bytearray, memoryview, type(None))
    for name, value in headers.items():
        is_repeated = isinstance(value, (list, tuple)) and all(isinstance(each, plain) for each in value)
        yield from ((name, each) for each in (value if is_repeated else [value]))


def _record(record: Any) -> Any:
    """Bytes become Base64. Headers may be pairs, as the Kafka clients take them."""
    if not isinstance(record, Mapping):
        return record
    fields = _with_base64(_camel_case(record), "key", "value")
    for name in ("headers", "headerList"):
        headers = fields.get(name)
        if isinstance(headers, (Mapping, list, tuple)):
            fields[name] = [_header(each) for each in (_pairs(headers) if isinstance(headers, Mapping) else headers)]
    return fields


def _topic(topic: Any) -> Any:
    has_records = isinstance(topic, Mapping) and isinstance(topic.get("records"), (list, tuple))
    return {**topic, "records": [_record(record) for record in topic["records"]]} if has_records else topic


def _seed_line(seed: Mapping[str, Any]) -> bytes:
    topics = seed.get("topics")
    content = {**seed, "topics": [_topic(each) for each in topics]} if isinstance(topics, (list, tuple)) else dict(seed)
    return f"{_dumps(content)}\n".encode()


class Chronik:
    """A server or cluster on free ports. It ends with `stop()`, a `with` block, or this process.

    Keyword arguments are the fields of the routes in snake case, such as `client_id` and `timeout_ms`.
    """

    bootstrap_servers: str
    #: The schema registry, the console and the routes below /test/.
    url: str
    #: SASL_PLAINTEXT if the seed has users, otherwise PLAINTEXT.
    security_protocol: str

    def __init__(
        self,
        *,
        nodes: int = 1,
        seed: str | os.PathLike[str] | Mapping[str, Any] | None = None,
        topics: Iterable[str] = (),
        settings: Mapping[str, str | int | float | bool] | None = None,
        port: int | None = None,
        first_node_id: int = 1,
        kafka_limits: bool = False,
    ):
        """`seed` is the path of a seed file, or its content. A topic is `name` or `name:partitions`.

        `port` is that of the first node; the others take the next ones. With `kafka_limits`, the server refuses the
        short sessions and heartbeat intervals that Kafka refuses.
        """
        topic_list = topics if isinstance(topics, str) else ",".join(topics)
        arguments = ["test", f"--nodes={nodes}", f"--topics={topic_list}", f"--first-node-id={first_node_id}"]
        if port is not None:
            arguments.append(f"--port={port}")
        if kafka_limits:
            arguments.append("--kafka-limits")
        # A command line is too short for the content of a seed.
        seed_line = _seed_line(seed) if isinstance(seed, Mapping) else b""
        if seed is not None:
            arguments.append(f"--seed={'-' if seed_line else os.fspath(seed)}")
        for name, value in (settings or {}).items():
            arguments.append(f"--set={name}={value if isinstance(value, str) else json.dumps(value)}")
        self._log = tempfile.TemporaryFile()
        self._process = subprocess.Popen(
            command_line("main") + arguments, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=self._log
        )
        # A server that refuses its flags ends without reading; its log says why.
        with suppress(OSError):
            self._process.stdin.write(seed_line)
            self._process.stdin.flush()
        line = self._process.stdout.readline()
        if not line:
            error = self._ended()
            self.stop()
            raise error
        ready = json.loads(line)
        self.bootstrap_servers = ready["bootstrapServers"]
        self.url = ready["url"]
        self.security_protocol = ready["securityProtocol"]

    def stop(self) -> None:
        with suppress(OSError):
            self._process.stdin.close()
        # A forked process of the test may hold the pipe open.
        self._process.terminate()
        self._process.wait()
        self._process.stdout.close()
        self._log.close()

    def __enter__(self) -> Chronik:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def add_fault(self, **rule: Any) -> Json:
        """For example `add_fault(api="Produce", action="lose-response", times=1)`. Returns the rule with its id."""
        return self.call("POST", "faults", **rule)

    def faults(self) -> list[Json]:
        """All rules; `fired` says how often each has fired."""
        return self.call("GET", "faults")["faults"]

    def remove_faults(self, id: int | None = None) -> None:
        """Removes one rule, or all."""
        self.call("DELETE", "faults", id=id)

    def kill_node(self, node: int | None = None) -> None:
        self.call("POST", "kill-node", node=node)

    def stop_node(self, node: int | None = None) -> None:
        self.call("POST", "stop-node", node=node)

    def start_node(self, node: int | None = None) -> None:
        self.call("POST", "start-node", node=node)

    def restart_node(self, node: int | None = None) -> None:
        self.call("POST", "restart-node", node=node)

    def isolate_node(self, node: int) -> None:
        self.call("POST", "isolate-node", node=node)

    def reconnect_node(self, node: int) -> None:
        self.call("POST", "reconnect-node", node=node)

    def move_leader(self, topic: str, partition: int = 0, node: int | None = None) -> Json:
        return self.call("POST", "move-leader", topic=topic, partition=partition, node=node)

    def move_coordinator(self, group: str | None = None, **fields: Any) -> Json:
        """Takes `group` or `transactional_id`, and optionally `node`."""
        return self.call("POST", "move-coordinator", group=group, **fields)

    def rebalance(self, group: str) -> None:
        self.call("POST", "rebalance", group=group)

    def fence_producer(self, transactional_id: str) -> None:
        self.call("POST", "fence-producer", transactional_id=transactional_id)

    def clean_logs(self) -> None:
        """Runs retention and compaction now."""
        self.call("POST", "clean-logs")

    def advance_time(self, ms: int | timedelta) -> None:
        """Ends now what would time out or expire within this time, except the sessions of consumers."""
        self.call("POST", "advance-time", ms=ms // timedelta(milliseconds=1) if isinstance(ms, timedelta) else ms)

    def reset(self, topics: Iterable[str | Mapping[str, Any]] = ()) -> None:
        """Returns to the seeded state, with all nodes running and without faults. May issue a `ChronikWarning`.

        Also creates `topics`, until the next reset. Each is `name`, `name:partitions`, or a dict as in a seed.
        """
        added = topics.replace(",", " ").split() if isinstance(topics, str) else topics
        added = [added] if isinstance(added, Mapping) else added
        for warning in self.call("POST", "reset", topics=[_topic(each) for each in added]).get("warnings", ()):
            warnings.warn(warning, ChronikWarning, stacklevel=2)

    def produce(self, topic: str, records: Iterable[Mapping[str, Any]]) -> list[Json]:
        """Writes records such as `{"key": "a", "value": {"total": 9}}`. Returns their partitions and offsets.

        Keys, values and headers may be bytes. `headers` is a dict, or a list of pairs.
        In a dict, a list of strings or bytes repeats the header.
        """
        return self.call("POST", "records", topic=topic, records=[_record(each) for each in records])["offsets"]

    def records(self, topic: str, count: int | None = None, **options: Any) -> list[Json]:
        """All records of a topic, decoded. With `count`, waits until there are that many.

        A number that a float would round is a `Decimal`.
        """
        return self.call("GET", "records", topic=topic, count=count, **options)["records"]

    def wait_for_group(self, group: str, **options: Any) -> Json:
        """Waits until a group is stable, or `until="no-lag"`. Also takes `members` and `timeout_ms`."""
        return self.call("POST", "wait-for-group", group=group, **options)

    def call(self, method: str, route: str, **fields: Any) -> Json:
        """Calls a route below /test/."""
        if self._log.closed:
            raise ChronikError("the server is stopped")
        body = _dumps(_camel_case(fields))
        connection = HTTPConnection(urlsplit(self.url).netloc)
        try:
            connection.request(method, f"/test/{route}", body, {"content-type": "application/json"})
            response = connection.getresponse()
            result = json.load(response, parse_float=_fraction)
        except ConnectionError as error:
            raise self._ended() from error
        finally:
            connection.close()
        if response.status != 200:
            raise ChronikError(result["error"])
        return result

    def _ended(self) -> ChronikError:
        code = self._process.wait(10)
        self._log.seek(0)
        return ChronikError(f"the server has ended with code {code}: {self._log.read().decode(errors='replace').strip()}")
