package io.cartwheel.resp.command.bitmap;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.strings.StringValue;
import io.cartwheel.resp.command.update.Coded;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.ValueUpdate;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * BITOP. The first key gets the result, and is overwritten whatever it holds; if the result is
 * empty, it is deleted. Answers the length of the result, which is that of the longest source.
 *
 * @param sources the places of the keys that are combined, among those of the request
 * @param expiryMillis of the result
 */
public record CombineBitsUpdate(Operator operator, List<Integer> sources, long expiryMillis)
    implements ValueUpdate {
  public static final UpdateCode OPCODE = new UpdateCode(31, CombineBitsUpdate::read);

  /** How bits are combined. */
  public enum Operator implements Coded {
    AND(0),
    OR(1),
    XOR(2),
    /** Of a single source. */
    NOT(3),
    /** Set in the first source and in none of the others. */
    DIFF(4),
    /** Set in any of the others and not in the first. */
    DIFF1(5),
    /** Set in the first and in any of the others. */
    ANDOR(6),
    /** Set in exactly one source. */
    ONE(7);

    private final int code;

    Operator(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }

    /** Whether it sets the first source against the others, so that there must be some. */
    boolean needsTwoSources() {
      return this == DIFF || this == DIFF1 || this == ANDOR;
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
    byte[] first = Arrays.copyOf(values.get(0), length);
    List<byte[]> others = values.subList(1, values.size());
    return switch (operator) {
      case AND -> and(first, others);
      case OR -> or(first, others);
      case XOR -> xor(first, others);
      case NOT -> not(first);
      case DIFF -> and(first, List.of(not(or(new byte[length], others))));
      case DIFF1 -> and(not(first), List.of(or(new byte[length], others)));
      case ANDOR -> and(first, List.of(or(new byte[length], others)));
      case ONE -> one(first, others);
    };
  }

  // Each of these changes and returns its first argument. A shorter value goes on with zeros.

  private static byte[] and(byte[] result, List<byte[]> values) {
    for (byte[] value : values) {
      for (int i = 0; i < value.length; i++) {
        result[i] &= value[i];
      }
      Arrays.fill(result, value.length, result.length, (byte) 0);
    }
    return result;
  }

  private static byte[] or(byte[] result, List<byte[]> values) {
    for (byte[] value : values) {
      for (int i = 0; i < value.length; i++) {
        result[i] |= value[i];
      }
    }
    return result;
  }

  private static byte[] xor(byte[] result, List<byte[]> values) {
    for (byte[] value : values) {
      for (int i = 0; i < value.length; i++) {
        result[i] ^= value[i];
      }
    }
    return result;
  }

  private static byte[] not(byte[] result) {
    for (int i = 0; i < result.length; i++) {
      result[i] = (byte) ~result[i];
    }
    return result;
  }

  private static byte[] one(byte[] result, List<byte[]> values) {
    byte[] repeated = new byte[result.length];
    for (byte[] value : values) {
      for (int i = 0; i < value.length; i++) {
        repeated[i] |= (byte) (result[i] & value[i]);
        result[i] |= value[i];
      }
    }
    return and(result, List.of(not(repeated)));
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
