package io.cartwheel.resp.command.argument;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.OptionalLong;

/** The arguments that many commands have, and the errors if they are wrong. */
public final class Arguments {
  public static final Reply.Error SYNTAX_ERROR = new Reply.Error("ERR syntax error");
  public static final Reply.Error NOT_AN_INTEGER =
      new Reply.Error("ERR value is not an integer or out of range");
  public static final Reply.Error TOO_LARGE =
      new Reply.Error("ERR string exceeds maximum allowed size (proto-max-bulk-len)");

  /** An error shows this much of what the client has sent. */
  private static final int SHOWN_BYTES = 128;

  private Arguments() {}

  /** Redis's error for a wrong number of words. */
  public static Reply.Error wrongArity(String command) {
    return new Reply.Error("ERR wrong number of arguments for '" + command + "' command");
  }

  /**
   * Redis's error for a subcommand whose number of words its handler refuses.
   *
   * @param command in upper case
   * @param subcommand as sent
   */
  public static Reply.Error wrongSubcommand(String command, byte[] subcommand) {
    return new Reply.Error(
        "ERR unknown subcommand or wrong number of arguments for '"
            + Args.quoted(subcommand, SHOWN_BYTES)
            + "'. Try "
            + command
            + " HELP.");
  }

  /**
   * R or W of one request.
   *
   * @param name R or W
   * @throws ReplyException if the key does not have that many replicas; without a partition table
   *     there is no upper limit
   */
  public static int replicas(Call call, String name, Key key, byte[] word) throws ReplyException {
    int copies = call.copiesOf(key);
    OptionalLong value = RedisNumbers.parseLong(word);
    int most = copies == 0 ? Integer.MAX_VALUE : copies;
    if (value.isEmpty() || value.getAsLong() < 1 || value.getAsLong() > most) {
      throw new ReplyException(
          Reply.err(
              copies == 0
                  ? name + " must be 1 or more"
                  : name + " must be between 1 and " + copies));
    }
    return (int) value.getAsLong();
  }

  /**
   * @throws ReplyException if it is not an integer in Redis's form
   */
  public static long integer(byte[] word) throws ReplyException {
    OptionalLong value = RedisNumbers.parseLong(word);
    if (value.isEmpty()) {
      throw new ReplyException(NOT_AN_INTEGER);
    }
    return value.getAsLong();
  }

  /**
   * @throws ReplyException with this text, if it is no integer or too small
   */
  public static long atLeast(long least, byte[] word, String error) throws ReplyException {
    OptionalLong value = RedisNumbers.parseLong(word);
    if (value.isEmpty() || value.getAsLong() < least) {
      throw new ReplyException(Reply.err(error));
    }
    return value.getAsLong();
  }

  /**
   * @throws ReplyException if {@link RedisNumbers#parseDouble} does not take it
   */
  public static double real(byte[] word) throws ReplyException {
    return real(word, "value is not a valid float");
  }

  /** The same with another text for the error. */
  public static double real(byte[] word, String error) throws ReplyException {
    return RedisNumbers.parseDouble(word).orElseThrow(() -> new ReplyException(Reply.err(error)));
  }

  /**
   * @throws ReplyException if the value is larger than this node accepts
   */
  public static byte[] value(Call call, byte[] word) throws ReplyException {
    if (word.length > call.maxValueSizeBytes()) {
      throw new ReplyException(TOO_LARGE);
    }
    return word;
  }

  /**
   * A timeout in milliseconds.
   *
   * @throws ReplyException if it is no integer, is negative, or would never end
   */
  public static long timeoutMillis(Call call, byte[] word) throws ReplyException {
    OptionalLong millis = RedisNumbers.parseLong(word);
    if (millis.isEmpty()) {
      throw new ReplyException(Reply.err("timeout is not an integer or out of range"));
    }
    if (millis.getAsLong() < 0) {
      throw new ReplyException(Reply.err("timeout is negative"));
    }
    if (millis.getAsLong() > Long.MAX_VALUE - call.nowMillis()) {
      throw new ReplyException(Reply.err("timeout is out of range"));
    }
    return millis.getAsLong();
  }

  /** An integer whose sign can be changed: any but the lowest. */
  public static long negatable(byte[] word) throws ReplyException {
    long value = integer(word);
    if (value == Long.MIN_VALUE) {
      throw new ReplyException(
          Reply.err(
              "value is out of range, value must between "
                  + -Long.MAX_VALUE
                  + " and "
                  + Long.MAX_VALUE));
    }
    return value;
  }
}
