package io.cartwheel.cluster.replica.hashtree;

import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.TreeHash;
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

/** What a write costs the hash tree of its partition. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class HashTreeBenchmark {
  private static final int PARTITIONS = 256;
  private static final long STEP = 0x9e3779b97f4a7c15L;

  private final HashTree tree = new HashTree();
  private Row before = row(1);
  private Row after = row(2);
  private long position;

  static Row row(long counter) {
    return Row.EMPTY.with(
        new Sibling(
            new Dot(1, counter),
            1,
            Sibling.NO_EXPIRY,
            Sibling.STRING,
            Sibling.Form.VALUE,
            new byte[100],
            new RequestId(1, counter),
            false));
  }

  @Benchmark
  public long replaceRow() {
    position += STEP;
    long change = TreeHash.of(position, before) ^ TreeHash.of(position, after);
    tree.toggle(HashTree.leafOf(position, PARTITIONS), change);
    return tree.root();
  }
}
