package checks;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.chronik.junit.Chronik;
import io.chronik.junit.ChronikTest;
import io.chronik.junit.Fault;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@ChronikTest(topics = "orders", firstNodeId = 0, kafkaLimits = true)
class HelpersTest {
  @Test
  void bytesAndRepeatedHeadersSurvive(Chronik kafka) {
    var headers = List.of(Map.entry("offset", new byte[] {(byte) 200}), Map.entry("hop", "a"), Map.entry("hop", "b"));
    kafka.produce("orders", List.of(Map.of("value", "text".getBytes(), "headers", headers)));

    var record = kafka.records("orders").get(0);
    assertEquals("text", record.value());
    assertEquals(List.of("offset", "hop", "hop"), record.headerList().stream().map(Chronik.Header::name).toList());
    assertArrayEquals(new byte[] {(byte) 200}, record.headerList().get(0).bytes());
  }

  @Test
  void aResetAddsTopicsAndAListRepeatsAHeader(Chronik kafka) {
    kafka.reset(List.of("added:2"));
    var value = Map.of("id", 9007199254740993L);
    kafka.produce("added", List.of(Map.of("partition", 1, "value", value, "headers", Map.of("hop", List.of("a", "b".getBytes())))));

    var record = kafka.records("added").get(0);
    assertEquals(value, record.value());
    assertEquals(List.of("a", "b"), record.headerList().stream().map(Chronik.Header::value).toList());
  }

  @Test
  void recordsExpireOnNode0(Chronik kafka) {
    kafka.restartNode(0);
    kafka.produce("orders", null, "old");
    kafka.advanceTime(Duration.ofDays(8));

    assertEquals(List.of(), kafka.records("orders"));
  }

  @Test
  void theRegistryFails(Chronik kafka) throws Exception {
    kafka.addFault(Fault.status(503).route("GET /subjects").subject("orders-value"));

    var request = (HttpURLConnection) URI.create(kafka.url() + "/subjects/orders-value/versions").toURL().openConnection();
    assertEquals(503, request.getResponseCode());
  }
}
