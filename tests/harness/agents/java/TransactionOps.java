import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Transactional producers that live from one command to the next, and their readers (see harness/transactions.py). */
final class TransactionOps {
  private static final Duration POLL = Duration.ofMillis(500);
  private static final Map<String, KafkaProducer<String, String>> PRODUCERS = new HashMap<>();

  private TransactionOps() {}

  static JsonNode run(JsonNode command) throws ExecutionException, InterruptedException {
    String name = command.get("producer").asText();
    switch (command.get("step").asText()) {
      case "open" -> open(name, command);
      case "send" -> send(PRODUCERS.get(name), command);
      case "copy" -> copy(PRODUCERS.get(name), command);
      case "end" -> end(PRODUCERS.get(name), command);
      case "close" -> PRODUCERS.remove(name).close(Duration.ZERO);
      default -> throw new IllegalArgumentException("no step " + command.get("step"));
    }
    return Agent.JSON.createObjectNode();
  }

  private static void open(String name, JsonNode command) {
    Properties properties = RecordOps.properties(command);
    properties.put("transactional.id", command.get("id").asText());
    properties.put("transaction.timeout.ms", command.get("timeout_ms").asText());
    PRODUCERS.put(name, new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer()));
    PRODUCERS.get(name).initTransactions();
  }

  private static void send(KafkaProducer<String, String> producer, JsonNode command)
      throws ExecutionException, InterruptedException {
    producer.beginTransaction();
    for (int partition = 0; partition < command.get("partitions").asInt(); ++partition) {
      producer.send(new ProducerRecord<>(command.get("topic").asText(), partition, null, command.get("value").asText())).get();
    }
  }

  private static void end(KafkaProducer<String, String> producer, JsonNode command) {
    if (command.get("commit").asBoolean()) {
      producer.commitTransaction();
    } else {
      producer.abortTransaction();
    }
  }

  private static void copy(KafkaProducer<String, String> producer, JsonNode command)
      throws ExecutionException, InterruptedException {
    try (var consumer = consumer(command)) {
      consumer.subscribe(List.of(command.get("source").asText()));
      ConsumerRecord<String, String> record = next(consumer);
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(command.get("topic").asText(), 0, null, record.value())).get();
      producer.sendOffsetsToTransaction(Map.of(new TopicPartition(record.topic(), record.partition()),
          new OffsetAndMetadata(record.offset() + 1)), consumer.groupMetadata());
      end(producer, command);
    }
  }

  static JsonNode readCommitted(JsonNode command) {
    List<String> values = new ArrayList<>();
    try (var consumer = consumer(command)) {
      consumer.assign(List.of(new TopicPartition(command.get("topic").asText(), command.get("partition").asInt())));
      while (!values.contains(command.get("value").asText())) {
        values.add(next(consumer).value());
      }
    }
    ObjectNode answer = Agent.JSON.createObjectNode();
    values.forEach(answer.putArray("values")::add);
    return answer;
  }

  private static KafkaConsumer<String, String> consumer(JsonNode command) {
    Properties properties = RecordOps.properties(command);
    properties.putAll(Map.of("group.id", command.get("group").asText(), "isolation.level", "read_committed",
        "enable.auto.commit", "false", "auto.offset.reset", "earliest", "max.poll.records", "1", "fetch.max.wait.ms", "100"));
    return new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer());
  }

  private static ConsumerRecord<String, String> next(KafkaConsumer<String, String> consumer) {
    while (true) {
      for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
        return record;
      }
    }
  }
}
