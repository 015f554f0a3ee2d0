import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The clients of compat/cluster/links.ts on both sides of a link. Reads a command a line, with tabs between the words, and answers with a
 * JSON object, or with "error" and the reason. The second word is a file with the address of a cluster and a login.
 */
public final class LinkClients {
    /** How long a cluster may take over anything, a change of its leaders included. */
    static final int PATIENCE_SECONDS = 90;
    /** The admin client remembers leaders, and would wait for one that was killed until its timeout. */
    private static final int LEADER_MS = 3_000;

    private static final Map<String, Side> sides = new HashMap<>();

    private LinkClients() {}

    /** A cluster, as one user sees it. */
    static final class Side {
        private final Properties properties = new Properties();
        private Admin admin;

        Side(String file) {
            try (var reader = Files.newBufferedReader(Path.of(file))) {
                properties.load(reader);
            } catch (java.io.IOException error) {
                throw new java.io.UncheckedIOException(error);
            }
        }

        synchronized Admin admin() {
            if (admin == null) admin = Admin.create(properties);
            return admin;
        }

        KafkaProducer<byte[], byte[]> producer(String... settings) {
            return new KafkaProducer<>(with(settings), new ByteArraySerializer(), new ByteArraySerializer());
        }

        KafkaConsumer<byte[], byte[]> consumer(String... settings) {
            Properties all = with(settings);
            all.put("enable.auto.commit", "false");
            all.put("auto.offset.reset", "earliest");
            return new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        }

        /** Names and values in turn. */
        private Properties with(String... settings) {
            Properties all = new Properties();
            all.putAll(properties);
            for (int i = 0; i < settings.length; i += 2) all.put(settings[i], settings[i + 1]);
            return all;
        }

        Map<TopicPartition, Long> ends(List<String> topics) throws Exception {
            return retry(() -> {
                Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
                Checks.get(admin().describeTopics(topics).allTopicNames()).forEach((name, topic) ->
                        topic.partitions().forEach(each -> asked.put(new TopicPartition(name, each.partition()), OffsetSpec.latest())));
                Map<TopicPartition, Long> ends = new HashMap<>();
                Checks.get(admin().listOffsets(asked, new ListOffsetsOptions().timeoutMs(LEADER_MS)).all()).forEach((partition, end) -> ends.put(partition, end.offset()));
                return ends;
            });
        }

        /** All records up to the present end. With read_committed, that waits for open transactions. */
        Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> read(List<String> topics, String isolation) throws Exception {
            Map<TopicPartition, Long> ends = ends(topics);
            Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> records = new HashMap<>();
            for (TopicPartition partition : ends.keySet()) records.put(partition, new ArrayList<>());
            try (var consumer = consumer("isolation.level", isolation, "fetch.max.wait.ms", "50")) {
                consumer.assign(ends.keySet());
                await("reading " + topics + " with " + isolation + " up to " + ends, () -> {
                    for (var polled = consumer.poll(Duration.ofMillis(50)); !polled.isEmpty(); polled = consumer.poll(Duration.ZERO)) {
                        for (TopicPartition partition : polled.partitions()) records.get(partition).addAll(polled.records(partition));
                    }
                    return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
                });
            }
            return records;
        }
    }

    public static void main(String[] unused) throws Exception {
        var commands = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = commands.readLine()) != null; ) {
            String[] words = line.split("\t");
            try {
                System.out.println("answer " + run(words[0], side(words[1]), List.of(words).subList(2, words.length)));
            } catch (Exception | AssertionError error) {
                error.printStackTrace();
                System.out.println("error " + error.toString().replace('\n', ' '));
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static Side side(String file) {
        return sides.computeIfAbsent(file, Side::new);
    }

    private static String run(String command, Side side, List<String> words) throws Exception {
        switch (command) {
            case "send" -> send(side, words.get(0), words.get(1), Integer.parseInt(words.get(2)));
            case "await-copy" -> awaitCopy(side, side(words.get(0)), Long.parseLong(words.get(1)), words.subList(2, words.size()));
            case "await-in-sync" -> awaitInSync(side);
            case "await-compaction" -> awaitCompaction(side);
            case "values" -> { return values(side, words.get(0)); }
            case "start-load" -> LinkLoad.start(side);
            case "start-lines" -> LinkWords.start(side, words.get(0));
            case "stop-writing" -> LinkLoad.stop();
            case "audit-load" -> { return LinkLoad.audit(side); }
            case "await-counts" -> { return LinkWords.await(side, words.get(0), Long.parseLong(words.get(1))); }
            case "audit-counts" -> { return LinkWords.audit(side, words.get(0)); }
            case "join" -> LinkGroups.join(side, words.get(0), words.get(1));
            case "await-reading" -> LinkGroups.awaitReading(side, words.get(0));
            case "leave" -> { return LinkGroups.leave(side, words.get(0)); }
            case "audit-group" -> LinkGroups.audit(side, words.get(0));
            case "compare" -> { return LinkComparison.compare(side, side(words.get(0)), words.get(1), words.get(2), words.get(3).equals("compacted")); }
            case "share" -> { return share(side, words.get(0), words.get(1), words.get(2)); }
            default -> { return LinkAdministration.run(command, side, words); }
        }
        return "{}";
    }

    /** Writes `count` records with this value to partition 0. */
    private static void send(Side side, String topic, String value, int count) throws Exception {
        try (var producer = side.producer()) {
            Checks.deliver(producer, java.util.Collections.nCopies(count, new ProducerRecord<>(topic, 0, null, Checks.bytes(value))));
        }
    }

    /** How often each value occurs, in the order of the log. */
    private static String values(Side side, String topic) throws Exception {
        Map<String, Integer> counts = new java.util.LinkedHashMap<>();
        for (var records : side.read(List.of(topic), "read_uncommitted").values()) {
            for (var record : records) counts.merge(Checks.text(record.value()), 1, Integer::sum);
        }
        return json(counts);
    }

    /** Accepts records as a member of a share group, up to one with the value `last`. Returns how often it got each value. */
    private static String share(Side side, String group, String topic, String last) throws Exception {
        Map<String, Integer> counts = new java.util.LinkedHashMap<>();
        try (var consumer = new KafkaShareConsumer<>(side.with("group.id", group), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            await(group + " gets " + last, () -> {
                for (var record : consumer.poll(Duration.ofMillis(100))) counts.merge(Checks.text(record.value()), 1, Integer::sum);
                return counts.containsKey(last);
            });
            consumer.commitSync().values().forEach(error -> Checks.expect(error.isEmpty(), "acknowledging: " + error));
        }
        return json(counts);
    }

    private static String json(Map<String, Integer> counts) {
        return "{" + String.join(",", counts.entrySet().stream().map(each -> "\"" + each.getKey() + "\":" + each.getValue()).toList()) + "}";
    }

    /** Waits until each copy is `more` offsets beyond the present end of its source. */
    private static void awaitCopy(Side source, Side target, long more, List<String> topics) throws Exception {
        Map<TopicPartition, Long> ends = source.ends(topics);
        await("the copies are " + more + " offsets beyond " + ends, () -> {
            Thread.sleep(500);
            Map<TopicPartition, Long> copied = target.ends(topics);
            return ends.entrySet().stream().allMatch(end -> copied.getOrDefault(end.getKey(), -1L) >= end.getValue() + more);
        });
    }

    private static void awaitInSync(Side side) throws Exception {
        await("all replicas are in sync", () -> retry(() -> {
            Thread.sleep(500);
            var names = Checks.get(side.admin().listTopics(new ListTopicsOptions().listInternal(true)).names());
            return Checks.get(side.admin().describeTopics(names).allTopicNames()).values().stream().flatMap(topic -> topic.partitions().stream())
                    .allMatch(each -> each.leader() != null && each.isr().size() == each.replicas().size());
        }));
    }

    /** Removing a tombstone takes the cleaner two passes. */
    private static void awaitCompaction(Side side) throws Exception {
        await("compaction has removed the first tombstone of every partition", () -> {
            Thread.sleep(1_000);
            return side.read(List.of(LinkLoad.COMPACTED), "read_uncommitted").values().stream().allMatch(records ->
                    !records.isEmpty() && records.stream().noneMatch(record -> Checks.text(record.key()).equals(LinkLoad.FIRST_TOMBSTONE)));
        });
    }

    static void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + PATIENCE_SECONDS * 1_000_000_000L;
        while (!condition.call()) {
            LinkLoad.rethrow();
            Checks.expect(System.nanoTime() < deadline, "not within " + PATIENCE_SECONDS + " s: " + what);
            Thread.sleep(20);
        }
    }

    /** The admin client gives up on some errors that pass, such as a topic that a broker does not know yet. */
    private static <T> T retry(Callable<T> call) throws Exception {
        for (long deadline = System.nanoTime() + PATIENCE_SECONDS * 1_000_000_000L; ; Thread.sleep(200)) {
            try {
                return call.call();
            } catch (KafkaException | java.util.concurrent.TimeoutException error) {
                if (System.nanoTime() > deadline) throw error;
            }
        }
    }
}
