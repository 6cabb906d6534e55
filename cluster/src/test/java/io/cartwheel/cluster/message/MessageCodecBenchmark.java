package io.cartwheel.cluster.message;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** The message that brings a SET of 100 bytes to a replica. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class MessageCodecBenchmark {
  private final ByteWriter out = new ByteWriter(1024);
  private Message merge =
      new MergeMessages.Merge(
          1,
          7,
          1,
          new Key("key:000000000001".getBytes(StandardCharsets.US_ASCII)),
          Row.EMPTY.with(
              new Sibling(
                  new Dot(1, 1),
                  1,
                  Sibling.NO_EXPIRY,
                  Sibling.STRING,
                  Sibling.Form.VALUE,
                  new byte[100],
                  new RequestId(1, 1),
                  false)),
          1,
          false,
          null,
          false);
  private byte[] bytes;

  @Setup
  public void encode() {
    bytes = write().toByteArray();
  }

  @Benchmark
  public ByteWriter write() {
    out.clear();
    MessageCodec.write(out, merge, EncodedMessages.NEWEST);
    return out;
  }

  @Benchmark
  public Message read() {
    return MessageCodec.read(new ByteReader(bytes));
  }
}
