import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.StringReader;
import java.util.*;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/** Reads the cases of tools/java-reference.ts from standard input, and prints what Java and Kafka's clients make of them. */
public class JavaReference {
  record Cases(List<String> properties, List<String> patterns, List<String> characters, List<Map<String, String>> providers) {}

  public static void main(String[] args) throws Exception {
    var output = System.out;
    // The clients log to standard output.
    System.setOut(System.err);
    var json = new ObjectMapper();
    var cases = json.readValue(System.in, Cases.class);
    output.write(json.writeValueAsBytes(Map.of(
        "properties", cases.properties.stream().map(JavaReference::properties).toList(),
        "patterns", cases.patterns.stream().map(pattern -> matches(pattern, cases.characters)).toList(),
        "providers", cases.providers.stream().map(JavaReference::password).toList())));
    output.flush();
  }

  static Object properties(String text) {
    try {
      var properties = new Properties();
      properties.load(new StringReader(text));
      return new TreeMap<>(properties);
    } catch (Exception invalid) {
      return null;
    }
  }

  static String matches(String source, List<String> characters) {
    try {
      return String.join("", characters.stream().filter(Pattern.compile(source).asMatchPredicate()).toList());
    } catch (PatternSyntaxException invalid) {
      return null;
    }
  }

  static Object password(Map<String, String> settings) {
    try {
      return new AbstractConfig(new ConfigDef(), settings, false).originals().get("ssl.key.password");
    } catch (RuntimeException refused) {
      return null;
    }
  }
}
