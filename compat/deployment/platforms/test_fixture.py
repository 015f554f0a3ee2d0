"""The fixture of the wheel, without a Kafka client: few platforms have one in an emulator."""

import pytest


@pytest.mark.parametrize("value", ["first", "zweiter Wert ü"])
def test_each_test_reads_only_its_own_record(chronik, value):
    chronik.produce("orders", [{"value": value}])
    chronik.restart_node()
    assert [record["value"] for record in chronik.records("orders", count=1, timeout_ms=60_000)] == [value]
