import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Share groups (KIP-932): records are acquired, accepted, released and rejected one by one. */
final class ShareGroups {
    private static final int PARTITIONS = 3;

    static final Map<String, Checks.Check> CHECKS = Map.of(
            "share-group", ShareGroups::shared,
            "share-acknowledge", ShareGroups::acknowledge,
            "share-lock-timeout", ShareGroups::lockTimeout,
            "share-retry-delay", ShareGroups::retryDelay,
            "share-read-committed", ShareGroups::readCommitted);

    private ShareGroups() {}

    /** Creates a group that begins at the first record. `settings`: further settings of the group, names and values. */
    private static String group(String... settings) throws Exception {
        String group = Checks.unique("share");
        Map<String, String> all = new HashMap<>(Map.of("share.auto.offset.reset", "earliest"));
        for (int i = 0; i < settings.length; i += 2) all.put(settings[i], settings[i + 1]);
        List<AlterConfigOp> changes = all.entrySet().stream()
                .map(e -> new AlterConfigOp(new ConfigEntry(e.getKey(), e.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        try (Admin admin = Checks.admin()) {
            Checks.get(admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes)).all());
        }
        return group;
    }

    private static KafkaShareConsumer<byte[], byte[]> consumer(String group, String topic, String... settings) {
        Map<String, Object> all = new HashMap<>(Map.of("bootstrap.servers", Checks.BOOTSTRAP, "group.id", group));
        for (int i = 0; i < settings.length; i += 2) all.put(settings[i], settings[i + 1]);
        KafkaShareConsumer<byte[], byte[]> consumer = new KafkaShareConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    private static String identity(ConsumerRecord<byte[], byte[]> record) {
        return record.partition() + "@" + record.offset();
    }

    /** More members than partitions share the work; one of them leaves in the middle of it. No record is processed twice. */
    private static void shared() throws Exception {
        int count = Integer.parseInt(System.getenv().getOrDefault("COMPAT_RECORDS", "3000"));
        boolean mayFail = System.getenv("COMPAT_REPLICATION") != null;
        String topic = Checks.createTopic(Checks.unique("share"), PARTITIONS);
        String group = group();
        Map<String, Integer> accepted = new ConcurrentHashMap<>();
        // Their leader failed: they come again, unless it had stored that they are accepted.
        Set<String> unsure = ConcurrentHashMap.newKeySet();
        Set<String> workers = ConcurrentHashMap.newKeySet();
        AtomicReference<Exception> problem = new AtomicReference<>();
        List<Thread> members = new java.util.ArrayList<>();
        for (int member = 0; member < 4; member++) {
            String name = "member " + member;
            boolean leaves = member == 0;
            Thread thread = new Thread(() -> {
                try (KafkaShareConsumer<byte[], byte[]> consumer = consumer(group, topic, "max.poll.records", "50")) {
                    while (different(accepted.keySet(), unsure) < count && !(leaves && accepted.size() > count / 2)) {
                        Map<Integer, List<String>> polled = new HashMap<>();
                        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(200))) {
                            polled.computeIfAbsent(record.partition(), p -> new java.util.ArrayList<>()).add(identity(record));
                            workers.add(name);
                        }
                        consumer.commitSync().forEach((partition, error) -> {
                            // The client has no error code for a lost connection, and reports it as an unknown error of the server.
                            boolean isLost = mayFail && error.orElse(null) instanceof UnknownServerException;
                            if (error.isPresent() && !(error.get() instanceof RetriableException) && !isLost) problem.set(error.get());
                            if (error.isPresent()) return;
                            List<String> records = polled.remove(partition.partition());
                            if (records != null) records.forEach(each -> accepted.merge(each, 1, Integer::sum));
                        });
                        polled.values().forEach(unsure::addAll);
                    }
                } catch (RuntimeException failure) {
                    problem.set(failure);
                }
            });
            members.add(thread);
            thread.start();
        }
        for (int p = 0; p < PARTITIONS; p++) Checks.deliverNumbers(topic, p, count / PARTITIONS);
        for (Thread member : members) {
            member.join(100_000);
            Checks.expect(!member.isAlive(), "all records were accepted, not only " + accepted.size() + " of " + count);
        }
        if (problem.get() != null) throw problem.get();
        Map<String, Integer> twice = new TreeMap<>(accepted);
        twice.values().removeIf(times -> times == 1);
        Checks.equal(twice, Map.of(), "records that were accepted more than once");
        Checks.expect(workers.size() > 1, "several members worked: " + workers);
        Checks.expect(mayFail || unsure.isEmpty(), "records whose leader changed: " + unsure);
    }

    private static int different(Set<String> some, Set<String> others) {
        Set<String> all = new HashSet<>(some);
        all.addAll(others);
        return all.size();
    }

    /** Accepts, releases and rejects: released records come again with a higher delivery count, rejected ones do not. */
    private static void acknowledge() throws Exception {
        String topic = Checks.createTopic(Checks.unique("share-ack"), 1);
        Checks.deliverNumbers(topic, 0, 30);
        Map<Long, Integer> deliveries = new TreeMap<>();
        Set<Long> open = new HashSet<>();
        for (long offset = 0; offset < 30; offset++) open.add(offset);
        try (KafkaShareConsumer<byte[], byte[]> consumer = consumer(group("share.delivery.count.limit", "3"), topic, "share.acknowledgement.mode", "explicit")) {
            long deadline = System.nanoTime() + 40_000_000_000L;
            while (!open.isEmpty()) {
                Checks.expect(System.nanoTime() < deadline, "records left: " + open + " after " + deliveries);
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(200))) {
                    int count = deliveries.merge(record.offset(), 1, Integer::sum);
                    Checks.equal((int) record.deliveryCount().orElse((short) -1), count, "delivery count of " + record.offset());
                    AcknowledgeType type = record.offset() % 3 == 0 ? AcknowledgeType.ACCEPT
                            : record.offset() % 3 == 1 ? AcknowledgeType.REJECT : AcknowledgeType.RELEASE;
                    consumer.acknowledge(record, type);
                    if (type != AcknowledgeType.RELEASE || count == 3) open.remove(record.offset());
                }
                consumer.commitSync();
            }
            Checks.expect(consumer.poll(Duration.ofSeconds(1)).isEmpty(), "nothing comes after the last delivery");
        }
        for (long offset = 0; offset < 30; offset++) {
            Checks.equal(deliveries.get(offset), offset % 3 == 2 ? 3 : 1, "deliveries of " + offset);
        }
    }

    /** A member that takes records and falls silent loses them to another one when the lock expires. */
    private static void lockTimeout() throws Exception {
        String topic = Checks.createTopic(Checks.unique("share-lock"), 1);
        Checks.deliverNumbers(topic, 0, 20);
        // The shortest that Apache Kafka allows.
        String group = group("share.record.lock.duration.ms", "15000");
        try (KafkaShareConsumer<byte[], byte[]> silent = consumer(group, topic, "share.acknowledgement.mode", "explicit");
                KafkaShareConsumer<byte[], byte[]> other = consumer(group, topic)) {
            Set<Long> taken = new HashSet<>();
            // Only one poll: a second one that begins while the records arrive makes the client fetch on in the
            // background, so that this member could acquire them again.
            silent.poll(Duration.ofSeconds(30)).forEach(record -> taken.add(record.offset()));
            Checks.expect(!taken.isEmpty(), "the first member has records");
            Set<Long> got = new HashSet<>();
            long deadline = System.nanoTime() + 40_000_000_000L;
            while (got.size() < 20) {
                Checks.expect(System.nanoTime() < deadline, "the other member has only " + got);
                for (ConsumerRecord<byte[], byte[]> record : other.poll(Duration.ofMillis(200))) {
                    got.add(record.offset());
                    int expected = taken.contains(record.offset()) ? 2 : 1;
                    Checks.equal((int) record.deliveryCount().orElse((short) -1), expected, "delivery count of " + record.offset());
                }
                other.commitSync();
            }
        }
    }

    /** The first record fails twice. More records than the group may lock are accepted before its last delivery. */
    private static void retryDelay() throws Exception {
        int count = 300;
        String topic = Checks.createTopic(Checks.unique("share-delay"), 1);
        Checks.deliverNumbers(topic, 0, count);
        String group = group("share.retry.backoff.ms", "1500", "share.partition.max.record.locks", "100");
        Set<Long> accepted = new HashSet<>();
        long releasedNanos = 0;
        try (KafkaShareConsumer<byte[], byte[]> consumer = consumer(group, topic,
                "share.acknowledgement.mode", "explicit", "share.acquire.mode", "record_limit", "max.poll.records", "50")) {
            long deadline = System.nanoTime() + 40_000_000_000L;
            while (!accepted.contains(0L)) {
                Checks.expect(System.nanoTime() < deadline, "the first record came three times");
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(200))) {
                    int delivery = record.deliveryCount().orElseThrow();
                    if (record.offset() == 0 && delivery > 1) {
                        long waitedMs = (System.nanoTime() - releasedNanos) / 1_000_000;
                        Checks.expect(waitedMs >= 1500L << (delivery - 2), "delivery " + delivery + " came after " + waitedMs + " ms");
                    }
                    boolean fails = record.offset() == 0 && delivery < 3;
                    consumer.acknowledge(record, fails ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                    if (fails) releasedNanos = System.nanoTime();
                    else accepted.add(record.offset());
                }
                consumer.commitSync();
            }
        }
        Checks.equal(accepted.size(), count, "records that were accepted by then");
    }

    /** A group with read_committed gets no record of an aborted transaction. */
    private static void readCommitted() throws Exception {
        String topic = Checks.createTopic(Checks.unique("share-committed"), 1);
        try (var producer = Checks.producer("transactional.id", Checks.unique("tx"))) {
            producer.initTransactions();
            for (String outcome : List.of("commit 1", "abort", "commit 2")) {
                producer.beginTransaction();
                Checks.get(producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>(topic, Checks.bytes(outcome))));
                if (outcome.equals("abort")) producer.abortTransaction();
                else producer.commitTransaction();
            }
        }
        List<String> got = new java.util.ArrayList<>();
        try (KafkaShareConsumer<byte[], byte[]> consumer = consumer(group("share.isolation.level", "read_committed"), topic)) {
            Checks.until(30, "two records", () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> got.add(Checks.text(record.value())));
                return got.size() >= 2;
            });
            consumer.poll(Duration.ofMillis(500)).forEach(record -> got.add(Checks.text(record.value())));
        }
        Checks.equal(got, Arrays.asList("commit 1", "commit 2"), "committed records");
    }
}
