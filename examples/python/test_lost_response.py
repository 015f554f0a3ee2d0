import pytest
from confluent_kafka import Producer


@pytest.mark.parametrize("idempotent, copies", [(False, 2), (True, 1)])
def test_lost_response(chronik, idempotent, copies):
    chronik.add_fault(api="Produce", topic="orders", action="lose-response", times=1)

    producer = Producer({"bootstrap.servers": chronik.bootstrap_servers, "enable.idempotence": idempotent})
    producer.produce("orders", "order 1")
    producer.flush()

    assert len(chronik.records("orders")) == copies
