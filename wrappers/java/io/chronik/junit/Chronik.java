package io.chronik.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** Starts {@code chronik-server test} and calls its routes. All methods throw {@link ChronikException}. */
public final class Chronik implements AutoCloseable {
  /** A decoded record. Keys and values are strings, or JSON as maps, lists, Long, BigDecimal and Boolean. */
  public record TopicRecord(
      int partition, long offset, long timestamp, Object key, Object value, Map<String, String> headers) {
    /** All headers, also binary and repeated ones. */
    public List<Header> headerList() {
      if (headers instanceof HeaderMap map) return map.exact;
      if (headers == null) return List.of();
      return headers.entrySet().stream().map(each -> new Header(each.getKey(), each.getValue(), null)).toList();
    }
  }

  /** A header as it was written. {@code valueBase64} is null unless the value is not UTF-8. */
  public record Header(String name, String value, String valueBase64) {
    public byte[] bytes() {
      if (valueBase64 != null) return Base64.getDecoder().decode(valueBase64);
      return value == null ? null : value.getBytes(UTF_8);
    }
  }

  private final Process process;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final Map<String, Object> ready;
  /** What a reset creates besides the seed. */
  volatile List<Map<String, Object>> declaredTopics = List.of();

  /** Starts a server with flags such as {@code "--nodes=3", "--topics=orders"}. It ends with the JVM at the latest. */
  public static Chronik start(String... flags) {
    try {
      return new Chronik(flags);
    } catch (IOException error) {
      throw new ChronikException("cannot start the server: " + error, error);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      throw new ChronikException("the start of the server was interrupted", error);
    }
  }

  private Chronik(String... flags) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(BundledServer.command());
    command.add("test");
    command.addAll(List.of(flags));
    process = new ProcessBuilder(command).start();
    Thread logReader = new Thread(this::readLog, "chronik-log");
    logReader.setDaemon(true);
    logReader.start();
    String line = process.inputReader(UTF_8).readLine();
    if (line == null) {
      logReader.join();
      throw new ChronikException("the server has ended with code " + process.waitFor() + ": " + log.toString(UTF_8).strip(), null);
    }
    ready = cast(Json.parse(line));
  }

  public String bootstrapServers() {
    return (String) ready.get("bootstrapServers");
  }

  /** The schema registry, the console and the routes below /test/. */
  public String url() {
    return (String) ready.get("url");
  }

  /** SASL_PLAINTEXT if the seed has users, otherwise PLAINTEXT. */
  public String securityProtocol() {
    return (String) ready.get("securityProtocol");
  }

  /** Returns the id of the rule. */
  public int addFault(Fault fault) {
    return intOf(call("POST", "faults", fault.fields).get("id"));
  }

  /** How often a rule has fired. */
  public int fired(int id) {
    List<Map<String, Object>> faults = cast(call("GET", "faults", Map.of()).get("faults"));
    for (Map<String, Object> fault : faults) if (intOf(fault.get("id")) == id) return intOf(fault.get("fired"));
    throw new ChronikException("there is no fault rule " + id, null);
  }

  public void removeFault(int id) {
    call("DELETE", "faults", Map.of("id", id));
  }

  public void removeFaults() {
    call("DELETE", "faults", Map.of());
  }

  public void killNode(int node) {
    call("POST", "kill-node", Map.of("node", node));
  }

  public void stopNode(int node) {
    call("POST", "stop-node", Map.of("node", node));
  }

  public void startNode(int node) {
    call("POST", "start-node", Map.of("node", node));
  }

  public void restartNode(int node) {
    call("POST", "restart-node", Map.of("node", node));
  }

  public void isolateNode(int node) {
    call("POST", "isolate-node", Map.of("node", node));
  }

  public void reconnectNode(int node) {
    call("POST", "reconnect-node", Map.of("node", node));
  }

  /** Moves the leader of a partition to another node, and returns that node. */
  public int moveLeader(String topic, int partition) {
    return intOf(call("POST", "move-leader", Map.of("topic", topic, "partition", partition)).get("node"));
  }

  public void moveLeader(String topic, int partition, int node) {
    call("POST", "move-leader", Map.of("topic", topic, "partition", partition, "node", node));
  }

  /** Moves the coordinator of a group to another node, and returns that node. */
  public int moveCoordinator(String group) {
    return intOf(call("POST", "move-coordinator", Map.of("group", group)).get("node"));
  }

  public void rebalance(String group) {
    call("POST", "rebalance", Map.of("group", group));
  }

  public void fenceProducer(String transactionalId) {
    call("POST", "fence-producer", Map.of("transactionalId", transactionalId));
  }

  /** Runs retention and compaction now. */
  public void cleanLogs() {
    call("POST", "clean-logs", Map.of());
  }

  /** Ends now what would time out or expire within this time, except the sessions of consumers. */
  public void advanceTime(Duration time) {
    call("POST", "advance-time", Map.of("ms", time.toMillis()));
  }

  /**
   * Returns to the seeded state, with all nodes running and without faults. Logs a warning for each client that may carry
   * something into the next test.
   */
  public void reset() {
    reset(List.of());
  }

  /** Like {@link #reset()}, and also creates topics until the next reset: {@code name} or {@code name:partitions}. */
  public void reset(List<String> topics) {
    List<Object> all = new ArrayList<>(topics);
    List<String> names = topics.stream().map(topic -> topic.split(":", 2)[0]).toList();
    for (var declared : declaredTopics) if (!names.contains(declared.get("name"))) all.add(declared);
    List<String> warnings = cast(call("POST", "reset", Map.of("topics", all)).getOrDefault("warnings", List.of()));
    for (String warning : warnings) System.getLogger("io.chronik").log(System.Logger.Level.WARNING, warning);
  }

  /** Writes a record. Key and value are null, strings, byte arrays, or JSON as maps and lists. */
  public void produce(String topic, Object key, Object value) {
    Map<String, Object> record = new HashMap<>();
    record.put("key", key);
    record.put("value", value);
    produce(topic, List.of(record));
  }

  /** Writes records with the fields of the HTTP API, such as {@code headers} and {@code valueFormat}. */
  public void produce(String topic, List<? extends Map<String, ?>> records) {
    call("POST", "records", Map.of("topic", topic, "records", records.stream().map(RecordJson::of).toList()));
  }

  /** All committed records of a topic, ordered by partition and offset. */
  public List<TopicRecord> records(String topic) {
    return records(topic, 0);
  }

  /** Like {@link #records(String)}, but waits up to 10 s until there are at least {@code count}. */
  public List<TopicRecord> records(String topic, int count) {
    List<Map<String, Object>> records = cast(call("GET", "records", Map.of("topic", topic, "count", count)).get("records"));
    return records.stream().map(Chronik::recordOf).toList();
  }

  /** Waits up to 10 s until a group is stable with this many members, which then miss no record. */
  public void waitUntilStable(String group, int members) {
    call("POST", "wait-for-group", Map.of("group", group, "members", members));
  }

  /** Waits up to 10 s until a group has committed all records. */
  public void waitUntilNoLag(String group) {
    call("POST", "wait-for-group", Map.of("group", group, "until", "no-lag"));
  }

  /** Calls a route below /test/, for fields that the other methods do not have. */
  public Map<String, Object> call(String method, String route, Map<String, ?> fields) {
    boolean hasBody = method.equals("POST");
    StringJoiner query = new StringJoiner("&", "?", "");
    if (!hasBody) fields.forEach((name, value) -> query.add(name + "=" + URLEncoder.encode(value.toString(), UTF_8)));
    try {
      var connection = (HttpURLConnection) URI.create(url() + "/test/" + route + query).toURL().openConnection(Proxy.NO_PROXY);
      connection.setRequestMethod(method);
      connection.setDoOutput(hasBody);
      if (hasBody) connection.getOutputStream().write(Json.write(fields).getBytes(UTF_8));
      boolean isDone = connection.getResponseCode() == 200;
      try (InputStream body = isDone ? connection.getInputStream() : connection.getErrorStream()) {
        Map<String, Object> result = cast(Json.parse(new String(body.readAllBytes(), UTF_8)));
        if (!isDone) throw new ChronikException((String) result.get("error"), null);
        return result;
      }
    } catch (IOException error) {
      throw new ChronikException("the server does not answer: " + error + "\n" + log.toString(UTF_8), error);
    }
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
  }

  List<Map<String, Object>> topics() {
    return cast(call("GET", "topics", Map.of()).get("topics"));
  }

  private void readLog() {
    try {
      process.getErrorStream().transferTo(log);
    } catch (IOException closed) {
      // The server was stopped.
    }
  }

  private static TopicRecord recordOf(Map<String, Object> json) {
    long offset = (Long) json.get("offset");
    long timestamp = (Long) json.get("timestamp");
    Map<String, String> headers = cast(json.get("headers"));
    List<Map<String, String>> exact = cast(json.get("headerList"));
    if (exact != null) {
      headers = new HeaderMap(
          headers, exact.stream().map(each -> new Header(each.get("name"), each.get("value"), each.get("valueBase64"))).toList());
    }
    return new TopicRecord(intOf(json.get("partition")), offset, timestamp, json.get("key"), json.get("value"), headers);
  }

  private static int intOf(Object number) {
    return ((Number) number).intValue();
  }

  @SuppressWarnings("unchecked")
  private static <T> T cast(Object json) {
    return (T) json;
  }
}
