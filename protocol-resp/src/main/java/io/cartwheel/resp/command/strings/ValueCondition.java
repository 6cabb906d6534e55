package io.cartwheel.resp.command.strings;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.Coded;
import io.cartwheel.resp.protocol.Reply;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * What a key's value must be for a SET or DELEX to be carried out: equal to another value, or not,
 * as a whole or by its digest.
 *
 * @param operand the other value, or its digest
 */
public record ValueCondition(Kind kind, byte[] operand) {
  private static final int DIGEST_DIGITS = 16;
  private static final Reply.Error NO_DIGEST =
      Reply.err("must be exactly " + DIGEST_DIGITS + " hexadecimal characters");

  /** The words for them. */
  public enum Kind implements Coded {
    IFEQ(0),
    IFNE(1),
    IFDEQ(2),
    IFDNE(3);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }

    private boolean wantsEqual() {
      return this == IFEQ || this == IFDEQ;
    }

    private boolean comparesDigests() {
      return this == IFDEQ || this == IFDNE;
    }
  }

  /** XXH3 of 64 bits, as 16 hexadecimal digits. */
  static byte[] digest(byte[] value) {
    return HexFormat.of().toHexDigits(Hashing.xxh3_64().hashBytesToLong(value)).getBytes(US_ASCII);
  }

  /**
   * Whether it is met. A key without a value is unequal to everything.
   *
   * @throws ReplyException if the operand should be a digest and is not as long as one; as in
   *     Redis, only if there is a value to compare it with
   */
  boolean isMetBy(@Nullable Sibling current) throws ReplyException {
    if (current == null) {
      return !kind.wantsEqual();
    }
    return isEqual(current.value()) == kind.wantsEqual();
  }

  private boolean isEqual(byte[] value) throws ReplyException {
    if (!kind.comparesDigests()) {
      return Arrays.equals(value, operand);
    } else if (operand.length != DIGEST_DIGITS) {
      throw new ReplyException(NO_DIGEST);
    }
    return Args.is(operand, new String(digest(value), US_ASCII));
  }

  /** How many bytes {@link #write} needs. */
  int encodedBytes() {
    return 5 + operand.length;
  }

  void write(ByteWriter out) {
    out.writeByte(kind.code()).writeBytes(operand);
  }

  /**
   * @throws IllegalArgumentException if the bytes are not a condition
   */
  static ValueCondition read(ByteReader in) {
    return new ValueCondition(Coded.of(Kind.values(), in.readByte()), in.readBytes());
  }
}
