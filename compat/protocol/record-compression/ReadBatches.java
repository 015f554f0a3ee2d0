import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.util.Base64;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Reads one batch in Base64 from each line as the consumer does, and prints "read" or the cause of the failure. */
public class ReadBatches {
  public static void main(String[] arguments) throws Exception {
    var lines = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = lines.readLine()) != null; ) {
      var batch = MemoryRecords.readableRecords(ByteBuffer.wrap(Base64.getDecoder().decode(line))).batches().iterator().next();
      try (var records = batch.streamingIterator(BufferSupplier.create())) {
        while (records.hasNext()) records.next();
        System.out.println("read");
      } catch (Throwable error) {
        while (error.getCause() != null) error = error.getCause();
        System.out.println(error.getClass().getSimpleName());
      }
    }
  }
}
