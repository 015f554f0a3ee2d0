package example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** Writes an invoice for each order. */
@SpringBootApplication
public class Invoices {
  private final KafkaTemplate<String, String> kafka;

  Invoices(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  @KafkaListener(topics = "orders", groupId = "billing")
  void bill(String order) {
    kafka.send("invoices", "invoice for " + order).join();
  }

  public static void main(String[] args) {
    SpringApplication.run(Invoices.class, args);
  }
}
