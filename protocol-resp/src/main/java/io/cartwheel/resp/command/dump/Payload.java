package io.cartwheel.resp.command.dump;

import io.cartwheel.cluster.request.Update;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.type.DataType;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.command.type.ValueType;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.RdbInput;
import io.cartwheel.resp.rdb.RdbType;
import io.cartwheel.resp.rdb.TooLargeException;
import io.cartwheel.resp.rdb.ValueReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A {@link DumpPayload} as RESTORE sees it: with its limits, and with Redis's errors. */
final class Payload {
  /** Of all compressed strings together, unless a single value may be longer. */
  private static final int MAX_EXPANDED_BYTES = 128 << 20;

  private static final Reply BAD_FOOTER = Reply.err("DUMP payload version or checksum are wrong");

  private Payload() {}

  /** Null if the payload is malformed, or of a type that Cartwheel lacks. */
  static @Nullable DataType claimedType(byte[] payload) {
    return DataTypes.of(DumpPayload.claimedKind(payload));
  }

  static void requireSealed(byte[] payload) throws ReplyException {
    if (!DumpPayload.isSealed(payload)) {
      throw new ReplyException(BAD_FOOTER);
    }
  }

  /** The input of a sealed payload. */
  static RdbInput body(byte[] payload, int maxValueBytes) {
    return DumpPayload.body(payload, maxValueBytes)
        .expandingAtMost(Math.max(MAX_EXPANDED_BYTES, maxValueBytes));
  }

  /**
   * The write that stores the payload of a {@link ValueType}.
   *
   * @throws ReplyException if it is damaged, or holds no such value of up to {@code maxBytes}
   */
  static Update.Change.Put decode(byte[] payload, int maxBytes, long expiryMillis)
      throws ReplyException {
    requireSealed(payload);
    RdbInput in = body(payload, maxBytes);
    try {
      ValueReader reader = DumpPayload.value(payload, in);
      if (DataTypes.of(reader.kind()) instanceof ValueType type
          && reader.next() instanceof Part.Text text
          && in.remaining() == 0) {
        byte[] value = type.storedForm(text.bytes(), maxBytes);
        if (value != null) {
          return new Update.Change.Put(value, type.keyType().code(), expiryMillis);
        }
      }
      throw badFormat();
    } catch (IOException e) {
      throw refusal(e);
    }
  }

  /**
   * How much memory the payload of a {@link ValueType} takes when it is opened, at most, if no more
   * than {@code maxBytes} are let out.
   */
  static int openedBytes(byte[] payload, int maxBytes) {
    RdbInput in = new RdbInput(payload, payload.length, maxBytes);
    try {
      long factor = 1;
      if (in.u8() == RdbType.MODULE.code()) {
        factor = DumpPayload.expansionOfModule(in.length());
        in.u8(); // The tag of its first item.
      }
      int bytes = Math.max(payload.length, in.claimedExpansion());
      return (int) Math.max(bytes, Math.min(maxBytes, factor * bytes));
    } catch (IOException e) {
      return payload.length; // It will be refused unopened.
    }
  }

  /** Redis's error for a payload that makes no sense. */
  static ReplyException badFormat() {
    return new ReplyException(Reply.err("Bad data format"));
  }

  /** What the client is told of a failure to decode. */
  static ReplyException refusal(IOException failure) {
    if (failure instanceof TooLargeException limit) {
      return new ReplyException(
          limit.exceedsValueSize()
              ? Arguments.TOO_LARGE
              : Reply.err(String.valueOf(limit.getMessage())));
    }
    return badFormat();
  }
}
