import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** A new group that reads a topic from its start, while producers go on. */
final class Backlog {
  private static final double SECONDS_MAX = 90;
  /** The group has caught up when it lacks no more than is produced in this time. */
  private static final double LAG_SECONDS = 0.1;

  /** Returns the seconds until the group has caught up, and the records that were acknowledged meanwhile. */
  static String drain(String bootstrap, String topic, long backlog, Producers producers, double recordsPerSecond) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "group.id", topic, "auto.offset.reset", "earliest");
    try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of(topic));
      producers.start(SECONDS_MAX, Long.MAX_VALUE, recordsPerSecond);
      for (long read = 0; read < backlog + producers.acknowledged.get() - recordsPerSecond * LAG_SECONDS; ) {
        if (producers.elapsed() > SECONDS_MAX) throw new IllegalStateException("the group has not caught up in " + SECONDS_MAX + " s");
        read += consumer.poll(Duration.ofMillis(200)).count();
      }
      return String.format("{\"seconds\":%f,\"records\":%d}", producers.elapsed(), producers.acknowledged.get());
    } finally {
      producers.stop();
    }
  }
}
