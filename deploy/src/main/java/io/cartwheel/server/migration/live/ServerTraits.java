package io.cartwheel.server.migration.live;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.TooLargeException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerInfo;
import java.io.IOException;

/**
 * How the keys of one server can be read.
 *
 * @param maxValueBytes a key with a longer string or element is too large for the target
 * @param hasExpiryTime whether it has PEXPIRETIME, which came with Redis 7.0
 * @param hasFieldExpiry whether it has HPEXPIRETIME, which came with Redis 7.4 and Valkey 9
 */
record ServerTraits(
    boolean isCartwheel, int maxValueBytes, boolean hasExpiryTime, boolean hasFieldExpiry) {
  /** What the commands on expiry answer for something that does not expire, or does not exist. */
  static final long PERSISTENT = -1;

  static final long ABSENT = -2;

  /** Tries the commands: a version number does not tell what a fork or a managed service has. */
  static ServerTraits of(RedisConnection connection, ServerInfo info, int maxValueBytes)
      throws IOException {
    return new ServerTraits(
        info.isCartwheel(),
        maxValueBytes,
        knows(connection, "PEXPIRETIME"),
        knows(connection, "HPEXPIRETIME"));
  }

  /** Without arguments, a known command gets another error than an unknown one. */
  static boolean knows(RedisConnection connection, String command) throws IOException {
    return connection.ask(command) instanceof Reply.Error error
        && !error.text().startsWith("ERR unknown command");
  }

  void requireFit(Part part) throws TooLargeException {
    switch (part) {
      case Part.Field field -> {
        requireFit(field.name());
        requireFit(field.value());
      }
      case Part.Text text -> requireFit(text.bytes());
      case Part.Scored scored -> requireFit(scored.member());
      case Part.Entries node -> {
        for (Part.StreamEntry entry : node.entries()) {
          for (byte[] field : entry.fields()) {
            requireFit(field);
          }
        }
      }
      case Part.OfStream _, Part.OfFilter _, Part.Unsupported _ -> {}
    }
  }

  private void requireFit(byte[] string) throws TooLargeException {
    if (string.length > maxValueBytes) {
      throw new TooLargeException(string.length, maxValueBytes);
    }
  }
}
