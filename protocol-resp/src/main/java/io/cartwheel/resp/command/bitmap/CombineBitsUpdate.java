package io.cartwheel.resp.command.bitmap;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.strings.StringValue;
import io.cartwheel.resp.command.update.Coded;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.ValueUpdate;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * BITOP on keys of one slot. The first of them gets the result, and is overwritten whatever it
 * holds; if the result is empty, it is deleted. Answers the length of the result, which is that of
 * the longest source.
 *
 * @param sources the places of the keys that are combined, among those of the request
 * @param expiryMillis of the result
 */
public record CombineBitsUpdate(Operator operator, List<Integer> sources, long expiryMillis)
    implements ValueUpdate {
  public static final Opcode OPCODE = new Opcode(31, CombineBitsUpdate::read);

  /** How bits are combined. */
  public enum Operator implements Coded {
    AND(0),
    OR(1),
    XOR(2),
    /** Of a single source. */
    NOT(3);

    private final int code;

    Operator(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }
  }

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    List<byte[]> values = new ArrayList<>(sources.size());
    for (int source : sources) {
      Reading reading = current.get(source);
      Reply error =
          reading.isConflict()
              ? KeyUpdate.conflict(reading.live().size())
              : StringValue.wrongType(reading.single());
      if (error != null) {
        return decision(current, Change.NONE, error);
      }
      values.add(StringValue.bytes(reading.single()));
    }
    byte[] result = combine(values);
    Reply length = Reply.integer(result.length);
    if (result.length > 0) {
      return decision(current, StringValue.put(result, expiryMillis, nowMillis), length);
    }
    return decision(current, current.get(0).exists() ? Change.DELETE : Change.NONE, length);
  }

  /** Only the first key is changed. */
  private static Decision decision(List<Reading> current, Change first, Reply reply) {
    List<Change> changes = new ArrayList<>(Collections.nCopies(current.size(), Change.NONE));
    changes.set(0, first);
    return new Decision(changes, reply);
  }

  private byte[] combine(List<byte[]> values) {
    int length = values.stream().mapToInt(value -> value.length).max().orElse(0);
    byte[] result = Arrays.copyOf(values.get(0), length);
    if (operator == Operator.NOT) {
      for (int i = 0; i < length; i++) {
        result[i] = (byte) ~result[i];
      }
    }
    for (byte[] value : values.subList(1, values.size())) {
      combine(result, value);
    }
    return result;
  }

  /** A value that is shorter than the result goes on with zeros. */
  private void combine(byte[] result, byte[] value) {
    switch (operator) {
      case AND -> {
        for (int i = 0; i < value.length; i++) {
          result[i] &= value[i];
        }
        Arrays.fill(result, value.length, result.length, (byte) 0);
      }
      case OR -> {
        for (int i = 0; i < value.length; i++) {
          result[i] |= value[i];
        }
      }
      case XOR -> {
        for (int i = 0; i < value.length; i++) {
          result[i] ^= value[i];
        }
      }
      case NOT -> throw new IllegalStateException("NOT has a single source");
    }
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return List.of(KeyEvent.SET);
  }

  @Override
  public byte[] encode() {
    ByteWriter out = OPCODE.begin(13 + 4 * sources.size());
    out.writeByte(operator.code()).writeLong(expiryMillis).writeInt(sources.size());
    sources.forEach(out::writeInt);
    return out.finish();
  }

  private static CombineBitsUpdate read(ByteReader in) {
    Operator operator = Coded.of(Operator.values(), in.readByte());
    long expiryMillis = in.readLong();
    List<Integer> sources = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      sources.add(in.readInt());
    }
    if (sources.isEmpty()) {
      throw new IllegalArgumentException("no sources");
    }
    return new CombineBitsUpdate(operator, List.copyOf(sources), expiryMillis);
  }
}
