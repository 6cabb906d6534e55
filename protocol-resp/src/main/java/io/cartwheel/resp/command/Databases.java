package io.cartwheel.resp.command;

import io.cartwheel.cluster.ring.Database;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.OptionalLong;

/**
 * The databases that a client can name.
 *
 * @param count the setting {@code databases}
 * @param isClusterPort whether the client came by the port for Redis Cluster, which has only
 *     database 0
 */
public record Databases(int count, boolean isClusterPort) {
  public static final Reply.Error OUT_OF_RANGE = Reply.err("DB index is out of range");

  /**
   * The database that a word names.
   *
   * @throws ReplyException with Redis's errors
   */
  public int parse(byte[] word) throws ReplyException {
    int database = integer(word);
    if (!has(database)) {
      throw new ReplyException(OUT_OF_RANGE);
    }
    return database;
  }

  /** As {@link #parse}, for the argument of SELECT. */
  public int select(byte[] word) throws ReplyException {
    if (isClusterPort && integer(word) != 0) {
      throw notInClusterMode("SELECT");
    }
    return parse(word);
  }

  /** The database after a SELECT with this argument, which stays the same if that is refused. */
  public int afterSelect(byte[] word, int before) {
    int database = numberOr(word, before);
    return has(database) ? database : before;
  }

  public boolean has(int database) {
    return database >= 0 && database < (isClusterPort ? 1 : count);
  }

  /** The number in a word if a database of clients can have it, whatever the setting. */
  public static int numberOr(byte[] word, int otherwise) {
    long number = RedisNumbers.parseLong(word).orElse(-1);
    return number >= 0 && number < Database.LIMIT ? (int) number : otherwise;
  }

  /** Redis Cluster's refusal of what needs a second database. */
  public static ReplyException notInClusterMode(String what) {
    return new ReplyException(Reply.err(what + " is not allowed in cluster mode"));
  }

  private static int integer(byte[] word) throws ReplyException {
    OptionalLong number = RedisNumbers.parseLong(word);
    if (number.isEmpty()) {
      throw new ReplyException(Reply.err("value is not an integer or out of range"));
    } else if (number.getAsLong() != (int) number.getAsLong()) {
      throw new ReplyException(
          Reply.err("value is out of range, value must between -2147483648 and 2147483647"));
    }
    return (int) number.getAsLong();
  }
}
