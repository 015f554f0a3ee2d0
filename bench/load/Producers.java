import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Producers with default settings that write as fast as they can for a given time. */
final class Producers implements AutoCloseable {
  private static final int RECORD_BYTES = 1024;
  /** Unacknowledged records that a producer may always have. */
  private static final long PENDING_MIN = 1024;

  private final String bootstrap;
  private final String topic;
  private final boolean keyed;
  private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
  private final List<Thread> senders = new ArrayList<>();
  private final AtomicLong acknowledged = new AtomicLong();
  private final byte[] payload = new byte[RECORD_BYTES];
  private long began;
  private volatile long deadline;
  private volatile Exception failure;

  /** Each producer writes one record, so that it is connected and has its id before the time starts. */
  Producers(String bootstrap, String topic, int count, boolean keyed) throws Exception {
    this.bootstrap = bootstrap;
    this.topic = topic;
    this.keyed = keyed;
    new Random(1).nextBytes(payload);
    List<Future<?>> firsts = new ArrayList<>();
    for (int number = 0; number < count; number++) {
      KafkaProducer<byte[], byte[]> producer =
          new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", bootstrap), new ByteArraySerializer(), new ByteArraySerializer());
      producers.add(producer);
      firsts.add(producer.send(recordOf(number)));
    }
    for (Future<?> first : firsts) first.get();
  }

  /** The result has the records acknowledged in the measured time, and the total that the topic must hold. */
  String write(double seconds) throws Exception {
    start(seconds);
    long total = finish();
    return String.format("{\"records\":%d,\"seconds\":%f,\"total\":%d}", acknowledged.get(), elapsed(), total);
  }

  /** Also reads another topic from its start, and measures until the end of that topic or of the time. */
  String writeAndRead(double seconds, String backlog) throws Exception {
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(Map.<String, Object>of("bootstrap.servers", bootstrap), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      List<TopicPartition> partitions = new ArrayList<>();
      for (var info : consumer.partitionsFor(backlog)) partitions.add(new TopicPartition(backlog, info.partition()));
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      long available = 0;
      for (var end : consumer.endOffsets(partitions).entrySet()) available += end.getValue() - consumer.position(end.getKey());
      start(seconds);
      long read = 0;
      while (read < available && System.nanoTime() - deadline < 0) read += consumer.poll(Duration.ofMillis(20)).count();
      long records = acknowledged.get();
      double measured = elapsed();
      deadline = System.nanoTime();
      return String.format("{\"records\":%d,\"seconds\":%f,\"read\":%d,\"total\":%d}", records, measured, read, finish());
    }
  }

  private ProducerRecord<byte[], byte[]> recordOf(long number) {
    byte[] key = keyed ? ByteBuffer.allocate(Long.BYTES).putLong(number).array() : null;
    return new ProducerRecord<byte[], byte[]>(topic, key, payload);
  }

  private double elapsed() {
    return (System.nanoTime() - began) / 1e9;
  }

  private void start(double seconds) {
    began = System.nanoTime();
    deadline = began + (long) (seconds * 1e9);
    for (KafkaProducer<byte[], byte[]> producer : producers) senders.add(new Thread(() -> send(producer)));
    senders.forEach(Thread::start);
  }

  /** Waits for every acknowledgement, and returns the number of all records. */
  private long finish() throws Exception {
    for (Thread sender : senders) sender.join();
    if (failure != null) throw failure;
    return producers.size() + acknowledged.get();
  }

  /** Buffers no more than the broker will take in the remaining time: a slow broker needs many seconds for full buffers. */
  private void send(KafkaProducer<byte[], byte[]> producer) {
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
      for (long now = System.nanoTime(); now - deadline < 0 && failure == null; now = System.nanoTime()) {
        long taken = done.get();
        double expected = (double) taken * (deadline - now) / Math.max(1, now - began);
        if (sent - taken < Math.max(PENDING_MIN, expected)) producer.send(recordOf(sent++), count);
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
