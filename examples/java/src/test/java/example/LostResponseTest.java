package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.chronik.junit.Chronik;
import io.chronik.junit.ChronikTest;
import io.chronik.junit.Fault;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ChronikTest(topics = "orders")
class LostResponseTest {
  @ParameterizedTest
  @CsvSource({"false, 2", "true, 1"})
  void lostResponse(boolean idempotent, int copies, Chronik kafka) {
    kafka.addFault(Fault.loseResponse().api("Produce").topic("orders").times(1));

    Map<String, Object> config = Map.of("bootstrap.servers", kafka.bootstrapServers(), "enable.idempotence", idempotent);
    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", "order 1"));
    }

    assertEquals(copies, kafka.records("orders").size());
  }
}
