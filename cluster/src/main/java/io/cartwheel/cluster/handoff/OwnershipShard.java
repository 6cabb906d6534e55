package io.cartwheel.cluster.handoff;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.StreamMessages;
import io.cartwheel.cluster.replica.RowRanges;
import io.cartwheel.cluster.replica.WatchedRange;
import io.cartwheel.cluster.replica.hints.OutgoingMove;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.OwnershipTransfer;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.ShardService;
import io.cartwheel.cluster.shard.Votes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Makes the steps by which the partitions of a shard get the owners that a plan wants: those in
 * which this node is the giver. It sends one partition at a time.
 *
 * <p>The giver names the taker as a future owner, and has it fetch all rows of the partition. Rows
 * that change meanwhile get hints. When few of these are left it {@linkplain OutgoingMove closes},
 * waits until the taker has all that was ever acknowledged here, and only then writes down that the
 * taker is the owner. A crash before that leaves the giver the owner, and it begins again.
 * Afterwards it drops the rows. On the shard's loop only.
 *
 * <p>Each change of the ring is told to all nodes, and has the owners compare their trees. So that
 * small partitions share these messages, they are named and handed over in groups.
 */
public final class OwnershipShard implements ShardService {
  private static final int IDLE_MILLIS = 200;
  private static final int BUSY_MILLIS = 10;

  /** The departure closes once so few are left. */
  private static final int FEW = 32;

  /** Acknowledgements wait no longer than this for a taker that is silent. */
  private static final long CLOSING_NANOS = 2_000_000_000L;

  /** The most partitions in a group. */
  private static final int GROUP_PARTITIONS = 16;

  /** A group ends after this long, since a kill would have all its partitions read again. */
  private static final long GROUP_NANOS = 30_000_000_000L;

  /** A group ends after so many writes, whose hints cost more messages than it saves. */
  private static final int GROUP_CHANGES = 32;

  /** How many rows are dropped in one step. */
  private static final int ROWS_PER_COMMIT = 256;

  /** About how much of the heap the list of the next rows to drop takes. */
  private static final int DROP_LIST_BYTES = 512 << 10;

  /** The search for rows of other owners pauses while a shard's hints take more than this. */
  private static final long MAX_HINT_BYTES = 16 << 20;

  private final HandoffPorts ports;
  private final RowRanges ranges;
  private final Votes.Succession votes;

  /** All but the last have been fetched by their takers. */
  private final List<Giving> group = new ArrayList<>();

  private long groupNanos;

  /** Whether the group gets no further partition, and is being handed over. */
  private boolean isGroupComplete;

  private long moves;

  /**
   * Partitions in which there may be rows that others own, and for which there are no hints: those
   * that this node has lost without giving them away, and all at the start, because an earlier
   * process may have ended before it had dropped them.
   */
  private final Queue<Integer> unchecked = new ArrayDeque<>();

  private boolean checking;

  private @Nullable PartitionTable table;
  private volatile boolean quiet;

  public OwnershipShard(HandoffPorts ports, RowRanges ranges, Votes.Succession votes) {
    this.votes = votes;
    this.ports = ports;
    this.ranges = ranges;
  }

  @Override
  public void start() {
    onRing();
    look();
  }

  @Override
  public boolean onMessage(NodeName from, Message message) {
    return false;
  }

  /** What this node no longer owns may still have to be handed on. */
  @Override
  public void onRing() {
    PartitionTable now = ring().table();
    if (now == null) {
      return;
    }
    for (int place = 0; place < ports.shard().share().size(now.partitions()); place++) {
      int partition = ports.shard().share().partitionAt(place);
      if (table != null
          && table.entry(partition).isKeeper(self())
          && !now.entry(partition).isKeeper(self())
          && !isInGroup(partition)) {
        unchecked.add(partition);
      }
    }
    if (table == null) {
      checkAll(now);
    }
    table = now;
    quiet = false;
  }

  /** Rows that have fewer owners under the new keyspaces may have to be handed on. */
  public void onKeyspaces(Keyspaces before, Keyspaces after) {
    if (table != null && before.anyKey(after, (old, next) -> next.n() < old.n())) {
      unchecked.clear();
      checkAll(table);
      quiet = false;
    }
  }

  private void checkAll(PartitionTable now) {
    for (int place = 0; place < ports.shard().share().size(now.partitions()); place++) {
      unchecked.add(ports.shard().share().partitionAt(place));
    }
  }

  /** How many partitions may hold rows that others own, without hints. */
  public int unchecked() {
    return unchecked.size() + (checking ? 1 : 0);
  }

  /** Whether a partition is on its way to another owner. */
  public boolean isMoving() {
    return group.stream().anyMatch(giving -> !giving.isGiven);
  }

  private boolean isInGroup(int partition) {
    return group.stream().anyMatch(giving -> giving.partition == partition);
  }

  /** Whether all rows here that others own have hints, and none is on its way; from any thread. */
  boolean isQuiet() {
    return quiet;
  }

  private Ring ring() {
    return ports.ring();
  }

  private NodeName self() {
    return ports.shard().self();
  }

  private void look() {
    PartitionTable now = table;
    boolean isBusy = false;
    if (now != null && !ring().isSelfRemoved() && ports.hintTable().isLoaded()) {
      checkRows(now);
    }
    if (now != null && !ring().isGone(self()) && ports.hintTable().isLoaded()) {
      isBusy = !group.isEmpty() || begin(now);
      advanceGroup(now);
      quiet = group.isEmpty() && !checking && unchecked.isEmpty();
    }
    ports.loop().schedule(isBusy ? busyMillis() : IDLE_MILLIS, this::look);
  }

  private int busyMillis() {
    // Clients wait for the end of a departure that closes; a pause would only hold them up.
    return group.stream().anyMatch(giving -> giving.departure.isClosing())
        ? 1
        : BUSY_MILLIS + ports.shard().admission().pauseMillis();
  }

  private int groupPartitions() {
    // Without a stream, a kill would have all rows of the group sent again.
    return ring().clusterVersion() >= StreamMessages.SINCE ? GROUP_PARTITIONS : 1;
  }

  /** A step that this node is to make. */
  private record Due(int partition, PartitionTable.Entry entry, OwnershipTransfer step) {}

  private List<Due> dueSteps(PartitionTable table) {
    List<Due> due = new ArrayList<>();
    if (ring().keyspaceChange().isJoint()) {
      // A move keeps the quorums of one n intact, and nodes may be using two.
      return due;
    }
    for (int place = 0; place < ports.shard().share().size(table.partitions()); place++) {
      int partition = ports.shard().share().partitionAt(place);
      PartitionTable.Entry entry = table.entry(partition);
      OwnershipTransfer step = OwnershipTransfer.due(entry, this::isKept);
      if (step != null && self().equals(step.maker(entry, ring()::isGone))) {
        due.add(new Due(partition, entry, step));
      }
    }
    return due;
  }

  /** Makes the steps that need no rows, or else begins a group. Returns whether there was any. */
  private boolean begin(PartitionTable table) {
    List<Due> toName = new ArrayList<>();
    int made = 0;
    for (Due due : dueSteps(table)) {
      NodeName taker = due.step.taker();
      if (made == groupPartitions()) {
        break;
      } else if (taker == null || !due.step.giver().equals(self())) {
        // Nobody needs anything, or who has it is gone: then the new owner gets it from all others.
        ring().change(due.partition, due.step.made(due.entry));
        made++;
      } else if (isObsolete(due.entry, taker)) {
        ring().announce(due.partition, due.step.cancelled(due.entry));
        made++;
      } else if (due.entry.isSettled() && ring().isReachable(taker)) {
        toName.add(due);
      }
    }
    if (made > 0) {
      return true;
    }
    groupNanos = ports.shard().nanos();
    isGroupComplete = false;
    if (addToGroup(table)) {
      return true;
    }
    toName.stream()
        .limit(groupPartitions())
        .forEach(due -> ring().announce(due.partition, due.step.announced(due.entry)));
    return !toName.isEmpty();
  }

  /** Begins to send a partition whose taker has been named. Returns whether there is one. */
  private boolean addToGroup(PartitionTable table) {
    for (Due due : dueSteps(table)) {
      NodeName taker = due.step.taker();
      if (taker != null
          && due.step.giver().equals(self())
          && !due.entry.isSettled()
          && !isObsolete(due.entry, taker)
          && ring().isReachable(taker)
          && !isInGroup(due.partition)) {
        group.add(new Giving(table, due.partition, due.step, taker, ring().keyspaceChange()));
        return true;
      }
    }
    return false;
  }

  private void advanceGroup(PartitionTable table) {
    List.copyOf(group).forEach(giving -> giving.go(table));
    if (group.isEmpty()) {
      return;
    }
    if (!isGroupComplete) {
      boolean isFetched = group.get(group.size() - 1).isTaken;
      isGroupComplete =
          isWaitingCostly()
              || (isFetched && (group.size() >= groupPartitions() || !addToGroup(table)));
    } else if (group.stream().noneMatch(giving -> giving.dropping)) {
      group.stream().filter(giving -> giving.isGiven).findFirst().ifPresent(Giving::drop);
    }
  }

  private boolean isWaitingCostly() {
    return ports.shard().nanos() - groupNanos > GROUP_NANOS
        || group.stream().mapToLong(giving -> giving.departure.changes()).sum() > GROUP_CHANGES;
  }

  /** Whether the taker has been named, and a later plan, or an administrator, does without it. */
  private boolean isObsolete(PartitionTable.Entry entry, NodeName taker) {
    return !entry.isSettled()
        && (ring().isGone(taker) || !entry.placing().wanted().contains(taker));
  }

  private boolean isKept(int copies) {
    return ring().keyspaces().all().stream().anyMatch(keyspace -> keyspace.n() == copies);
  }

  /** One partition on its way to another owner. */
  private final class Giving {
    private final int partition;
    private final PartitionTable.Entry entry;
    private final OwnershipTransfer step;
    private final NodeName taker;
    private final long takerDirectory;
    private final KeyspaceChange change;
    private final OutgoingMove departure;
    private final Transfer transfer;
    private final StorageKey end;

    /** Where the next page of rows begins that are to be dropped. */
    private StorageKey next;

    private boolean isTaken;
    private boolean isGiven;
    private boolean dropping;
    private long closedNanos;
    private boolean written;

    Giving(
        PartitionTable table,
        int partition,
        OwnershipTransfer step,
        NodeName taker,
        KeyspaceChange change) {
      this.change = change;
      this.step = step;
      this.partition = partition;
      this.entry = table.entry(partition);
      this.taker = taker;
      this.takerDirectory = ring().directoryOf(taker);
      this.next = StorageKey.startOf(partition, table.partitions());
      this.end = StorageKey.endOf(partition, table.partitions());
      this.departure = ports.hints().depart(partition, taker);
      this.transfer =
          ring().clusterVersion() >= StreamMessages.SINCE
              ? new StreamTransfer(
                  ports.shard(), partition, taker, ports.shard().incarnation() + ++moves)
              : new RowTransfer(ports, ranges, partition, table.partitions(), taker);
    }

    void go(PartitionTable table) {
      if (isGiven) {
        return;
      }
      if (written) {
        // From now on there is no way back; once it is written down, the rows go.
        boolean isMade = table.entry(partition).epoch() > entry.epoch();
        if (isMade && (departure.isQuiet() || !ring().isReachable(taker))) {
          departure.end();
          isGiven = true;
        }
      } else if (!table.entry(partition).hasOwnersOf(entry)) {
        // Another owner has made another step, perhaps of the same epoch: nodes may be apart.
        end();
      } else if (!ring().isReachable(taker) || isObsolete(table.entry(partition), taker)) {
        // Others may go meanwhile.
        end();
      } else if (!ring().keyspaceChange().equals(change)) {
        // The taker may need other rows than those that it was sent.
        end();
      } else if (departure.isClosing()) {
        close();
      } else {
        send();
      }
    }

    private void end() {
      transfer.end();
      departure.end();
      group.remove(this);
    }

    private void send() {
      isTaken = transfer.step();
      if (isGroupComplete && isTaken && ports.hintTable().missed(taker, partition) <= FEW) {
        closedNanos = ports.shard().clock().monotonicNanos();
        departure.close();
      }
    }

    private void close() {
      if (departure.isThrough() && !departure.isSealed() && !holdsLocks()) {
        departure.seal();
      }
      if (departure.isThrough() && departure.isSealed()) {
        written = true;
        PartitionTable.Entry made = step.made(entry);
        votes.handOver(
            partition, step, made.epoch(), takerDirectory, () -> ring().change(partition, made));
      } else if (ports.shard().clock().monotonicNanos() - closedNanos > CLOSING_NANOS) {
        departure.reopen();
      }
    }

    /**
     * The taker would not know these locks, and could form a quorum that misses their transactions.
     */
    private boolean holdsLocks() {
      return ports
          .shard()
          .locks()
          .partitionsLockedFor(0, ring().requireTable().partitions())
          .get(partition);
    }

    /** The taker has all rows for which there is no hint. */
    private void drop() {
      dropping = true;
      ranges.watch(next, end, DROP_LIST_BYTES, id -> true, range -> dropFrom(range, 0));
    }

    private void dropFrom(WatchedRange range, int from) {
      if (from < range.rows().size()) {
        int to = Math.min(range.rows().size(), from + ROWS_PER_COMMIT);
        range.drop(
            range.rows().subList(from, to),
            id -> ring().isForeign(id) && !ports.hintTable().isHeld(id),
            () -> ports.loop().schedule(1, () -> dropFrom(range, to)));
        return;
      }
      range.close();
      next = range.until();
      if (next.equals(end)) {
        group.remove(this);
      } else {
        drop();
      }
    }
  }

  /** Nobody knows whether the owners have such rows, so they are kept for them. */
  private void checkRows(PartitionTable now) {
    while (!checking && !unchecked.isEmpty()) {
      int partition = unchecked.remove();
      if (mayHaveForeignRows(partition)) {
        checking = true;
        check(
            StorageKey.startOf(partition, now.partitions()),
            StorageKey.endOf(partition, now.partitions()));
      }
    }
  }

  private boolean mayHaveForeignRows(int partition) {
    return ring().keyspaces().all().stream()
        .anyMatch(keyspace -> !ring().owners(partition, keyspace.n()).isSelfKeeper());
  }

  private void check(StorageKey from, StorageKey end) {
    if (from.equals(end)) {
      checking = false;
      PartitionTable now = table;
      if (now != null) {
        checkRows(now);
      }
      return;
    }
    ranges.versions(
        from,
        end,
        key -> true,
        page -> {
          boolean hasHinted = false;
          for (KeyedRow row : page.rows()) {
            if (ring().isForeign(row.entry()) && !ports.hintTable().isHeld(row.entry())) {
              ports.hints().keepForOwners(row.entry(), row.row());
              hasHinted = true;
            }
          }
          if (hasHinted) {
            whenHintsHaveRoom(() -> check(page.until(), end));
          } else {
            check(page.until(), end);
          }
        });
  }

  /** Hints are held in memory, and after n was lowered most rows may need them. */
  private void whenHintsHaveRoom(Runnable task) {
    if (ports.hintTable().targets().stream().mapToLong(ports.hintTable()::bytes).sum()
        < MAX_HINT_BYTES) {
      task.run();
    } else {
      ports.loop().schedule(BUSY_MILLIS, () -> whenHintsHaveRoom(task));
    }
  }
}
