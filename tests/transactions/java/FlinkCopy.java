import java.io.FileReader;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.api.common.state.CheckpointListener;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.sink.TransactionNamingStrategy;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * A Flink job, in a cluster within this process, that copies the topic "in" to the topic "out" exactly once. The argument
 * is a file with Flink's settings and with those of the job, which begin with "copy.".
 */
public final class FlinkCopy {
  private FlinkCopy() {}

  /**
   * Stops the job for good between the two phases of a commit, so that a test can kill it there.
   *
   * <p>Source, brake and sink share one thread. The sink pre-commits when that thread takes a checkpoint, and commits when
   * the same thread hears that the checkpoint is complete. Other threads complete it. So a thread that never returns from
   * a record in between leaves a complete checkpoint whose transaction is open.
   */
  private static final class Brake implements MapFunction<String, String>, CheckpointedFunction, CheckpointListener {
    private static final long serialVersionUID = 1;
    private static final long MS_PER_RECORD = 5;
    private static final long NONE = -1;
    /** These go into the next transaction, which the restored job must abort. */
    private static final int RECORDS_AFTER_CHECKPOINT = 3;
    private final long recordsMin;
    private long passed;
    private long passedAtCheckpoint;
    private long committed;
    private long checkpoint = NONE;

    /** It stops once at least `recordsMin` records are committed; never, if that is 0. */
    Brake(long recordsMin) {
      this.recordsMin = recordsMin;
    }

    @Override
    public String map(String value) throws InterruptedException {
      boolean due = committed >= recordsMin && checkpoint != NONE && passedAtCheckpoint > committed;
      if (recordsMin > 0 && !due) {
        Thread.sleep(MS_PER_RECORD);
      } else if (recordsMin > 0 && passed == passedAtCheckpoint + RECORDS_AFTER_CHECKPOINT) {
        System.out.println("stopped " + checkpoint + " " + committed + " " + passedAtCheckpoint + " " + passed);
        Thread.sleep(Long.MAX_VALUE);
      }
      ++passed;
      return value;
    }

    @Override
    public void snapshotState(FunctionSnapshotContext context) {
      checkpoint = context.getCheckpointId();
      passedAtCheckpoint = passed;
    }

    @Override
    public void notifyCheckpointComplete(long id) {
      if (id == checkpoint) {
        committed = passedAtCheckpoint;
        checkpoint = NONE;
      }
    }

    @Override
    public void initializeState(FunctionInitializationContext context) {}
  }

  public static void main(String[] args) throws Exception {
    Properties file = new Properties();
    try (var reader = new FileReader(args[0])) {
      file.load(reader);
    }
    Map<String, String> settings = new HashMap<>();
    file.stringPropertyNames().forEach(name -> settings.put(name, file.getProperty(name)));
    KafkaSource<String> source = KafkaSource.<String>builder()
        .setBootstrapServers(settings.get("copy.bootstrap"))
        .setTopics("in")
        .setValueOnlyDeserializer(new SimpleStringSchema())
        .setGroupId("flink")
        .build();
    KafkaSink<String> sink = KafkaSink.<String>builder()
        .setBootstrapServers(settings.get("copy.bootstrap"))
        .setRecordSerializer(KafkaRecordSerializationSchema.<String>builder().setTopic("out")
            .setKeySerializationSchema(new SimpleStringSchema()).setValueSerializationSchema(new SimpleStringSchema()).build())
        .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
        .setTransactionalIdPrefix("flink")
        .setTransactionNamingStrategy(TransactionNamingStrategy.valueOf(settings.get("copy.naming")))
        // Flink asks for an hour, which is above the limit of a broker.
        .setProperty("transaction.timeout.ms", "900000")
        .build();
    var job = StreamExecutionEnvironment.createLocalEnvironment(1, Configuration.fromMap(settings));
    job.fromSource(source, WatermarkStrategy.noWatermarks(), "in").uid("in")
        .map(new Brake(Long.parseLong(settings.get("copy.stop-after")))).uid("brake")
        .sinkTo(sink).uid("out");
    job.execute();
  }
}
