import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.tools.ConsumerPerformance;
import org.apache.kafka.tools.ProducerPerformance;

/**
 * The Java clients of the benchmark, in one JVM that stays up, so that a round pays neither for its start nor for its compiler.
 * Reads a command a line, with tabs between the words, and answers with a line: a JSON object, or "error" and the reason.
 */
public final class Driver {
  private static final Map<String, Admin> admins = new HashMap<>();
  private static final Map<String, FixedRate> rates = new HashMap<>();

  public static void main(String[] unused) throws Exception {
    // The tools format their figures by the locale.
    Locale.setDefault(Locale.ROOT);
    PrintStream answers = System.out;
    System.setOut(System.err);
    var commands = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = commands.readLine()) != null; ) {
      String[] words = line.split("\t");
      try {
        answers.println("answer " + run(words[0], words[1], Arrays.copyOfRange(words, 2, words.length)));
      } catch (Exception error) {
        answers.println("error " + error.toString().replace('\n', ' '));
      }
    }
    Runtime.getRuntime().halt(0);
  }

  private static String run(String command, String bootstrap, String[] words) throws Exception {
    switch (command) {
      case "produce": return produce(withServer(bootstrap, words));
      case "consume": return consume(withServer(bootstrap, words));
      case "rate": return rates.get(bootstrap).round(Integer.parseInt(words[0]), Double.parseDouble(words[1]));
      case "write":
        // A sixth word names the certificate of the authority, for TLS.
        try (var producers = new Producers(bootstrap, words[0], Integer.parseInt(words[1]), new Records(words[2]), words.length > 5 ? words[5] : null)) {
          return producers.write(Double.parseDouble(words[3]), Long.parseLong(words[4]));
        }
      case "drain":
        try (var producers = new Producers(bootstrap, words[0], 1, new Records(words[1]), null)) {
          return Backlog.drain(bootstrap, words[0], Long.parseLong(words[2]), producers, Double.parseDouble(words[3]));
        }
      case "count": return "{\"stored\":" + count(admin(bootstrap), words[0], Integer.parseInt(words[1])) + "}";
      case "create": create(admin(bootstrap), words); break;
      case "connect":
        // A fifth word names the cluster that the producers write to, if the topic is copied from there.
        rates.put(bootstrap, new FixedRate(words.length > 4 ? words[4] : bootstrap, bootstrap, words[0], Integer.parseInt(words[1]), Integer.parseInt(words[2]), new Records(words[3])));
        break;
      case "clear":
        if (rates.containsKey(bootstrap)) rates.remove(bootstrap).close();
        // Deletes the named topics, or else all.
        Collection<String> topics = words.length > 0 ? Arrays.asList(words) : admin(bootstrap).listTopics().names().get();
        admin(bootstrap).deleteTopics(topics).all().get();
        break;
      case "leave":
        if (admins.containsKey(bootstrap)) admins.remove(bootstrap).close(java.time.Duration.ZERO);
        break;
      default: throw new IllegalArgumentException("unknown command " + command);
    }
    return "{}";
  }

  private static Admin admin(String bootstrap) {
    return admins.computeIfAbsent(bootstrap, servers -> Admin.create(Map.<String, Object>of("bootstrap.servers", servers)));
  }

  /** The words are name, partitions, replicas and settings as NAME=VALUE. Returns when the leader of every partition answers. */
  private static void create(Admin admin, String[] words) throws Exception {
    Map<String, String> settings = new HashMap<>();
    for (String word : Arrays.copyOfRange(words, 3, words.length)) settings.put(word.split("=")[0], word.split("=")[1]);
    int partitions = Integer.parseInt(words[1]);
    admin.createTopics(List.of(new NewTopic(words[0], partitions, Short.parseShort(words[2])).configs(settings))).all().get();
    count(admin, words[0], partitions);
  }

  /** The sum of the end offsets. */
  private static long count(Admin admin, String topic, int partitions) throws Exception {
    Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
    for (int partition = 0; partition < partitions; partition++) ends.put(new TopicPartition(topic, partition), OffsetSpec.latest());
    for (int attempt = 1; ; attempt++) {
      try {
        return admin.listOffsets(ends).all().get().values().stream().mapToLong(end -> end.offset()).sum();
      } catch (ExecutionException error) {
        if (!(error.getCause() instanceof RetriableException) || attempt == 200) throw error;
        Thread.sleep(50);
      }
    }
  }

  private static String[] withServer(String bootstrap, String[] options) {
    String[] all = Arrays.copyOf(options, options.length + 2);
    all[options.length] = "--bootstrap-server";
    all[options.length + 1] = bootstrap;
    return all;
  }

  private static String produce(String[] options) throws Exception {
    String output = printedBy(() -> { ProducerPerformance.main(options); return null; });
    // Only the summary has percentiles. It counts acknowledged records.
    var summary = Pattern.compile("(\\d+) records sent, .*99\\.9th").matcher(output);
    if (!summary.find()) throw new IllegalStateException("ProducerPerformance printed no summary: " + output);
    return "{\"records\":" + summary.group(1) + "}";
  }

  private static String consume(String[] options) throws Exception {
    String output = printedBy(() -> { ConsumerPerformance.main(options); return null; });
    List<List<String>> table = output.lines().map(line -> List.of(line.split(", "))).filter(row -> row.size() == 10).toList();
    if (table.size() != 2) throw new IllegalStateException("ConsumerPerformance printed no summary: " + output);
    String records = table.get(1).get(table.get(0).indexOf("data.consumed.in.nMsg"));
    // Without the time to join the group.
    String milliseconds = table.get(1).get(table.get(0).indexOf("fetch.time.ms"));
    return "{\"records\":" + records + ",\"seconds\":" + Double.parseDouble(milliseconds) / 1000 + "}";
  }

  private static String printedBy(Callable<Void> tool) throws Exception {
    var output = new ByteArrayOutputStream();
    System.setOut(new PrintStream(output, true));
    try {
      tool.call();
    } finally {
      System.setOut(System.err);
    }
    return output.toString();
  }
}
