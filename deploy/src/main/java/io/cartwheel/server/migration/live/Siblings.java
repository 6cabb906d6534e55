package io.cartwheel.server.migration.live;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Chooses among the concurrent values of a string in Cartwheel. */
final class Siblings {
  private static final Pattern TIME = Pattern.compile("(?m)^dot=\\S+ time=(\\S+)");

  private Siblings() {}

  /**
   * The value that was written last. GET and RING EXPLAIN list the versions in the same order, and
   * an unchanged token shows that both saw the same ones.
   *
   * @param read what GET has answered: a token and the values
   * @return null if the key has changed since
   */
  static byte @Nullable [] newest(RedisConnection connection, byte[] key, List<byte[]> read)
      throws IOException {
    String explained = Replies.text(Retries.call(connection, "RING", "EXPLAIN", key));
    List<Instant> times =
        TIME.matcher(explained).results().map(t -> Instant.parse(t.group(1))).toList();
    boolean isUnchanged =
        connection.ask("GET", key) instanceof Reply.Array again
            && Arrays.equals(Replies.bytes(again.items().get(0)), read.get(0));
    return isUnchanged && times.size() == read.size() - 1
        ? read.get(1 + times.lastIndexOf(Collections.max(times)))
        : null;
  }
}
