"""Each action of the test mode with librdkafka as the client, through the fixture of the installed wheel."""

import subprocess
import time
from datetime import timedelta
from decimal import Decimal

import pytest
from chronik_stream import Chronik, ChronikError, ChronikWarning
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient

PATIENCE_S = 60
ORDER = {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]}


@pytest.fixture(scope="session")
def chronik_options():
    topics = ["orders", {"name": "wide", "partitions": 2}, {"name": "prices", "configs": {"cleanup.policy": "compact"}}]
    return {"nodes": 3, "seed": {"topics": topics}}


def config(server, **more):
    fast = {"reconnect.backoff.ms": 20, "reconnect.backoff.max.ms": 200, "log_level": 0}
    return {"bootstrap.servers": server.bootstrap_servers, **fast, **{k.replace("_", "."): v for k, v in more.items()}}


def send(producer, value, topic="orders", **more):
    """Returns the error of the delivery, or None."""
    errors = []
    producer.produce(topic, value, on_delivery=lambda error, _: errors.append(error), **more)
    assert producer.flush(PATIENCE_S) == 0
    return errors[0]


def values(server, topic="orders"):
    return [record["value"] for record in server.records(topic)]


def fired(server):
    return [fault["fired"] for fault in server.faults()]


class Member:
    """A consumer that polls only while the test waits for it."""

    def __init__(self, server, protocol="classic"):
        classic = {"heartbeat_interval_ms": 50} if protocol == "classic" else {}
        settings = config(server, group_id="billing", group_protocol=protocol, auto_offset_reset="earliest", **classic)
        self.consumer = Consumer({**settings, "enable.auto.commit": False, "fetch.error.backoff.ms": 20})
        self.values, self.assignments = [], 0
        self.consumer.subscribe(["orders"], on_assign=self._assigned)

    def _assigned(self, _, partitions):
        self.assignments += bool(partitions)

    def until(self, condition):
        deadline = time.monotonic() + PATIENCE_S
        while not condition():
            assert time.monotonic() < deadline, (self.values, self.assignments)
            message = self.consumer.poll(0.02)
            if message is not None and message.error() is None:
                self.values.append(message.value().decode())

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.consumer.close()


def test_a_retriable_error_keeps_the_order_of_pipelined_batches(chronik):
    chronik.add_fault(api="Produce", action="error", error="NOT_ENOUGH_REPLICAS", times=2)
    producer = Producer(config(chronik, enable_idempotence=True, batch_num_messages=1))
    for letter in "abcdef":
        producer.produce("orders", letter)
    assert producer.flush(PATIENCE_S) == 0
    assert (values(chronik), fired(chronik)) == (list("abcdef"), [2])


def test_an_error_reaches_only_its_client_and_partition(chronik):
    chronik.add_fault(api="Produce", partition=1, client_id="shop", action="error", error="TOPIC_AUTHORIZATION_FAILED")
    shop = Producer(config(chronik, client_id="shop"))
    assert send(shop, "a", "wide", partition=0) is None
    assert send(shop, "b", "wide", partition=1).code() == KafkaError.TOPIC_AUTHORIZATION_FAILED
    assert send(Producer(config(chronik)), "c", "wide", partition=1) is None
    assert values(chronik, "wide") == ["a", "c"]


def test_errors_of_fetches_and_commits(chronik):
    chronik.add_fault(api="Fetch", topic="orders", action="error", error="NOT_LEADER_OR_FOLLOWER", times=2)
    chronik.add_fault(api="OffsetCommit", group="billing", action="error", error="OFFSET_METADATA_TOO_LARGE", times=1)
    chronik.produce("orders", [{"value": "a"}])
    with Member(chronik) as member:
        member.until(lambda: member.values == ["a"])
        with pytest.raises(KafkaException, match="OFFSET_METADATA_TOO_LARGE"):
            member.consumer.commit(asynchronous=False)
        with pytest.raises(ChronikError, match="orders-0 has no committed offset and ends at 1"):
            chronik.wait_for_group("billing", until="no-lag", timeout_ms=0)
        member.consumer.commit(offsets=[TopicPartition("orders", 0, 1)], asynchronous=False)
        chronik.wait_for_group("billing", until="no-lag")
    assert fired(chronik) == [2, 1]


@pytest.mark.parametrize("action, copies", [("disconnect", 1), ("lose-response", 2)])
def test_a_closed_connection(chronik, action, copies):
    chronik.add_fault(api="Produce", action=action, times=1)
    assert send(Producer(config(chronik)), "a") is None
    assert (values(chronik), fired(chronik)) == (["a"] * copies, [1])


def test_a_delayed_response_times_out_although_the_record_is_stored(chronik):
    chronik.add_fault(api="Produce", action="delay", ms=600_000, after=True)
    producer = Producer(config(chronik, message_timeout_ms=3000, retries=0))
    assert send(producer, "a").code() in (KafkaError._MSG_TIMED_OUT, KafkaError._TIMED_OUT)
    assert values(chronik) == ["a"]


def test_a_client_learns_of_its_throttle_time(chronik):
    chronik.add_fault(api="Produce", action="throttle", ms=250, times=1)
    times = []
    producer = Producer({**config(chronik), "throttle_cb": lambda event: times.append(event.throttle_time)})
    assert send(producer, "a") is None and send(producer, "b") is None
    assert 0.25 in times


@pytest.mark.parametrize("fail", ["kill_node", "stop_node"])
def test_clients_survive_the_failure_of_the_leader_and_coordinator(chronik, fail):
    chronik.move_leader("orders", node=2)
    chronik.move_coordinator("billing", node=2)
    producer = Producer(config(chronik, enable_idempotence=True, topic_metadata_refresh_interval_ms=300))
    with Member(chronik) as member:
        assert send(producer, "a") is None
        member.until(lambda: member.values == ["a"])
        getattr(chronik, fail)(2)
        assert send(producer, "b") is None
        chronik.start_node(2)
        member.until(lambda: "b" in member.values)
    chronik.move_leader("orders", node=2)
    assert values(chronik) == ["a", "b"]


def test_the_others_go_on_without_an_isolated_leader_and_no_record_is_lost(chronik):
    chronik.move_leader("orders", node=2)
    producer = Producer(config(chronik, enable_idempotence=True))
    assert send(producer, "a") is None
    chronik.isolate_node(2)
    assert send(producer, "b") is None
    chronik.reconnect_node(2)
    assert send(producer, "c") is None
    assert values(chronik) == ["a", "b", "c"]


def test_clients_follow_a_moved_leader_and_coordinator(chronik):
    admin = AdminClient(config(chronik))
    move = chronik.move_leader("orders")
    assert admin.list_topics(timeout=PATIENCE_S).topics["orders"].partitions[0].leader == move["node"] != move["from"]
    with Member(chronik) as member:
        member.until(lambda: member.assignments == 1)
        node = chronik.move_coordinator("billing")["node"]
        assert admin.describe_consumer_groups(["billing"])["billing"].result().coordinator.id == node
        assert len(chronik.wait_for_group("billing")["members"]) == 1


@pytest.mark.parametrize("protocol", ["classic", "consumer"])
def test_a_forced_rebalance(chronik, protocol):
    with Member(chronik, protocol) as member:
        member.until(lambda: member.assignments == 1)
        chronik.wait_for_group("billing", members=1)
        chronik.rebalance("billing")
        member.until(lambda: member.assignments == 2)


@pytest.mark.parametrize("protocol", ["classic", "consumer"])
def test_clients_that_outlive_a_reset_begin_at_offset_0(chronik, protocol):
    producer = Producer(config(chronik, enable_idempotence=True))
    with Member(chronik, protocol) as member:
        for letters in ["ab", "cde", "f"]:
            member.values.clear()
            assert [send(producer, letter) for letter in letters] == [None] * len(letters)
            member.until(lambda: len(member.values) >= len(letters))
            assert member.values == values(chronik) == list(letters)
            chronik.reset()


def test_a_fenced_producer_cannot_commit(chronik):
    producer = Producer(config(chronik, transactional_id="shop"))
    producer.init_transactions(PATIENCE_S)
    chronik.move_coordinator(transactional_id="shop")
    producer.begin_transaction()
    assert send(producer, "a") is None
    chronik.fence_producer("shop")
    with pytest.raises(KafkaException, match="(?i)fenced"):
        producer.commit_transaction(PATIENCE_S)
    assert values(chronik) == []


def test_retention_and_compaction_run_on_all_nodes(chronik):
    producer = Producer(config(chronik))
    for value in "abc":
        assert send(producer, value, "prices", key="same") is None
    assert send(producer, "old", timestamp=1_000) is None
    chronik.clean_logs()
    for topic in ["orders", "prices"]:
        chronik.move_leader(topic)
    assert (values(chronik, "prices"), values(chronik)) == (["c"], [])


def test_a_restarted_server_with_seeded_users_and_acls():
    users = [{"name": "alice", "password": "secret"}]
    acls = [{"principal": "User:alice", "preset": "producer", "topics": ["orders"]}]
    with Chronik(seed={"users": users, "acls": acls}, topics=["orders", "other"]) as server:
        login = {"sasl_mechanism": "SCRAM-SHA-256", "sasl_username": "alice", "sasl_password": "secret"}
        producer = Producer(config(server, security_protocol=server.security_protocol, **login))
        assert send(producer, "a") is None
        server.restart_node()
        assert send(producer, "b") is None
        assert values(server) == ["a", "b"]
        server.reset()
        stranger = Producer(config(server, security_protocol=server.security_protocol, **login))
        assert send(stranger, "c", "other").code() == KafkaError.TOPIC_AUTHORIZATION_FAILED


def test_the_command_of_the_wheel_applies_schemas_and_records(chronik, tmp_path):
    seed = tmp_path / "seed.yaml"
    records = [{"value": {"id": 7}, "valueFormat": "schema"}]
    seed.write_text(str({"schemas": [{"subject": "typed-value", "schema": ORDER}], "topics": [{"name": "typed", "records": records}]}))
    command = ["chronik", "-b", chronik.bootstrap_servers, "apply", seed]
    notes = [subprocess.run(command, capture_output=True, text=True).stderr for _ in range(2)]
    assert notes == ["made 3 changes\n", "nothing to change\n"]
    assert [(each["value"], each["valueFormat"]) for each in chronik.records("typed")] == [({"id": 7}, "avro")]


def test_a_failed_start_says_why():
    with pytest.raises(ChronikError, match='unknown field "partition"; did you mean partitions'):
        Chronik(seed={"topics": [{"name": "a", "partition": 1}]})


def test_bytes_and_repeated_headers_survive(chronik):
    headers = [("offset", bytes([200])), ("hop", b"a"), ("hop", None)]
    chronik.produce("orders", [{"key": b"\xff", "value": b"\x00\x80", "headers": headers}])
    consumer = Consumer(config(chronik, group_id="bytes"))
    consumer.assign([TopicPartition("orders", 0, 0)])
    message = consumer.poll(PATIENCE_S)
    consumer.close()
    assert (message.key(), message.value(), message.headers()) == (b"\xff", b"\x00\x80", headers)
    listed = chronik.records("orders")[0]["headerList"]
    assert [each.get("valueBase64", each["value"]) for each in listed] == ["yA==", "a", None]


def test_a_reset_adds_topics_and_helpers_keep_digits_and_repeated_headers(chronik):
    chronik.reset(topics=["added:2", {"name": "filled", "records": [{"value": b"a"}]}])
    value = {"id": 2**53 + 1, "total": Decimal("0.12345678901234567890123"), "rate": 0.1}
    headers = {"hop": ["a", b"\xff"]}
    chronik.produce("added", [{"partition": 1, "value": value, "headers": headers}, {"partition": 1, "value": "[0.10000000000000001]"}])
    first, second = chronik.records("added", 2)
    assert (first["value"], second["value"], values(chronik, "filled")) == (value, [0.1], ["a"])
    assert [each.get("valueBase64", each["value"]) for each in first["headerList"]] == ["a", "/w=="]


def test_a_consumer_that_does_not_poll_misses_nothing_after_the_wait(chronik):
    consumer = Consumer(config(chronik, group_id="late"))
    consumer.subscribe(["orders"])
    chronik.wait_for_group("late", members=1, timeout_ms=PATIENCE_S * 1000)
    chronik.produce("orders", [{"value": "a"}])
    message = consumer.poll(PATIENCE_S)
    consumer.close()
    assert message.value() == b"a"


def test_a_jump_in_time_aborts_a_transaction(chronik):
    producer = Producer(config(chronik, transactional_id="slow", transaction_timeout_ms=600_000))
    producer.init_transactions(PATIENCE_S)
    producer.begin_transaction()
    assert send(producer, "a") is None
    chronik.advance_time(timedelta(minutes=10))
    with pytest.raises(KafkaException):
        producer.commit_transaction(PATIENCE_S)


def test_a_reset_warns_of_a_producer_that_may_send_again(chronik):
    chronik.add_fault(api="Produce", action="error", error="NOT_ENOUGH_REPLICAS")
    producer = Producer(config(chronik, client_id="shop", retries=0))
    assert send(producer, "a") is not None
    with pytest.warns(ChronikWarning, match="client shop"):
        chronik.reset()


def test_a_seed_of_several_megabytes_and_the_options():
    seed = {"topics": [{"name": "orders", "records": [{"value": b"x" * 1000}] * 3000}]}
    with Chronik(seed=seed, first_node_id=0, kafka_limits=True, port=0) as server:
        assert values(server) == ["x" * 1000] * 3000
        assert list(AdminClient(config(server)).list_topics(timeout=PATIENCE_S).brokers) == [0]
