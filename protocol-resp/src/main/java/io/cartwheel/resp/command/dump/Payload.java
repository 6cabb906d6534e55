package io.cartwheel.resp.command.dump;

import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.json.JsonException;
import io.cartwheel.resp.json.JsonText;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.RdbInput;
import io.cartwheel.resp.rdb.RdbType;
import io.cartwheel.resp.rdb.TooLargeException;
import io.cartwheel.resp.rdb.ValueKind;
import java.io.IOException;
import java.util.List;

/** A {@link DumpPayload} as RESTORE sees it: with its limits, and with Redis's errors. */
final class Payload {
  /** Of all compressed strings together, unless a single value may be longer. */
  private static final int MAX_EXPANDED_BYTES = 128 << 20;

  private static final Reply BAD_FOOTER = Reply.err("DUMP payload version or checksum are wrong");

  private Payload() {}

  /** That of a string. */
  static byte[] encode(byte[] value) {
    return DumpPayload.encode(ValueKind.STRING, List.of(new Part.Text(value)));
  }

  static byte[] encodeJson(byte[] document) {
    return DumpPayload.encode(ValueKind.JSON, List.of(new Part.Text(document)));
  }

  /** Whether it claims to be a module's value. Of those, only a JSON document can be decoded. */
  static boolean isOfModule(byte[] payload) {
    return payload.length > 0 && payload[0] == RdbType.MODULE.code();
  }

  /** Whether it claims to be of a type with elements. */
  static boolean isOfCollection(byte[] payload) {
    return payload.length > 0 && payload[0] != RdbType.STRING.code() && !isOfModule(payload);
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
   * The string in a payload, or the canonical text of its JSON document.
   *
   * @throws ReplyException if it is damaged, or holds no string of up to {@code maxBytes}
   */
  static byte[] decode(byte[] payload, int maxBytes) throws ReplyException {
    requireSealed(payload);
    RdbInput in = body(payload, maxBytes);
    try {
      if (!isOfCollection(payload)
          && DumpPayload.value(payload, in).next() instanceof Part.Text value
          && in.remaining() == 0) {
        return isOfModule(payload) ? JsonText.canonical(value.bytes(), maxBytes) : value.bytes();
      }
      throw badFormat();
    } catch (IOException e) {
      throw refusal(e);
    } catch (JsonException e) {
      throw badFormat();
    }
  }

  /**
   * How much memory that of a string or a document takes when it is opened, at most, if no more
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
      int bytes = Math.max(payload.length, isOfCollection(payload) ? 0 : in.claimedExpansion());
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
