import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Logs in with each line of standard input (see compat/protocol/logins.ts), writes a record and reads it back. */
public class Logins {
    private static final String TOPIC = "logins";
    private static final int SECONDS = 15;

    public static void main(String[] arguments) throws Exception {
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String[] fields = line.split("\t", -1);
            String outcome;
            try {
                String value = exchange(fields[0], settings(fields));
                outcome = value.equals(fields[0]) ? "ok" : "read " + value;
            } catch (Exception error) {
                Throwable cause = error.getCause() == null ? error : error.getCause();
                outcome = cause.getClass().getSimpleName() + ": " + cause.getMessage();
            }
            System.out.println(fields[0] + "\t" + outcome.replace('\n', ' '));
        }
    }

    private static Properties settings(String[] fields) {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", fields[1]);
        settings.put("security.protocol", fields[2]);
        settings.put("max.block.ms", String.valueOf(SECONDS * 1000));
        if (!fields[3].isEmpty()) {
            String module = fields[3].equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
            settings.put("sasl.mechanism", fields[3]);
            settings.put("sasl.jaas.config", "org.apache.kafka.common.security." + module + " required username=\""
                + fields[4] + "\" password=\"" + fields[5] + "\";");
        }
        settings.put("ssl.truststore.type", "PEM");
        settings.put("ssl.truststore.location", fields[6]);
        if (!fields[7].isEmpty()) {
            settings.put("ssl.keystore.type", "PEM");
            settings.put("ssl.keystore.location", fields[7]);
        }
        return settings;
    }

    private static String exchange(String name, Properties settings) throws Exception {
        long offset;
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            var record = new ProducerRecord<String, String>(TOPIC, 0, null, name);
            offset = producer.send(record).get(SECONDS, TimeUnit.SECONDS).offset();
        }
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            TopicPartition partition = new TopicPartition(TOPIC, 0);
            consumer.assign(List.of(partition));
            consumer.seek(partition, offset);
            return consumer.poll(Duration.ofSeconds(SECONDS)).iterator().next().value();
        }
    }
}
