package checks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.chronik.junit.Chronik;
import io.chronik.spring.EmbeddedChronik;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

@SpringBootTest(properties = "shop.topic=orders")
@EmbeddedChronik(value = 2, topics = "${shop.topic}", partitions = 3)
class EmbeddedInContextTest {
  @Configuration
  @EnableAutoConfiguration
  static class Shop {}

  @Autowired EmbeddedKafkaBroker broker;
  @Autowired KafkaTemplate<String, String> template;

  @Test
  void theApplicationUsesTheBroker(@Autowired Chronik kafka) {
    template.send("orders", 2, null, "order 1").join();

    assertEquals(Set.of("orders"), broker.getTopics());
    assertEquals(2, broker.getBrokersAsString().split(",").length);
    assertEquals("order 1", kafka.records("orders").get(0).value());
  }
}
