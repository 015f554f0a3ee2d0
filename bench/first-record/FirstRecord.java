import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.test.KafkaClusterTestKit;
import org.apache.kafka.common.test.TestKitNodes;

/** Prints the milliseconds until the broker is ready and until a record is read. The argument is "kafka", or the path of chronik-server. */
public class FirstRecord {
  public static void main(String[] args) throws Exception {
    long start = System.nanoTime();
    String servers;
    AutoCloseable broker;
    if (args[0].equals("kafka")) {
      var nodes = new TestKitNodes.Builder().setCombined(true).setNumBrokerNodes(1).setNumControllerNodes(1).build();
      var cluster = new KafkaClusterTestKit.Builder(nodes).build();
      cluster.format();
      cluster.startup();
      cluster.waitForReadyBrokers();
      servers = cluster.bootstrapServers();
      try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", servers))) {
        admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
      }
      broker = cluster;
    } else {
      var process = new ProcessBuilder(args[0], "test", "--topics", "orders").start();
      servers = process.inputReader().readLine().replaceAll(".*\"bootstrapServers\":\"([^\"]+)\".*", "$1");
      broker = () -> {
        process.getOutputStream().close();
        process.waitFor();
      };
    }
    long ready = System.nanoTime();
    Map<String, Object> config = Map.of("bootstrap.servers", servers, "auto.offset.reset", "earliest");
    try (broker;
        var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      producer.send(new ProducerRecord<>("orders", "first")).get();
      consumer.assign(List.of(new TopicPartition("orders", 0)));
      if (consumer.poll(Duration.ofMinutes(1)).isEmpty()) throw new IllegalStateException("no record");
      System.out.println("RESULT " + (ready - start) / 1_000_000 + " " + (System.nanoTime() - start) / 1_000_000);
    }
    System.exit(0);
  }
}
