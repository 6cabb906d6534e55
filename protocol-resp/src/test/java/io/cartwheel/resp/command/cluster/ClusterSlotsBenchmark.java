package io.cartwheel.resp.command.cluster;

import io.cartwheel.resp.fake.FixedRing;
import io.cartwheel.resp.protocol.RespEncoder;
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

/** CLUSTER SLOTS up to its bytes, for five nodes and 256 partitions, each a run of its own. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class ClusterSlotsBenchmark {
  private final FixedRing ring = new FixedRing(5, 256);
  private final RingReplies replies = new RingReplies(false, false);

  @Benchmark
  public byte[] cached() {
    return RespEncoder.encode(replies.slots(ring, false), 2);
  }

  /** The first after a change, which also prepares SHARDS, NODES and INFO, in both versions. */
  @Benchmark
  public byte[] uncached() {
    return RespEncoder.encode(new RingReplies(false, false).slots(ring, false), 2);
  }
}
