package io.cartwheel.cluster.version;

import static io.cartwheel.cluster.version.Rows.dot;
import static io.cartwheel.cluster.version.Rows.row;
import static io.cartwheel.cluster.version.Rows.value;

import io.cartwheel.cluster.transport.loop.SystemClock;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** What happens to the row of a SET of 100 bytes: it is stamped, merged, and written as bytes. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class RowBenchmark {
  private static final String TEXT = "x".repeat(100);

  private final DotAllocator dots = new DotAllocator(new SplittableRandom(1), 1);
  private final HybridClock clock = new HybridClock(new SystemClock());
  private final DotAllocator.NewValue written =
      new DotAllocator.NewValue(
          TEXT.getBytes(java.nio.charset.StandardCharsets.US_ASCII),
          Sibling.STRING,
          Sibling.NO_EXPIRY,
          new RequestId(1, 1),
          false);

  private Row held = row(value(dot(1, 1), TEXT));
  private Row newer = row(value(dot(1, 2), TEXT));
  private Row concurrent = row(value(dot(2, 1), TEXT));
  private StoredRow stored = new StoredRow(held, null);
  private byte[] bytes = RowCodec.encode(stored);

  @Benchmark
  public StoredRow stamp() {
    stored = dots.stamp(stored, stored.row().context(), written, clock);
    return stored;
  }

  @Benchmark
  public Row mergeWhatIsKnown() {
    return newer.merge(held);
  }

  @Benchmark
  public Row mergeNewer() {
    return held.merge(newer);
  }

  @Benchmark
  public Row mergeConcurrent() {
    return held.merge(concurrent);
  }

  @Benchmark
  public byte[] encode() {
    return RowCodec.encode(stored);
  }

  @Benchmark
  public StoredRow decode() {
    return RowCodec.decode(bytes);
  }
}
