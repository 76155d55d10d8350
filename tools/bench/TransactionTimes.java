import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Commits one transaction after the other with Kafka's own producer, and prints one line of JSON as `weir perf` does.
 * Arguments: bootstrap, topic, records in a transaction, bytes of a record, seconds of warm-up, seconds measured.
 */
public class TransactionTimes {
    public static void main(String[] words) {
        String topic = words[1];
        int records = Integer.parseInt(words[2]);
        byte[] value = new byte[Integer.parseInt(words[3])];
        long warmUp = Long.parseLong(words[4]) * 1_000_000_000;
        long measured = Long.parseLong(words[5]) * 1_000_000_000;
        // Records linger until the flush, so that a transaction is one batch.
        Map<String, Object> settings = Map.of("bootstrap.servers", words[0], "transactional.id", topic, "linger.ms", 1000);
        List<Long> wholes = new ArrayList<>();
        List<Long> commits = new ArrayList<>();
        int all = 0;
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.initTransactions();
            long from = System.nanoTime() + warmUp;
            for (long begun; (begun = System.nanoTime()) - from < measured; all++) {
                producer.beginTransaction();
                for (int i = 0; i < records; i++) {
                    producer.send(new ProducerRecord<>(topic, 0, null, value));
                }
                producer.flush();
                long acknowledged = System.nanoTime();
                producer.commitTransaction();
                long committed = System.nanoTime();
                if (begun - from >= 0) {
                    wholes.add(committed - begun);
                    commits.add(committed - acknowledged);
                }
            }
        }
        System.out.println("{\"transactions\":" + all + ",\"transactions_per_second\":" + wholes.size() * 1e9 / measured
                + ",\"latency_ms\":" + percentiles(wholes) + ",\"commit_ms\":" + percentiles(commits) + "}");
    }

    private static String percentiles(List<Long> nanoseconds) {
        Collections.sort(nanoseconds);
        int count = nanoseconds.size();
        return "{\"p50\":" + nanoseconds.get(count / 2) / 1e6 + ",\"p99\":" + nanoseconds.get(count * 99 / 100) / 1e6 + "}";
    }
}
