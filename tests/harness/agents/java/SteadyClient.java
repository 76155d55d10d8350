import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A steady application (see harness/steady.py). Arguments: bootstrap, topic. */
public final class SteadyClient implements ConsumerRebalanceListener {
  private SteadyClient() {}

  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
    if (!partitions.isEmpty()) {
      System.out.println("assigned");
    }
  }

  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
    System.out.println("revoked");
  }

  private static void awaitEndOfInput() {
    try {
      System.in.readAllBytes();
    } catch (IOException e) {
      System.out.println("error input: " + e);
    }
  }

  public static void main(String[] args) {
    String topic = args[1];
    Thread input = new Thread(SteadyClient::awaitEndOfInput);
    input.start();
    var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", args[0]), new StringSerializer(), new StringSerializer());
    var consumer = new KafkaConsumer<>(
        Map.<String, Object>of("bootstrap.servers", args[0], "group.id", topic, "group.protocol", "consumer",
            "auto.offset.reset", "earliest", "enable.auto.commit", "false"),
        new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic), new SteadyClient());
    Set<String> read = new HashSet<>();
    for (int sent = 0; input.isAlive() || read.size() < sent; ) {
      try {
        if (input.isAlive()) {
          String value = Integer.toString(sent++);
          producer.send(new ProducerRecord<>(topic, value, value),
              (stored, error) -> System.out.println(error == null ? "acked " + value : "error produce: " + error));
        }
        var records = consumer.poll(Duration.ofMillis(10));
        for (var record : records) {
          read.add(record.value());
          System.out.println("read " + record.value());
        }
        if (!records.isEmpty()) {
          consumer.commitSync();
        }
      } catch (KafkaException e) {
        System.out.println("error " + e);
      }
    }
    producer.close();
    System.exit(0);
  }
}
