import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A client for run.ts. */
public final class Client {
  public static void main(String[] args) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    Map<String, Object> common = Map.of("bootstrap.servers", args[0], "reconnect.backoff.max.ms", 200, "retry.backoff.max.ms", 200);
    var plain = new KafkaProducer<>(common, new StringSerializer(), new StringSerializer());
    var transactional = new KafkaProducer<>(with(common, "transactional.id", "shop"), new StringSerializer(), new StringSerializer());
    transactional.initTransactions();
    System.out.println("ready classic modern assigned");
    read("classic", with(common, "heartbeat.interval.ms", 100));
    read("modern", with(common, "group.protocol", "consumer"));
    read("assigned", common);

    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      String[] words = line.split(" ");
      var producer = words[0].equals("commit") ? transactional : plain;
      if (producer == transactional) producer.beginTransaction();
      for (int index = 1; index < words.length; index++) producer.send(new ProducerRecord<>("orders", (index - 1) % 2, null, words[index]));
      producer.flush();
      if (producer == transactional) producer.commitTransaction();
      System.out.println("done");
    }
    System.exit(0);
  }

  private static void read(String name, Map<String, Object> settings) {
    var config = with(with(with(settings, "group.id", name), "auto.commit.interval.ms", 100), "fetch.max.wait.ms", 100);
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    new Thread(() -> {
      if (name.equals("assigned")) {
        var partitions = List.of(new TopicPartition("orders", 0), new TopicPartition("orders", 1));
        consumer.assign(partitions);
        for (var partition : partitions) consumer.seek(partition, 0);
      } else {
        consumer.subscribe(List.of("orders"));
      }
      while (true) {
        for (var record : consumer.poll(Duration.ofMillis(100))) System.out.println("got " + name + " " + record.value());
      }
    }).start();
  }

  private static Map<String, Object> with(Map<String, Object> settings, String name, Object value) {
    Map<String, Object> changed = new HashMap<>(settings);
    changed.put(name, value);
    return changed;
  }
}
