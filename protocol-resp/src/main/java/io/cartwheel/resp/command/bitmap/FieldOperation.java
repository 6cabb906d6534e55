package io.cartwheel.resp.command.bitmap;

import io.cartwheel.cluster.version.ByteRange;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.update.Coded;
import io.cartwheel.resp.protocol.Reply;

/**
 * One operation of BITFIELD on an integer that lies somewhere among the bits of a string.
 *
 * @param offset of its highest bit
 * @param bits how many it has: 1 to 64, unsigned to 63
 * @param operand what is set or added; 0 for {@link Action#GET}
 * @param overflow what happens to a result that has no room
 */
public record FieldOperation(
    Action action, long offset, int bits, boolean signed, long operand, Overflow overflow) {

  /** What is done. */
  public enum Action implements Coded {
    /** Answers the integer. */
    GET(0),
    /** Replaces the integer, and answers the old one. */
    SET(1),
    /** Adds to the integer, and answers the sum. */
    INCRBY(2);

    private final int code;

    Action(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }
  }

  /** What becomes of a result that the integer has no room for. */
  public enum Overflow implements Coded {
    /** Its lowest bits are kept. */
    WRAP(0),
    /** It becomes the nearest one that there is room for. */
    SAT(1),
    /** Nothing is changed, and the answer is null. */
    FAIL(2);

    private final int code;

    Overflow(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }
  }

  /** Its size as {@link #write} writes it. */
  static final int ENCODED_BYTES = 20;

  /** The first bit behind the integer. */
  long end() {
    return offset + bits;
  }

  /** The bytes in which the integer lies. */
  ByteRange bytes() {
    return new ByteRange(offset >>> 3, (end() - 1) >>> 3);
  }

  /** The same on a string that begins with the byte which holds its highest bit. */
  FieldOperation fromItsFirstByte() {
    return new FieldOperation(action, offset & 7, bits, signed, operand, overflow);
  }

  /**
   * Carries it out, and answers.
   *
   * @param value changed in place; long enough, but for {@link Action#GET}
   */
  Reply apply(byte[] value) {
    long before = read(value);
    if (action == Action.GET) {
      return Reply.integer(before);
    }
    long exact = action == Action.SET ? operand : before + operand;
    int excess = action == Action.SET ? excessOfSet() : excessOfSum(before, exact);
    if (excess != 0 && overflow == Overflow.FAIL) {
      return Reply.NULL;
    }
    long after = exact;
    if (excess != 0) {
      after = overflow == Overflow.WRAP ? cut(exact) : excess > 0 ? max() : min();
    }
    for (int i = 0; i < bits; i++) {
      Bits.set(value, offset + i, (int) (after >>> (bits - 1 - i)) & 1);
    }
    return Reply.integer(action == Action.SET ? before : after);
  }

  private long read(byte[] value) {
    long read = 0;
    for (int i = 0; i < bits; i++) {
      read = read << 1 | Bits.get(value, offset + i);
    }
    return cut(read);
  }

  /** The lowest bits of a number, as an integer of this kind. */
  private long cut(long number) {
    int unused = 64 - bits;
    return signed ? number << unused >> unused : number << unused >>> unused;
  }

  private long max() {
    return Long.MAX_VALUE >>> (signed ? 64 - bits : 63 - bits);
  }

  private long min() {
    return signed ? ~max() : 0;
  }

  /** 1 or -1 if what is to be set is too large or too small, else 0. */
  private int excessOfSet() {
    // As in Redis, a negative number is a huge one to an unsigned integer.
    return !signed && operand < 0 ? 1 : excess(operand);
  }

  /** The same of a sum, of which {@code exact} is what fits into 64 bits. */
  private int excessOfSum(long before, long exact) {
    boolean wrapped = ((before ^ exact) & (operand ^ exact)) < 0;
    return wrapped ? Long.signum(operand) : excess(exact);
  }

  private int excess(long number) {
    return number > max() ? 1 : number < min() ? -1 : 0;
  }

  void write(ByteWriter out) {
    out.writeByte(action.code())
        .writeLong(offset)
        .writeByte(bits)
        .writeBoolean(signed)
        .writeLong(operand);
    out.writeByte(overflow.code());
  }

  /**
   * @throws IllegalArgumentException if the bytes are not an operation
   */
  static FieldOperation read(ByteReader in) {
    Action action = Coded.of(Action.values(), in.readByte());
    long offset = in.readLong();
    int bits = in.readByte();
    boolean signed = in.readBoolean();
    long operand = in.readLong();
    if (offset < 0 || bits < 1 || bits > (signed ? 64 : 63)) {
      throw new IllegalArgumentException("no integer of " + bits + " bits at " + offset);
    }
    Overflow overflow = Coded.of(Overflow.values(), in.readByte());
    return new FieldOperation(action, offset, bits, signed, operand, overflow);
  }
}
