package io.cartwheel.resp.protocol;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Redis's protocol, for pipelines of 16 and values of 100 bytes. The time is that of one command.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class RespCodecBenchmark {
  private static final int PIPELINE = 16;
  private static final String VALUE = "x".repeat(100);

  private final RespDecoder decoder =
      new RespDecoder(
          RespLimits.of(1 << 20, () -> 1 << 20, 1 << 20), () -> false, new ReadBuffers());
  private final ReplySink sink = new ReplySink();
  private byte[] sets =
      ("*3\r\n$3\r\nSET\r\n$16\r\nkey:000000000001\r\n$100\r\n" + VALUE + "\r\n")
          .repeat(PIPELINE)
          .getBytes(StandardCharsets.US_ASCII);
  private Reply reply = new Reply.Bulk(VALUE.getBytes(StandardCharsets.US_ASCII));

  @Benchmark
  @OperationsPerInvocation(PIPELINE)
  public int decodeSet() {
    decoder.feed(sets, 0, sets.length);
    int words = 0;
    while (decoder.next() == RespDecoder.Status.COMMAND) {
      words += decoder.command().length;
    }
    return words;
  }

  @Benchmark
  @OperationsPerInvocation(PIPELINE)
  public ReplySink encodeValue() {
    sink.clear(1 << 20);
    for (int i = 0; i < PIPELINE; i++) {
      RespEncoder.write(reply, 2, sink);
    }
    return sink;
  }
}
