package checks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.chronik.junit.Chronik;
import io.chronik.junit.ChronikTest;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.RepeatedTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.core.KafkaAdmin;

@SpringBootTest
@ChronikTest
class DeclaredTopicsTest {
  @Configuration
  @EnableAutoConfiguration
  static class Shop {
    @Bean
    NewTopic prices() {
      return new NewTopic("prices", 3, (short) 1).configs(Map.of("cleanup.policy", "compact"));
    }
  }

  @RepeatedTest(2)
  void aResetKeepsOnlyTheTopicsOfTheApplication(Chronik kafka, @Autowired KafkaAdmin admin) {
    var prices = Map.of("name", "prices", "partitions", 3L, "replicationFactor", 1L, "configs", Map.of("cleanup.policy", "compact"));
    assertEquals(List.of(prices), kafka.call("GET", "topics", Map.of()).get("topics"));
    assertEquals(List.of(), kafka.records("prices"));

    kafka.produce("prices", "apple", "1");
    admin.createOrModifyTopics(new NewTopic("of-the-test", 1, (short) 1));
  }
}
