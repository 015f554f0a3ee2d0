import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;

/** Adds to each line {before, after} whether both are valid, whether each reads the other, and the text that Avro writes. */
public class AvroVerdicts {
  public static void main(String[] arguments) throws Exception {
    var json = new ObjectMapper();
    var lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
    for (String line; (line = lines.readLine()) != null; ) {
      var pair = (ObjectNode) json.readTree(line);
      try {
        Schema before = new Schema.Parser().parse(pair.get("before").asText());
        Schema after = new Schema.Parser().parse(pair.get("after").asText());
        pair.put("text", before.toString()).put("backward", reads(after, before)).put("forward", reads(before, after));
      } catch (AvroRuntimeException invalid) {
        pair.put("invalid", invalid.getMessage());
      }
      out.println(pair);
    }
    out.flush();
  }

  /** Null if the library gives no verdict. */
  static Boolean reads(Schema reader, Schema writer) {
    try {
      return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getResult().getIncompatibilities().isEmpty();
    } catch (RuntimeException undecided) {
      return null;
    }
  }
}
