package io.cartwheel.resp.command.type;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.version.KeyType;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.bitmap.BitmapCommands;
import io.cartwheel.resp.command.hyperloglog.HyperLogLogCommands;
import io.cartwheel.resp.command.strings.StringCommands;
import io.cartwheel.resp.command.strings.StringViews;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.ValueKind;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Strings, which include counters, bitmaps and HyperLogLogs. */
final class StringType extends ValueType {
  /** Redis keeps strings up to this length in one piece with their header. */
  private static final int MAX_EMBEDDED_BYTES = 44;

  private static final byte[] HYPERLOGLOG = "HYLL".getBytes(US_ASCII);

  /** Where Redis caches the result of PFCOUNT, which Cartwheel does not. */
  private static final int CACHE_FROM = 8;

  private static final int CACHE_TO = 16;

  StringType() {
    super(KeyType.STRING, ValueKind.STRING, "string", "GET");
  }

  @Override
  public List<CommandSpec> commands() {
    return Stream.of(StringCommands.specs(), BitmapCommands.specs(), HyperLogLogCommands.specs())
        .flatMap(List::stream)
        .toList();
  }

  @Override
  public List<Opcode> opcodes() {
    return Stream.of(
            StringCommands.opcodes(), BitmapCommands.opcodes(), HyperLogLogCommands.opcodes())
        .flatMap(List::stream)
        .toList();
  }

  /** Of several values the latest is described: tools that survey all keys expect no error. */
  @Override
  public String encoding(Draft key, EncodingLimits limits) {
    Sibling latest =
        key.reading().live().stream().max(Comparator.comparingLong(Sibling::time)).orElseThrow();
    if (latest.valueBytes() > MAX_EMBEDDED_BYTES) {
      return "raw";
    }
    return RedisNumbers.parseLong(latest.value()).isPresent() ? "int" : "embstr";
  }

  /** Refuses a key with siblings. */
  @Override
  public Reply dump(Draft key) {
    return StringViews.ofOne(value -> value == null ? Reply.NULL : payloadOf(value))
        .of(key.key(), key.reading());
  }

  @Override
  public byte[] storedForm(byte[] value, int maxBytes) {
    return value;
  }

  @Override
  public boolean isStoredForm(byte[] value) {
    return true;
  }

  @Override
  public byte[] digestedForm(byte[] value) {
    int magic = HYPERLOGLOG.length;
    if (value.length < CACHE_TO || !Arrays.equals(value, 0, magic, HYPERLOGLOG, 0, magic)) {
      return value;
    }
    byte[] copy = value.clone();
    Arrays.fill(copy, CACHE_FROM, CACHE_TO, (byte) 0);
    return copy;
  }
}
