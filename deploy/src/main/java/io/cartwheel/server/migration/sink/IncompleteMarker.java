package io.cartwheel.server.migration.sink;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A key that exists while a large key is being filled in place. If the process dies, the next
 * migration finds the marker and replaces the key, instead of keeping half of it.
 */
final class IncompleteMarker {
  private static final byte[] PREFIX = "cartwheel:incomplete:".getBytes(US_ASCII);

  private final RedisConnection connection;
  private final byte[] name;
  private final boolean isOptional;

  /**
   * @param isOptional whether to do without the marker if the user has no right to it, or if it
   *     belongs to another master of a Redis Cluster
   */
  IncompleteMarker(RedisConnection connection, byte[] key, boolean isOptional) {
    this.connection = connection;
    this.name = ByteBuffer.allocate(PREFIX.length + key.length).put(PREFIX).put(key).array();
    this.isOptional = isOptional;
  }

  boolean exists() throws IOException {
    return Replies.number(call("EXISTS", name)) > 0;
  }

  void set() throws IOException {
    call("SET", name, "1");
  }

  void remove() throws IOException {
    call("DEL", name);
  }

  private Reply call(Object... words) throws IOException {
    try {
      return Retries.call(connection, words);
    } catch (ErrorReplyException e) {
      if (isOptional && (e.code().equals("NOPERM") || e.isRedirection())) {
        return Reply.ZERO;
      }
      throw e;
    }
  }
}
