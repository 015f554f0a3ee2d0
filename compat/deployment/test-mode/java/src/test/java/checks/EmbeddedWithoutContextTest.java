package checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.chronik.junit.Chronik;
import io.chronik.spring.EmbeddedChronik;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidSessionTimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.condition.EmbeddedKafkaCondition;
import org.springframework.kafka.test.utils.KafkaTestUtils;

@EmbeddedChronik(
    topics = "orders",
    brokerProperties = {"listeners=PLAINTEXT://127.0.0.1:0", "log.dir=unused", "no.such.setting:1"})
class EmbeddedWithoutContextTest {
  @Test
  void aConsumerBeginsAtTheEnd(EmbeddedKafkaBroker broker, Chronik kafka) {
    assertSame(broker, EmbeddedKafkaCondition.getBroker());
    kafka.produce("orders", null, "before");
    try (var consumer = consumer(broker, 6_000)) {
      broker.consumeFromAnEmbeddedTopic(consumer, true, "orders");
      kafka.produce("orders", null, "after");

      assertEquals("after", KafkaTestUtils.getSingleRecord(consumer, "orders").value());
      assertEquals(2, consumer.partitionsFor("orders").size());
      assertEquals(0, consumer.partitionsFor("orders").get(0).leader().id());
    }
  }

  @Test
  void aShortSessionIsRefused(EmbeddedKafkaBroker broker) {
    try (var consumer = consumer(broker, 5_999)) {
      var error = assertThrows(KafkaException.class, () -> broker.consumeFromAnEmbeddedTopic(consumer, "orders"));
      assertEquals(InvalidSessionTimeoutException.class, (error.getCause() == null ? error : error.getCause()).getClass());
    }
  }

  @Test
  void topicsAreAddedOnce(EmbeddedKafkaBroker broker) {
    broker.addTopics("payments");

    assertEquals(Set.of("orders", "payments"), broker.getTopics());
    assertThrows(KafkaException.class, () -> broker.addTopics("payments"));
    assertThrows(IllegalArgumentException.class, () -> broker.addTopics(new NewTopic("payments", 1, (short) 1)));
  }

  private static KafkaConsumer<String, String> consumer(EmbeddedKafkaBroker broker, int sessionMs) {
    Map<String, Object> config =
        Map.of("bootstrap.servers", broker.getBrokersAsString(), "group.id", "billing", "session.timeout.ms", sessionMs);
    return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
  }
}
