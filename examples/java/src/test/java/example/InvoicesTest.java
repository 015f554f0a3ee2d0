package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.chronik.junit.Chronik;
import io.chronik.junit.ChronikTest;
import io.chronik.junit.Fault;
import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@ChronikTest(seed = "seed.yaml")
class InvoicesTest {
  @RepeatedTest(3)
  void billsEachOrderOnce(Chronik kafka) {
    kafka.produce("orders", "anna", "order 1");
    kafka.waitUntilNoLag("billing");

    assertEquals(List.of("invoice for order 1"), invoices(kafka));
  }

  @Test
  void billsWhileTheBrokerRefusesWrites(Chronik kafka) {
    int fault = kafka.addFault(Fault.error("NOT_ENOUGH_REPLICAS").api("Produce").topic("invoices").times(2));

    kafka.produce("orders", "bea", "order \"2\"");
    kafka.waitUntilNoLag("billing");

    assertEquals(List.of("invoice for order \"2\""), invoices(kafka));
    assertEquals(2, kafka.fired(fault));
  }

  private static List<Object> invoices(Chronik kafka) {
    return kafka.records("invoices").stream().map(Chronik.TopicRecord::value).toList();
  }
}
