package io.cartwheel.server.backup;

import io.cartwheel.server.backup.NodeLink.Status;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A snapshot on each node, such that together they have every acknowledged write and no half of
 * one; this package's README has the argument. For one thread.
 */
final class ClusterSnapshot implements Closeable {
  /** Far less than the silence after which a node lets another backup take over. */
  private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Participants nodes;
  private final String id = UUID.randomUUID().toString();
  private final List<NodePages> sources = new ArrayList<>();
  private long timeMillis;
  private long pauseMillis;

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

    pauseMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos) + 1;

    nodes.requireNoOutsider(before);
    nodes.requireNoOutsider(after);
    for (int i = 0; i < before.size(); i++) {
      if (!before.get(i).recoveredRecords().equals(after.get(i).recoveredRecords())) {
        throw new RetryException("a transaction was recovered during the pause");
      }
    }
  }

  /**
   * In place of {@link #take}: uses a recovery point, which all nodes must have. Returns the lines
   * of its keyspaces.
   */
  List<String> open(ClusterPoint point) throws IOException {
    timeMillis = point.time().toEpochMilli();
    pauseMillis = point.pauseMillis();
    List<String> keyspaces = List.of();
    for (NodeLink link : nodes.links()) {
      keyspaces = Replies.text(link.call("SNAPSHOT", "OPEN", id, point.id())).lines().toList();
    }
    return keyspaces;
  }

  /** The cluster's time at the snapshot. */
  long timeMillis() {
    return timeMillis;
  }

  long pauseMillis() {
    return pauseMillis;
  }

  /**
   * Visits the merged rows of all nodes; to be called once.
   *
   * @param dispensable the nodes of which any one may be lost
   */
  void read(Set<String> dispensable, Consumer<String> notes, MergedRows.Visitor visitor)
      throws IOException {
    List<String> names = nodes.names();
    List<MergedRows.Pages> pages = new ArrayList<>();
    for (NodeLink link : nodes.links()) {
      NodePages source = new NodePages(link, id);
      sources.add(source);
      source.prefetch();
      pages.add(() -> nextPage(source));
    }
    MergedRows.LossPolicy policy =
        (index, cause) -> {
          String name = names.get(index);
          if (!dispensable.contains(name)) {
            return false;
          }
          notes.accept("going on without node " + name + ": " + cause.getMessage());
          nodes.drop(name);
          return true;
        };
    try {
      new MergedRows(pages, policy).forEach(visitor);
    } finally {
      sources.forEach(NodePages::awaitReply);
    }
  }

  private byte[] nextPage(NodePages source) throws IOException {
    Retries.checkCancelled();

    // A node may have no rows for a long stretch, and would not be asked meanwhile.
    for (NodePages each : sources) {
      each.keepIfSilentFor(KEEP_NANOS);
    }
    return source.next();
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
