package io.cartwheel.resp.command.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.json.JsonException;
import io.cartwheel.resp.json.JsonType;
import io.cartwheel.resp.json.JsonValue;
import io.cartwheel.resp.json.path.JsonPath;
import io.cartwheel.resp.protocol.Reply;

/** The errors and the reply shapes that the commands share. */
final class JsonReplies {
  static final Reply NO_KEY =
      Reply.err("could not perform this operation on a key that doesn't exist");
  static final Reply OUT_OF_BOUNDS = Reply.err("index out of bounds");

  private static final int SHOWN_PATH_BYTES = 256;

  private JsonReplies() {}

  static Reply of(JsonException refusal) {
    return Reply.err(Args.text(String.valueOf(refusal.getMessage()).getBytes(UTF_8)));
  }

  /**
   * @param ending of the sentence; may be empty
   */
  static Reply noPath(JsonPath path, String ending) {
    return Reply.err(
        "Path '"
            + Args.text(path.toString().getBytes(UTF_8), SHOWN_PATH_BYTES)
            + "' does not exist"
            + ending);
  }

  static Reply wrongType(JsonType expected, JsonValue found) {
    return new Reply.Error(
        "WRONGTYPE wrong type of path value - expected "
            + expected.text()
            + " but found "
            + found.type().text());
  }

  /** RESP has no unsigned integers, so the largest ones become doubles. */
  static Reply number(Number number) {
    return number instanceof Long integer
        ? Reply.integer(integer)
        : new Reply.Double(number.doubleValue());
  }
}
