import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Producers with default settings that write as fast as they can for a given time, or up to a number of records. */
final class Producers implements AutoCloseable {
  /** Unacknowledged records that a producer may always have. */
  private static final long PENDING_MIN = 1024;

  private final String topic;
  private final Records content;
  private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
  private final List<Thread> senders = new ArrayList<>();
  final AtomicLong acknowledged = new AtomicLong();
  private long began;
  private volatile long deadline;
  private volatile Exception failure;

  /** Each producer writes one record, so that it is connected and has its id before the time starts. */
  Producers(String bootstrap, String topic, int count, Records content, String authority) throws Exception {
    this.topic = topic;
    this.content = content;
    Map<String, Object> settings = content.producerSettings(bootstrap);
    if (authority != null) settings.putAll(Map.of("security.protocol", "SSL", "ssl.truststore.type", "PEM", "ssl.truststore.location", authority));
    List<Future<?>> firsts = new ArrayList<>();
    for (int number = 0; number < count; number++) {
      KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
      producers.add(producer);
      firsts.add(producer.send(recordOf(number)));
    }
    for (Future<?> first : firsts) first.get();
  }

  /** The result has the records acknowledged in the measured time, and the total that the topic must hold. */
  String write(double seconds, long records) throws Exception {
    start(seconds, records / producers.size(), Double.POSITIVE_INFINITY);
    long total = finish();
    return String.format("{\"records\":%d,\"seconds\":%f,\"total\":%d}", acknowledged.get(), elapsed(), total);
  }

  private ProducerRecord<byte[], byte[]> recordOf(long number) {
    return content.record(topic, number, content.value(number));
  }

  double elapsed() {
    return (System.nanoTime() - began) / 1e9;
  }

  void start(double seconds, long recordsEach, double recordsPerSecondEach) {
    began = System.nanoTime();
    deadline = began + (long) (seconds * 1e9);
    for (KafkaProducer<byte[], byte[]> producer : producers) senders.add(new Thread(() -> send(producer, recordsEach, recordsPerSecondEach)));
    senders.forEach(Thread::start);
  }

  void stop() throws Exception {
    deadline = System.nanoTime();
    finish();
  }

  /** Waits for every acknowledgement, and returns the number of all records. */
  private long finish() throws Exception {
    for (Thread sender : senders) sender.join();
    if (failure != null) throw failure;
    return producers.size() + acknowledged.get();
  }

  /** Buffers no more than the broker will take in the remaining time: a slow broker needs many seconds for full buffers. */
  private void send(KafkaProducer<byte[], byte[]> producer, long records, double recordsPerSecond) {
    AtomicLong done = new AtomicLong();
    Callback count = (metadata, error) -> {
      if (error != null) {
        failure = error;
      } else {
        done.incrementAndGet();
        acknowledged.incrementAndGet();
      }
    };
    try {
      long sent = 0;
      for (long now = System.nanoTime(); now - deadline < 0 && sent < records && failure == null; now = System.nanoTime()) {
        long taken = done.get();
        double expected = (double) taken * (deadline - now) / Math.max(1, now - began);
        boolean isDue = sent < (now - began) / 1e9 * recordsPerSecond;
        if (isDue && sent - taken < Math.max(PENDING_MIN, expected)) producer.send(recordOf(sent++), count);
        else LockSupport.parkNanos(1_000_000);
      }
      producer.flush();
    } catch (Exception error) {
      failure = error;
    }
  }

  @Override
  public void close() {
    for (KafkaProducer<byte[], byte[]> producer : producers) producer.close(Duration.ofSeconds(1));
  }
}
