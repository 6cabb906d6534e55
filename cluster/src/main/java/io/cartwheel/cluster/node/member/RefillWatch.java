package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.membership.stored.StartRefusedException;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.node.ControlPlane;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.salvage.LostRows;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.RowRange;
import io.cartwheel.cluster.shard.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the refill after a salvage. Anti-entropy does the work, but cannot tell rows that all
 * owners have lost from rows that never existed. So the owners tell each other their losses, and
 * the node stops if a range has no good copy. On the control loop, unless a method says otherwise.
 */
final class RefillWatch {
  private static final Logger log = LoggerFactory.getLogger(RefillWatch.class);
  private static final int TICK_MILLIS = 200;

  private final ControlPlane control;
  private final Ring ring;
  private final NodeStore store;
  private final LocalData data;
  private final SystemDatabase system;
  private final BiConsumer<NodeName, Control> send;
  private final Consumer<Throwable> onBroken;

  /** What the peers have answered on their present links. */
  private final Map<NodeName, List<RowRange>> lostByPeers = new TreeMap<>();

  private final List<Runnable> whenRefilled = new ArrayList<>();
  private volatile @Nullable LostRows lost;

  RefillWatch(
      ControlPlane control,
      DataDirectory directory,
      LocalData data,
      SystemDatabase system,
      BiConsumer<NodeName, Control> send,
      Consumer<Throwable> onBroken) {
    this.control = control;
    this.ring = control.ring;
    this.store = directory.store;
    this.data = data;
    this.system = system;
    this.send = send;
    this.onBroken = onBroken;
    this.lost = directory.lostRows;
  }

  void start() {
    if (lost != null) {
      // A salvage may have emptied the system database, which is fetched only for a listener.
      system.listen(() -> {});
      tick(lost);
    }
  }

  /** What has yet to be replaced, or null; from any thread. */
  @Nullable LostRows outstanding() {
    return lost;
  }

  /** Runs a task on an I/O thread, once no salvaged rows are outstanding. */
  void whenRefilled(Runnable task) {
    if (lost == null) {
      control.ports.io().execute(task);
    } else {
      whenRefilled.add(task);
    }
  }

  /** The peer may have been salvaged meanwhile. */
  void onLinkChanged(NodeName peer) {
    lostByPeers.remove(peer);
  }

  void onMessage(NodeName from, Control.OfDisk message) {
    if (message instanceof Control.AskLosses) {
      send.accept(from, new Control.TellLosses(ownLosses()));
    } else if (message instanceof Control.TellLosses told) {
      lostByPeers.put(from, told.ranges());
    }
  }

  private List<RowRange> ownLosses() {
    if (lost != null) {
      return lost.ranges();
    }
    return data.freshness.isFilled() ? List.of() : List.of(RowRange.ALL);
  }

  private void tick(LostRows rows) {
    Ownership ownership = ring.ownership();
    if (ownership != null) {
      GoodCopies copies = GoodCopies.of(rows.ranges(), ownership, ring.keyspaces(), lostByPeers);
      if (copies.obstacle() != null) {
        giveUp(rows, copies.obstacle());
        return;
      }
      if (copies.owners().stream().allMatch(this::hasAnswered) && isRefilled(rows, ownership)) {
        finish(rows);
        return;
      }
      copies.owners().forEach(owner -> send.accept(owner, new Control.AskLosses()));
    }
    control.ports.control().schedule(TICK_MILLIS, () -> tick(rows));
  }

  private boolean hasAnswered(NodeName owner) {
    return ring.health().isReachable(owner) && lostByPeers.containsKey(owner);
  }

  /** A partition that is on its way here is refilled only once this node owns it. */
  private boolean isRefilled(LostRows rows, Ownership ownership) {
    return data.freshness.isFilled()
        && system.hasCopy()
        && rows.partitions().stream().map(ownership::of).allMatch(this::isCurrentOrForeign);
  }

  private boolean isCurrentOrForeign(Owners owners) {
    return !owners.isSelfKeeper() || data.freshness.isSurelyCurrent(owners.partition());
  }

  private void finish(LostRows rows) {
    data.disk.execute(() -> {
      // The mark comes first: without both, a start would refill every partition.
      store.onFilled();
      boolean isStored = LostRows.tryClear(store);
      control.ports.control().execute(() -> onFinished(rows, isStored));
    });
  }

  private void onFinished(LostRows rows, boolean isStored) {
    if (!isStored) {
      control.ports.control().schedule(TICK_MILLIS, () -> tick(rows));
      return;
    }
    log.info("the rows of {} have been replaced", String.join(", ", rows.files()));
    lost = null;
    whenRefilled.forEach(this::whenRefilled);
    whenRefilled.clear();
  }

  private void giveUp(LostRows rows, String obstacle) {
    data.disk.execute(() -> {
      rows.withoutGoodCopy().tryWrite(store);
      onBroken.accept(new StartRefusedException(SalvageCheck.withoutGoodCopy(rows, obstacle)));
    });
  }
}
