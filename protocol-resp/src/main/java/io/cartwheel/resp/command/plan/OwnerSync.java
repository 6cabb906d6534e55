package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.CopiesRequest;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.StorageKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Has owners sync their logs before a write that depends on earlier ones, such as the position of a
 * restore. A power loss could otherwise keep that write on one disk, and the earlier ones on none.
 */
@NullMarked
public final class OwnerSync {
  private static final int AT_ONCE = 16;

  private OwnerSync() {}

  /**
   * The owners of all partitions.
   *
   * @param done is told, on any thread, whether enough owners have synced
   */
  public static void run(RingView ring, Coordinator coordinator, Consumer<Boolean> done) {
    send(requestsFor(ring, partition -> true), coordinator, done);
  }

  /** The same for the owners of one key. */
  public static void run(RingView ring, Coordinator coordinator, Key key, Consumer<Boolean> done) {
    Ownership ownership = ring.ownership();
    int own = ownership == null ? -1 : key.partition(ownership.partitions());
    send(requestsFor(ring, partition -> partition == own), coordinator, done);
  }

  private static void send(
      List<CopiesRequest> requests, Coordinator coordinator, Consumer<Boolean> done) {
    AtomicBoolean isSynced = new AtomicBoolean(true);
    Fanout.run(
        requests.size(),
        AT_ONCE,
        (index, end) ->
            coordinator.copies(
                requests.get(index),
                result -> {
                  if (result.failure() != null
                      || result.value().owners() < requests.get(index).wanted()) {
                    isSynced.set(false);
                  }
                  end.run();
                }),
        () -> done.accept(isSynced.get()));
  }

  /**
   * A node has one log, so an empty range for each set of owners is enough. All but one of them
   * include a member of every write quorum of two, and a slow disk then delays nothing.
   */
  private static List<CopiesRequest> requestsFor(RingView ring, IntPredicate isWanted) {
    Ownership ownership = ring.ownership();
    List<NodeName> reachable =
        ring.members().stream()
            .filter(RingView.Peer::reachable)
            .map(peer -> peer.member().name())
            .toList();
    List<CopiesRequest> requests = new ArrayList<>();
    Set<Set<NodeName>> covered = new HashSet<>();
    for (int partition = 0; ownership != null && partition < ownership.partitions(); partition++) {
      List<NodeName> owners = ownership.of(partition).committed();
      int n = owners.size();
      int wanted =
          (int) Math.min(Math.max(1, n - 1), owners.stream().filter(reachable::contains).count());
      if (wanted > 0 && isWanted.test(partition) && covered.add(new HashSet<>(owners))) {
        StorageKey start = StorageKey.startOf(partition, ownership.partitions());
        requests.add(
            new CopiesRequest(new Coordinator.Span(start, start, n, null), n, wanted, true));
      }
    }
    return requests;
  }
}
