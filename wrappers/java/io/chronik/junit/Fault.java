package io.chronik.junit;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** A fault rule, such as {@code Fault.loseResponse().api("Produce").topic("orders").times(1)}. Immutable. */
public final class Fault {
  final Map<String, Object> fields;

  private Fault(Map<String, Object> fields) {
    this.fields = fields;
  }

  /** The response has a Kafka error such as {@code NOT_ENOUGH_REPLICAS}, and the work is not done. Needs {@link #api}. */
  public static Fault error(String name) {
    return new Fault(Map.of("action", "error", "error", name));
  }

  /** The schema registry responds with this HTTP status, and the work is not done. */
  public static Fault status(int code) {
    return new Fault(Map.of("action", "error", "status", code)).schemaRegistry();
  }

  public static Fault delay(Duration time) {
    return new Fault(Map.of("action", "delay", "ms", time.toMillis()));
  }

  public static Fault throttle(Duration time) {
    return new Fault(Map.of("action", "throttle", "ms", time.toMillis()));
  }

  /** The connection closes, and the work is not done. */
  public static Fault disconnect() {
    return new Fault(Map.of("action", "disconnect"));
  }

  /** The work is done, and the connection closes without a response. */
  public static Fault loseResponse() {
    return new Fault(Map.of("action", "lose-response"));
  }

  /** The type of the request, such as {@code Produce} or {@code OffsetCommit}. */
  public Fault api(String name) {
    return with("api", name);
  }

  /** The rule is for requests to the schema registry, not for those of Kafka's protocol. */
  public Fault schemaRegistry() {
    return api("SchemaRegistry");
  }

  /** Requests to the schema registry whose path begins like this, such as {@code GET /schemas/ids}. */
  public Fault route(String pattern) {
    return schemaRegistry().with("route", pattern);
  }

  /** Requests to the schema registry that name this subject. */
  public Fault subject(String name) {
    return schemaRegistry().with("subject", name);
  }

  public Fault topic(String name) {
    return with("topic", name);
  }

  public Fault partition(int index) {
    return with("partition", index);
  }

  public Fault group(String id) {
    return with("group", id);
  }

  public Fault clientId(String id) {
    return with("clientId", id);
  }

  public Fault node(int id) {
    return with("node", id);
  }

  /** How often the rule fires. Default: until it is removed. */
  public Fault times(int count) {
    return with("times", count);
  }

  /** How many matching requests pass before the rule fires. */
  public Fault skip(int count) {
    return with("skip", count);
  }

  /** For an error or a delay: the work is done first. */
  public Fault after() {
    return with("after", true);
  }

  private Fault with(String name, Object value) {
    Map<String, Object> changed = new LinkedHashMap<>(fields);
    changed.put(name, value);
    return new Fault(changed);
  }
}
