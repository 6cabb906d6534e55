package io.cartwheel.resp.command.type;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.version.HyperLogLogs;
import io.cartwheel.cluster.version.KeyType;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.bitmap.BitmapCommands;
import io.cartwheel.resp.command.hyperloglog.HyperLogLogCommands;
import io.cartwheel.resp.command.strings.StringCommands;
import io.cartwheel.resp.command.strings.StringViews;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.resp.transfer.ValueDigest;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Strings, which include counters, bitmaps and HyperLogLogs. */
final class StringType extends ValueType {
  /** Redis keeps strings up to this length in one piece with their header. */
  private static final int MAX_EMBEDDED_BYTES = 44;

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
  public List<UpdateCode> opcodes() {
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

  /**
   * A server's settings decide when a HyperLogLog becomes dense, so its content is its registers.
   */
  @Override
  public void digest(Part part, ValueDigest digest) {
    byte[] value = ((Part.Text) part).bytes();
    byte[] ranks = HyperLogLogs.hasHeader(value) ? HyperLogLogs.ranks(value) : null;
    digest.addValue(ranks == null ? value : ranks, value.length);
    if (ranks != null) {
      byte[] uncached = value.clone();
      Arrays.fill(uncached, CACHE_FROM, CACHE_TO, (byte) 0);
      digest.add(ValueDigest.Aspect.ENCODING, digest.newHash().putBytes(uncached));
    }
  }

  @Override
  public boolean isAnnouncedByRedis() {
    return true;
  }
}
