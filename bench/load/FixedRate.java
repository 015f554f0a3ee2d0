import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Producers and a consumer group with default settings, which stay connected between rounds. Each record carries the time at which
 * it was due, so a producer that is held up adds to the latency instead of hiding it.
 */
final class FixedRate {
  private static final long TICK_NANOS = 1_000_000;
  private static final long PATIENCE_NANOS = 90_000_000_000L;

  private final String topic;
  private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
  private final List<Thread> consumers = new ArrayList<>();
  private final AtomicIntegerArray assigned;
  private final Recorder micros = new Recorder(3);
  private final AtomicLong received = new AtomicLong();
  private final Records content;
  private volatile long lastReceivedAt;
  private volatile Exception failure;
  private volatile boolean closed;

  /** Connects this many producers and as many consumers, and waits until the group has shared out the partitions. */
  FixedRate(String producersBootstrap, String bootstrap, String topic, int partitions, int clients, Records content) throws Exception {
    this.topic = topic;
    this.content = content;
    assigned = new AtomicIntegerArray(clients);
    for (int client = 0; client < clients; client++) {
      int number = client;
      var producer = new KafkaProducer<>(content.producerSettings(producersBootstrap), new ByteArraySerializer(), new ByteArraySerializer());
      producer.partitionsFor(topic);
      producers.add(producer);
      consumers.add(new Thread(() -> consume(bootstrap, number)));
    }
    consumers.forEach(Thread::start);
    try {
      await("the group has not formed", () -> isBalanced(partitions));
    } catch (Exception error) {
      close();
      throw error;
    }
  }

  private boolean isBalanced(int partitions) {
    int total = 0;
    for (int client = 0; client < assigned.length(); client++) {
      if (assigned.get(client) == 0) return false;
      total += assigned.get(client);
    }
    return total == partitions;
  }

  private void consume(String bootstrap, int number) {
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "group.id", topic, "auto.offset.reset", "earliest");
    try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (!closed) {
        var records = consumer.poll(Duration.ofMillis(200));
        long now = System.nanoTime();
        if (records.isEmpty()) {
          assigned.set(number, consumer.assignment().size());
          continue;
        }
        for (var record : records) micros.recordValue((now - ByteBuffer.wrap(record.value()).getLong()) / 1000);
        lastReceivedAt = now;
        received.addAndGet(records.count());
      }
    } catch (Exception error) {
      failure = error;
    }
  }

  /** Sends at the rate, and waits until every record has been received. */
  String round(int bytesPerSecond, double seconds) throws Exception {
    long count = (long) (bytesPerSecond * seconds / content.valueBytes);
    double interval = 1e9 * content.valueBytes / bytesPerSecond;
    micros.reset();
    received.set(0);
    long began = System.nanoTime();
    List<Thread> senders = new ArrayList<>();
    for (int client = 0; client < producers.size(); client++) {
      int number = client;
      senders.add(new Thread(() -> send(number, count, began, interval)));
    }
    senders.forEach(Thread::start);
    for (Thread sender : senders) sender.join();
    await("records are missing", () -> received.get() >= count);
    if (received.get() > count) throw new IllegalStateException("sent " + count + " records, but received " + received.get());
    Histogram all = micros.getIntervalHistogram();
    return String.format("{\"seconds\":%f,\"p50\":%f,\"p99\":%f,\"p999\":%f}", (lastReceivedAt - began) / 1e9,
        all.getValueAtPercentile(50) / 1e3, all.getValueAtPercentile(99) / 1e3, all.getValueAtPercentile(99.9) / 1e3);
  }

  /** Records are due at whole milliseconds: a wake-up for each record would take much of a small machine. */
  private void send(int number, long count, long began, double interval) {
    try {
      for (long record = number; record < count && failure == null; record += producers.size()) {
        long due = began + (long) (record * interval) / TICK_NANOS * TICK_NANOS;
        for (long wait; (wait = due - System.nanoTime()) > 0; ) LockSupport.parkNanos(wait);
        byte[] value = content.value(record).clone();
        ByteBuffer.wrap(value).putLong(due);
        producers.get(number).send(content.record(topic, record, value), (metadata, error) -> {
          if (error != null) failure = error;
        });
      }
    } catch (Exception error) {
      failure = error;
    }
  }

  private void await(String problem, BooleanSupplier isDone) throws Exception {
    for (long began = System.nanoTime(); !isDone.getAsBoolean(); Thread.sleep(10)) {
      if (failure != null) throw failure;
      if (System.nanoTime() - began > PATIENCE_NANOS) throw new IllegalStateException(problem + " after 90 s");
    }
  }

  void close() throws InterruptedException {
    closed = true;
    for (var producer : producers) producer.close(Duration.ofSeconds(1));
    for (Thread consumer : consumers) consumer.join();
  }
}
