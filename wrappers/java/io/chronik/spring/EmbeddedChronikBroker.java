package io.chronik.spring;

import static java.util.stream.Collectors.joining;

import io.chronik.junit.Chronik;
import io.chronik.junit.ChronikException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

/** Spring Kafka's embedded broker, served by Chronik with Kafka's limits. As a bean it replaces EmbeddedKafkaKraftBroker. */
public final class EmbeddedChronikBroker implements EmbeddedKafkaBroker {
  /** The server chooses its own storage and ids. */
  private static final Set<String> OWN_SETTINGS = Set.of("log.dir", "log.dirs", "node.id", "broker.id");
  private static final Pattern UNKNOWN_SETTING = Pattern.compile("Unknown setting --set (\\S+)\\.(\\s|$)");
  private static final Duration ASSIGNMENT_WAIT = Duration.ofMinutes(1);

  private final int count;
  private final int partitions;
  private final Set<String> topics = new LinkedHashSet<>();
  private final Map<String, String> settings = new LinkedHashMap<>();
  private int[] ports = {0};
  private String addressProperty = "spring.kafka.bootstrap-servers";
  private int adminTimeoutS = DEFAULT_ADMIN_TIMEOUT;
  private volatile Chronik server;

  /** Starts nothing before {@link #afterPropertiesSet}. */
  public EmbeddedChronikBroker(int count, int partitions, String... topics) {
    this.count = count;
    this.partitions = partitions;
    if (topics != null) this.topics.addAll(List.of(topics));
    settings.put("num.partitions", String.valueOf(partitions));
  }

  /** The running server, for faults, waits and resets. */
  public Chronik chronik() {
    if (server == null) throw new IllegalArgumentException(BROKER_NEEDED);
    return server;
  }

  @Override
  public EmbeddedChronikBroker kafkaPorts(int... ports) {
    if (ports.length != count) {
      throw new IllegalArgumentException(count + " nodes need one port each (0: a free one), not " + Arrays.toString(ports));
    }
    this.ports = ports.clone();
    return this;
  }

  @Override
  public EmbeddedChronikBroker brokerProperties(Map<String, String> properties) {
    properties.forEach(this::brokerProperty);
    return this;
  }

  public EmbeddedChronikBroker brokerProperty(String name, Object value) {
    if (!OWN_SETTINGS.contains(name)) settings.put(name, String.valueOf(value));
    return this;
  }

  @Override
  public EmbeddedChronikBroker brokerListProperty(String name) {
    addressProperty = name;
    return this;
  }

  @Override
  public EmbeddedChronikBroker adminTimeout(int seconds) {
    adminTimeoutS = seconds;
    return this;
  }

  @Override
  public synchronized void afterPropertiesSet() {
    if (server != null) return;
    server = start();
    System.setProperty(addressProperty, getBrokersAsString());
    System.setProperty(SPRING_EMBEDDED_KAFKA_BROKERS, getBrokersAsString());
  }

  @Override
  public synchronized void destroy() {
    if (server != null) server.close();
    server = null;
  }

  @Override
  public String getBrokersAsString() {
    return chronik().bootstrapServers();
  }

  @Override
  public synchronized Set<String> getTopics() {
    return new LinkedHashSet<>(topics);
  }

  @Override
  public int getPartitionsPerTopic() {
    return partitions;
  }

  @Override
  public void addTopics(String... names) {
    throwFirst(addTopicsWithResults(names));
  }

  @Override
  public void addTopics(NewTopic... added) {
    throwFirst(addTopicsWithResults(added));
  }

  @Override
  public Map<String, Exception> addTopicsWithResults(String... names) {
    return create(Arrays.stream(names).distinct().map(name -> new NewTopic(name, partitions, (short) count)).toList());
  }

  @Override
  public Map<String, Exception> addTopicsWithResults(NewTopic... added) {
    Set<String> names = getTopics();
    for (NewTopic topic : added) {
      if (!names.add(topic.name())) throw new IllegalArgumentException("topic already exists: " + topic);
      if (topic.replicationFactor() > count) {
        throw new IllegalArgumentException("the replication factor is above the number of nodes, " + count + ": " + topic);
      }
    }
    return create(List.of(added));
  }

  @Override
  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer) {
    consumeFromAllEmbeddedTopics(consumer, false);
  }

  @Override
  public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer, boolean seekToEnd) {
    consumeFromEmbeddedTopics(consumer, seekToEnd, getTopics().toArray(String[]::new));
  }

  @Override
  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, String topic) {
    consumeFromEmbeddedTopics(consumer, false, topic);
  }

  @Override
  public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, boolean seekToEnd, String topic) {
    consumeFromEmbeddedTopics(consumer, seekToEnd, topic);
  }

  @Override
  public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, String... names) {
    consumeFromEmbeddedTopics(consumer, false, names);
  }

  /** Subscribes, polls until the consumer has its partitions, and moves it to their beginning or end. */
  @Override
  public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, boolean seekToEnd, String... names) {
    List<String> unknown = new ArrayList<>(List.of(names));
    unknown.removeAll(getTopics());
    if (!unknown.isEmpty()) throw new IllegalStateException("topic(s):'" + unknown + "' are not in embedded topic list");
    var assignment = new FirstAssignment();
    consumer.subscribe(List.of(names), assignment);
    for (long end = System.nanoTime() + ASSIGNMENT_WAIT.toNanos(); !assignment.partitions.isDone(); ) {
      if (System.nanoTime() - end > 0) throw new IllegalStateException("the consumer got no partitions of " + List.of(names));
      consumer.poll(Duration.ofMillis(100));
    }
    Collection<TopicPartition> assigned = assignment.partitions.join();
    if (!seekToEnd) {
      consumer.seekToBeginning(assigned);
      return;
    }
    consumer.seekToEnd(assigned);
    // The consumer would otherwise ask for the end at its next poll, after the test has written.
    for (TopicPartition partition : assigned) consumer.position(partition);
  }

  /** Kafka ignores a setting that it does not know, so the start is repeated without it. */
  private Chronik start() {
    while (true) {
      try {
        return Chronik.start(flags());
      } catch (ChronikException error) {
        Matcher unknown = UNKNOWN_SETTING.matcher(error.getMessage());
        if (!unknown.find() || settings.remove(unknown.group(1)) == null) throw error;
        System.getLogger("io.chronik").log(System.Logger.Level.WARNING, "ignoring the unknown setting " + unknown.group(1));
      }
    }
  }

  private String[] flags() {
    List<String> flags = new ArrayList<>(List.of("--nodes=" + count, "--first-node-id=0", "--kafka-limits"));
    flags.add("--topics=" + topics.stream().map(name -> name + ":" + partitions + ":" + count).collect(joining(",")));
    if (Arrays.stream(ports).anyMatch(port -> port != 0)) {
      flags.add("--port=" + Arrays.stream(ports).mapToObj(String::valueOf).collect(joining(",")));
    }
    settings.forEach((name, value) -> flags.add("--set=" + name + "=" + value));
    return flags.toArray(String[]::new);
  }

  /** The result is null for each topic that was created. */
  private Map<String, Exception> create(List<NewTopic> added) {
    Map<String, Exception> results = new HashMap<>();
    try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", getBrokersAsString()))) {
      for (var creation : admin.createTopics(added).values().entrySet()) {
        try {
          creation.getValue().get(adminTimeoutS, TimeUnit.SECONDS);
          results.put(creation.getKey(), null);
          synchronized (this) {
            topics.add(creation.getKey());
          }
        } catch (ExecutionException | TimeoutException | InterruptedException error) {
          if (error instanceof InterruptedException) Thread.currentThread().interrupt();
          results.put(creation.getKey(), error);
        }
      }
    }
    return results;
  }

  private static void throwFirst(Map<String, Exception> results) {
    for (Exception error : results.values()) if (error != null) throw new KafkaException(error);
  }

  private static final class FirstAssignment implements ConsumerRebalanceListener {
    final CompletableFuture<Collection<TopicPartition>> partitions = new CompletableFuture<>();

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> assigned) {
      partitions.complete(List.copyOf(assigned));
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> revoked) {}
  }
}
