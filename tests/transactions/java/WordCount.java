import java.io.FileReader;
import java.io.IOException;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Produced;

/**
 * Counts the words of the topic "lines" into the topic "counts", and prints each count that it makes, committed or not.
 * The argument is a file of settings.
 */
public final class WordCount {
  /** A test needs time to kill it in the middle of little input. */
  private static final long NANOSECONDS_PER_COUNT = 400_000;

  private WordCount() {}

  public static void main(String[] args) throws IOException {
    Properties settings = new Properties();
    try (var file = new FileReader(args[0])) {
      settings.load(file);
    }
    StreamsBuilder builder = new StreamsBuilder();
    builder.stream("lines", Consumed.with(Serdes.String(), Serdes.String()))
        .flatMapValues(line -> List.of(line.split(" ")))
        .groupBy((key, word) -> word, Grouped.with(Serdes.String(), Serdes.String()))
        .count()
        .toStream()
        .peek((word, count) -> System.out.println(word + " " + count))
        .peek((word, count) -> LockSupport.parkNanos(NANOSECONDS_PER_COUNT))
        .mapValues(count -> count.toString())
        .to("counts", Produced.with(Serdes.String(), Serdes.String()));
    KafkaStreams streams = new KafkaStreams(builder.build(), settings);
    streams.setUncaughtExceptionHandler(error -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
      return null;
    });
    streams.start();
  }
}
