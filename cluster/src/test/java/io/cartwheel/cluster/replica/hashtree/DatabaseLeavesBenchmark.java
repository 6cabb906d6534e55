package io.cartwheel.cluster.replica.hashtree;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.version.StoredRow;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** What a write costs the bitmaps of its partition. */
@NullMarked
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class DatabaseLeavesBenchmark {
  private static final int PARTITIONS = 256;

  @Param({"0", "2", "16"})
  public int scannedDatabases;

  private final DatabaseLeaves leaves = new DatabaseLeaves(new Share(0, 1), PARTITIONS);
  private final StoredRow row = StoredRow.ABSENT.merge(HashTreeBenchmark.row(1));
  private final Key[] keys = new Key[4_096];
  private int next;

  @Setup
  public void scan() {
    for (int i = 0; i < keys.length; i++) {
      keys[i] = new Key(0, ("key" + i).getBytes(StandardCharsets.UTF_8));
    }
    for (int i = 0; i < scannedDatabases * PARTITIONS; i++) {
      leaves.visit(i / PARTITIONS, i % PARTITIONS);
    }
  }

  @Benchmark
  public void createKey() {
    leaves.onStaged(nextKey(), StoredRow.ABSENT, row);
  }

  @Benchmark
  public void overwriteKey() {
    leaves.onStaged(nextKey(), row, row);
  }

  private Key nextKey() {
    return keys[next++ & (keys.length - 1)];
  }
}
