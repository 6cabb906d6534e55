package io.cartwheel.server.backup;

import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.Backoff;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The selected keys that the target of a restore has already. */
final class TargetKeys {
  private static final int PAGE_KEYS = 1_000;

  @FunctionalInterface
  private interface PageVisitor {
    /** Returns whether to go on. */
    boolean visit(List<byte[]> keys) throws IOException;
  }

  private final RedisConnection target;
  private final RestoreOptions options;

  TargetKeys(RedisConnection target, RestoreOptions options) {
    this.target = target;
    this.options = options;
  }

  boolean exist() throws IOException {
    return !scan(List::isEmpty);
  }

  /** Leaves tombstones, as any delete does; the restore's writes supersede them. */
  void delete(Listener listener) throws IOException {
    long[] deleted = {0};
    scan(
        keys -> {
          if (!keys.isEmpty()) {
            List<Object> command = new ArrayList<>(List.of("UNLINK"));
            command.addAll(keys);
            Backoff.call(target, command.toArray());
            deleted[0] += keys.size();
            listener.onProgress("deleting", Double.NaN, deleted[0]);
          }
          return true;
        });
  }

  /** Returns whether it has come to the end. */
  private boolean scan(PageVisitor visitor) throws IOException {
    for (int database : databasesInUse()) {
      target.select(database);
      String cursor = "0";
      do {
        List<Reply> page =
            Replies.items(
                Backoff.call(target, "SCAN", cursor, "MATCH", pattern(), "COUNT", PAGE_KEYS), 2);
        if (!visitor.visit(Replies.strings(page.get(1)))) {
          return false;
        }
        cursor = Replies.text(page.get(0));
      } while (!cursor.equals("0"));
    }
    return true;
  }

  private List<Integer> databasesInUse() throws IOException {
    return RingInfo.fields(target, "keyspace").keySet().stream()
        .filter(name -> name.matches("db\\d+"))
        .map(name -> Integer.parseInt(name.substring(2)))
        .filter(options::selects)
        .sorted()
        .toList();
  }

  private byte[] pattern() {
    ByteWriter pattern = new ByteWriter();
    for (byte literal : options.prefix()) {
      pattern.writeByte('\\').writeByte(literal);
    }
    return pattern.writeByte('*').finish();
  }
}
