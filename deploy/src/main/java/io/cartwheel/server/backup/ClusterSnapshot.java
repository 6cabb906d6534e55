package io.cartwheel.server.backup;

import io.cartwheel.server.backup.NodeLink.Status;
import io.cartwheel.server.client.Replies;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * A snapshot on each node, such that together they have every acknowledged write and no half of
 * one; docs/internals/backup.md has the argument. For one thread.
 */
final class ClusterSnapshot implements Closeable {
  /** Far less than the silence after which a node lets another backup take over. */
  private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Participants nodes;
  private final String id = UUID.randomUUID().toString();
  private long timeMillis;
  private long pauseMillis;
  private long keptNanos;

  ClusterSnapshot(Participants nodes) {
    this.nodes = nodes;
  }

  /**
   * @param holdMillis after so long the nodes let writes go on, and this fails
   */
  void take(int holdMillis) throws IOException {
    long begunNanos = System.nanoTime();
    nodes.broadcast("SNAPSHOT", "HOLD", id, holdMillis);
    List<Status> before = nodes.broadcast("SNAPSHOT", "SETTLE", id);
    timeMillis = nodes.broadcast("SNAPSHOT", "TAKE", id).get(0).nowMillis();
    List<Status> after = nodes.broadcast("SNAPSHOT", "SETTLE", id);
    nodes.broadcast("SNAPSHOT", "RELEASE", id);
    keptNanos = System.nanoTime();
    pauseMillis = TimeUnit.NANOSECONDS.toMillis(keptNanos - begunNanos) + 1;

    nodes.requireNoOutsider(before);
    nodes.requireNoOutsider(after);
    for (int i = 0; i < before.size(); i++) {
      if (!before.get(i).recoveredRecords().equals(after.get(i).recoveredRecords())) {
        throw new RetryException("a transaction was recovered during the pause");
      }
    }
  }

  /** The cluster's time at the snapshot. */
  long timeMillis() {
    return timeMillis;
  }

  long pauseMillis() {
    return pauseMillis;
  }

  /** The rows of all nodes; to be called once. */
  MergedRows rows() throws IOException {
    return new MergedRows(
        nodes.links().stream().<MergedRows.Pages>map(link -> () -> nextPage(link)).toList());
  }

  private byte[] nextPage(NodeLink link) throws IOException {
    if (System.nanoTime() - keptNanos > KEEP_NANOS) {
      // A node may have no rows for a long stretch, and would not be asked meanwhile.
      nodes.broadcast("SNAPSHOT", "KEEP", id);
      keptNanos = System.nanoTime();
    }
    return Replies.bytes(link.call("SNAPSHOT", "READ", id));
  }

  @Override
  public void close() {
    try {
      nodes.broadcast("SNAPSHOT", "CLOSE", id);
    } catch (IOException goneOrExpired) {
      // Such a node ends the hold and drops the snapshot by itself.
    }
  }
}
