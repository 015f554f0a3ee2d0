import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Java consumers in known states: Consumers.java BOOTSTRAP PROTOCOL,... STATE... See states.ts. Ends with its input. */
public class Consumers {
  static final long FOREVER_MS = 3_600_000;

  record Group(String bootstrap, String protocol, String state) {}

  interface Work {
    void run() throws InterruptedException;
  }

  public static void main(String[] args) throws Exception {
    for (String protocol : args[1].split(","))
      for (String state : List.of(args).subList(2, args.length)) {
        Group group = new Group(args[0], protocol, state);
        if (state.equals("crashing")) start(() -> repeat(group, FOREVER_MS));
        else start(() -> consume(group, FOREVER_MS));
        if (state.equals("rebalancing")) start(() -> repeat(group, 8_000));
      }
    System.out.println("started");
    System.in.readAllBytes();
    Runtime.getRuntime().halt(0);
  }

  static void start(Work work) {
    new Thread(() -> {
      try {
        work.run();
      } catch (InterruptedException error) {
        throw new IllegalStateException(error);
      }
    }).start();
  }

  static void repeat(Group group, long ms) throws InterruptedException {
    while (true) {
      consume(group, ms);
      Thread.sleep(5_000);
    }
  }

  /** Runs one consumer until it crashes or stops, or for `ms`. */
  static void consume(Group group, long ms) throws InterruptedException {
    String state = group.state();
    String name = "java-" + group.protocol() + "-" + state;
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", group.bootstrap());
    settings.put("group.id", name);
    settings.put("group.protocol", group.protocol());
    if (!state.equals("new")) settings.put("auto.offset.reset", "earliest");
    // With the default of 500, this consumer would exceed max.poll.interval.ms.
    if (state.equals("slow")) settings.put("max.poll.records", 5);
    // On a busy machine, the checks may take longer than the default.
    if (state.equals("stuck")) settings.put("max.poll.interval.ms", (int) FOREVER_MS);
    // Closing would commit the records that have failed.
    if (state.equals("crashing")) settings.put("enable.auto.commit", false);
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(name));
      long endMs = System.currentTimeMillis() + ms;
      while (System.currentTimeMillis() < endMs)
        for (var record : consumer.poll(Duration.ofMillis(500))) {
          var partition = new TopicPartition(name, record.partition());
          if (record.value().equals("poison")) {
            if (state.equals("crashing") || state.equals("stopped")) return;
            if (state.equals("stuck")) Thread.sleep(FOREVER_MS);
            if (state.equals("paused")) consumer.pause(List.of(partition));
          }
          if (state.equals("crashing")) consumer.commitSync(Map.of(partition, new OffsetAndMetadata(record.offset() + 1)));
          if (state.equals("slow")) Thread.sleep(1_000);
        }
    }
  }
}
