import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Base64;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Producers of numbered records, and a consumer group that checks them off, all with default settings.
 * Arguments: bootstrap servers, and the number of quiet partitions. For the commands see load.ts.
 */
public final class VerifiedLoad {
  private static final int RECORD_BYTES = 1000;
  private static final int BUSY_PRODUCERS = 2;
  private static final int CONSUMERS = 2;
  private static final long QUIET_ROUND_NANOS = 60_000_000_000L;
  private static final long TICK_NANOS = 4_000_000;
  /** Only the fills use this, to save time. The measured phases have the default settings. */
  private static final Map<String, Object> LARGE_BATCHES = Map.of("batch.size", 500_000, "linger.ms", 100, "send.buffer.bytes", -1);
  /** Added to a record's number, so that all have ten digits. */
  private static final int FIRST_ID = 1_000_000_000;
  private static final String PREFIX = "{\"id\":";

  /** A rate of 0 is full speed. Sending ends when `recordsMax` have been sent since the start. */
  private record Pace(long began, double bytesPerSecond, long recordsMax) {}

  private final String bootstrap;
  private final byte[] text;
  private volatile Pace pace = new Pace(0, 0, 0);
  private volatile Throwable failure;
  private volatile int sent;
  private final BitSet acknowledged = new BitSet();
  private final BitSet received = new BitSet();
  /** Partition and offset of each received record. After a rebalance, a group may read the same offset again. */
  private final long[][] places = new long[1 << 15][];
  private int failed;
  private int doubled;
  private int reread;
  private long waitNanos;

  public static void main(String[] arguments) throws Exception {
    Locale.setDefault(Locale.ROOT);
    var load = new VerifiedLoad(arguments[0], Integer.parseInt(arguments[1]));
    var commands = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = commands.readLine()) != null; ) {
      String[] words = line.split("\t");
      if (words[0].equals("pace")) load.pace = new Pace(System.nanoTime(), Double.parseDouble(words[1]), Long.parseLong(words[2]));
      System.out.println(load.failure == null ? "answer " + load.status() : "error " + load.failure.toString().replace('\n', ' '));
    }
    Runtime.getRuntime().halt(0);
  }

  private VerifiedLoad(String bootstrap, int quietPartitions) {
    this.bootstrap = bootstrap;
    byte[] random = new byte[1 << 24];
    new Random(1).nextBytes(random);
    text = Base64.getEncoder().encode(random);
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> failure = error);
    for (int number = 0; number < CONSUMERS; number++) new Thread(this::consume).start();
    for (int number = 0; number < BUSY_PRODUCERS; number++) new Thread(this::produceBusy).start();
    new Thread(() -> produceQuiet(quietPartitions)).start();
  }

  private KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
    var all = new HashMap<>(settings);
    all.put("bootstrap.servers", bootstrap);
    return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
  }

  private void produceBusy() {
    var producer = producer(Map.of());
    var filler = producer(LARGE_BATCHES);
    for (;;) {
      Pace current = pace;
      for (long count = 0; pace == current; ) {
        long now = System.nanoTime();
        long due = current.bytesPerSecond == 0 ? now : current.began + (long) (count * 1e9 * RECORD_BYTES * BUSY_PRODUCERS / current.bytesPerSecond);
        if (due > now || sent >= current.recordsMax) {
          LockSupport.parkNanos(TICK_NANOS);
        } else {
          send(current.bytesPerSecond == 0 ? filler : producer, "busy", null, due);
          count++;
        }
      }
    }
  }

  private void produceQuiet(int partitions) {
    var producer = producer(Map.of());
    for (int partition = 0; partition < partitions; partition++) send(producer, "quiet", partition, System.nanoTime());
    for (int partition = 0; ; partition = (partition + 1) % partitions) {
      LockSupport.parkNanos(QUIET_ROUND_NANOS / partitions);
      if (sent < pace.recordsMax) send(producer, "quiet", partition, System.nanoTime());
    }
  }

  /** The wait counts from `due`, so a producer that is held up adds to it instead of hiding it. */
  private void send(KafkaProducer<byte[], byte[]> producer, String topic, Integer partition, long due) {
    int number = nextNumber();
    producer.send(new ProducerRecord<>(topic, partition, null, valueOf(number)), (metadata, error) -> noteAnswer(number, due, error));
  }

  private byte[] valueOf(int number) {
    byte[] value = new byte[RECORD_BYTES];
    byte[] head = (PREFIX + (FIRST_ID + number) + ",\"text\":\"").getBytes(US_ASCII);
    System.arraycopy(text, (int) (number * 997L % (text.length - RECORD_BYTES)), value, 0, RECORD_BYTES);
    System.arraycopy(head, 0, value, 0, head.length);
    value[RECORD_BYTES - 2] = '"';
    value[RECORD_BYTES - 1] = '}';
    return value;
  }

  private void consume() {
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "group.id", "verify", "auto.offset.reset", "earliest");
    var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.subscribe(List.of("busy", "quiet"));
    for (;;) {
      for (var record : consumer.poll(Duration.ofSeconds(1))) {
        int number = Integer.parseInt(new String(record.value(), PREFIX.length(), 10, US_ASCII)) - FIRST_ID;
        noteReceived(number, (long) record.partition() << 40 | record.offset());
      }
    }
  }

  private synchronized int nextNumber() {
    return sent++;
  }

  private synchronized void noteAnswer(int number, long due, Exception error) {
    waitNanos = Math.max(waitNanos, System.nanoTime() - due);
    if (error == null) acknowledged.set(number);
    else failed++;
  }

  private synchronized void noteReceived(int number, long place) {
    if (places[number >> 16] == null) places[number >> 16] = new long[1 << 16];
    long[] page = places[number >> 16];
    if (!received.get(number)) page[number & 0xffff] = place;
    else if (page[number & 0xffff] == place) reread++;
    else doubled++;
    received.set(number);
  }

  private synchronized String status() {
    BitSet unread = (BitSet) acknowledged.clone();
    unread.andNot(received);
    long waitMs = waitNanos / 1_000_000;
    waitNanos = 0;
    return String.format("{\"sent\":%d,\"acknowledged\":%d,\"failed\":%d,\"unread\":%d,\"doubled\":%d,\"reread\":%d,\"waitMs\":%d}",
        sent, acknowledged.cardinality(), failed, unread.cardinality(), doubled, reread, waitMs);
  }
}
