import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.producer.ProducerRecord;

/** What producers send: one payload of random bytes, or, if they compress, different pieces of JSON. */
final class Records {
  private static final byte[] ORDERS = orders();

  final int valueBytes;
  private final boolean keyed;
  private final String codec;
  private final byte[] noise;

  /** The description has the size of a value, whether records have keys, and the codec, as in "256,true,lz4". */
  Records(String description) {
    String[] parts = description.split(",");
    valueBytes = Integer.parseInt(parts[0]);
    keyed = Boolean.parseBoolean(parts[1]);
    codec = parts[2];
    noise = new byte[valueBytes];
    new Random(1).nextBytes(noise);
  }

  Map<String, Object> producerSettings(String bootstrap) {
    return new HashMap<>(Map.of("bootstrap.servers", bootstrap, "compression.type", codec));
  }

  /** The result may be shared, and must not be changed. */
  byte[] value(long number) {
    if (codec.equals("none")) return noise;
    int from = (int) (number % (ORDERS.length / valueBytes)) * valueBytes;
    return Arrays.copyOfRange(ORDERS, from, from + valueBytes);
  }

  ProducerRecord<byte[], byte[]> record(String topic, long number, byte[] value) {
    return new ProducerRecord<>(topic, keyed ? ByteBuffer.allocate(Long.BYTES).putLong(number).array() : null, value);
  }

  /** Longer than any batch, so that a codec never finds a whole record again. */
  private static byte[] orders() {
    var random = new Random(1);
    String[] states = {"placed", "paid", "shipped"};
    var text = new StringBuilder();
    for (int order = 0; order < 50_000; order++)
      text.append(String.format("{\"order\":%d,\"session\":\"%016x\",\"state\":\"%s\",\"items\":[{\"article\":%d,\"cents\":%d}],\"currency\":\"EUR\"}",
          order, random.nextLong(), states[random.nextInt(states.length)], random.nextInt(2_000), random.nextInt(20_000)));
    return text.toString().getBytes(StandardCharsets.US_ASCII);
  }
}
