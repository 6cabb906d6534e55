package io.cartwheel.resp.command.strings;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The arithmetic of INCREX: an amount, and the bounds that the sum must keep. */
public sealed interface BoundedIncrement {
  /**
   * @param value to store; null if the increment was rejected
   * @param reply the number afterwards, and the amount by which it has changed
   */
  record Result(byte @Nullable [] value, Reply reply) {}

  /**
   * @param value null for a missing key, which counts as 0
   * @param saturates whether a sum beyond a bound becomes that bound, instead of being rejected
   * @throws ReplyException if the value is no such number, or the change cannot be expressed
   */
  Result applyTo(byte @Nullable [] value, boolean saturates) throws ReplyException;

  /** What {@link #write} writes at most. */
  int sizeBytes();

  void write(ByteWriter out);

  static BoundedIncrement read(ByteReader in) {
    return in.readBoolean()
        ? new OfFloats(in.readBytes(), in.readBytes(), in.readBytes(), in.readBoolean())
        : new OfIntegers(in.readLong(), in.readLong(), in.readLong());
  }

  private static ReplyException error(String text) {
    return new ReplyException(Reply.err(text));
  }

  /** BYINT. */
  record OfIntegers(long amount, long lower, long upper) implements BoundedIncrement {
    @Override
    public Result applyTo(byte @Nullable [] value, boolean saturates) throws ReplyException {
      long before = value == null ? 0 : Arguments.integer(value);
      long sum = before + amount;
      boolean overflows = ((before ^ sum) & (amount ^ sum)) < 0;
      if (overflows || sum < lower || sum > upper) {
        if (!saturates) {
          return new Result(null, pair(before, 0));
        }
        sum = (overflows ? amount > 0 : sum > upper) ? upper : lower;
      }
      long applied = sum - before;
      if (((sum ^ before) & (sum ^ applied)) < 0) {
        throw error("applied increment would overflow");
      }
      return new Result(Long.toString(sum).getBytes(US_ASCII), pair(sum, applied));
    }

    private static Reply pair(long value, long applied) {
      return new Reply.Array(List.of(Reply.integer(value), Reply.integer(applied)));
    }

    @Override
    public int sizeBytes() {
      return 1 + 3 * Long.BYTES;
    }

    @Override
    public void write(ByteWriter out) {
      out.writeBoolean(false).writeLong(amount).writeLong(lower).writeLong(upper);
    }
  }

  /**
   * BYFLOAT. The numbers are as the client wrote them, and a bound that it left out is empty.
   *
   * @param isResp3 whether the client gets doubles; strings keep all digits
   */
  record OfFloats(byte[] amount, byte[] lower, byte[] upper, boolean isResp3)
      implements BoundedIncrement {
    @Override
    public Result applyTo(byte @Nullable [] value, boolean saturates) throws ReplyException {
      ExtendedFloat before = value == null ? ExtendedFloat.ZERO : number(value);
      if (!before.isFinite()) {
        throw error("value cannot be Infinity");
      }
      ExtendedFloat sum = before.plus(number(amount));
      ExtendedFloat least = lower.length == 0 ? ExtendedFloat.MAX.negated() : number(lower);
      ExtendedFloat most = upper.length == 0 ? ExtendedFloat.MAX : number(upper);
      if (!sum.isFinite() || least.isAbove(sum) || sum.isAbove(most)) {
        if (!saturates) {
          return new Result(null, pair(before.toBytes(), ExtendedFloat.ZERO));
        }
        sum = (sum.isFinite() ? sum.isAbove(most) : sum.isAbove(ExtendedFloat.ZERO)) ? most : least;
      }
      ExtendedFloat applied = sum.plus(before.negated());
      if (!applied.isFinite()) {
        throw error("applied increment would be Infinity");
      }
      byte[] after = sum.toBytes();
      return new Result(after, pair(after, applied));
    }

    private static ExtendedFloat number(byte[] text) throws ReplyException {
      ExtendedFloat number = ExtendedFloat.parse(text);
      if (number == null) {
        throw error("value is not a valid float");
      }
      return number;
    }

    private Reply pair(byte[] value, ExtendedFloat applied) {
      return new Reply.Array(List.of(shown(value), shown(applied.toBytes())));
    }

    private Reply shown(byte[] digits) {
      return isResp3
          ? new Reply.Double(Double.parseDouble(new String(digits, US_ASCII)))
          : new Reply.Bulk(digits);
    }

    @Override
    public int sizeBytes() {
      return 2 + 3 * Integer.BYTES + amount.length + lower.length + upper.length;
    }

    @Override
    public void write(ByteWriter out) {
      out.writeBoolean(true).writeBytes(amount).writeBytes(lower).writeBytes(upper);
      out.writeBoolean(isResp3);
    }
  }
}
