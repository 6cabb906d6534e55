package io.cartwheel.cluster.restore;

import io.cartwheel.cluster.collection.FirstWrite;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.replica.RecordMerge;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.request.RequestEvents;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.InSyncState;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Stores a restore's keys in one shard. Each operation ends when its keys are committed, with the
 * {@linkplain RestoredKey#index indexes} of those that the tool must write by command. On the
 * shard's loop only.
 */
public final class RestoreShard {
  private static final int LOCK_POLL_MILLIS = 10;

  /** After so many polls, a locked key is left to a command, which can wait for longer. */
  private static final int MAX_LOCK_POLLS = 200;

  // Shared with the node's service.
  final Shard shard;
  final RowStore rows;
  final RequestEvents events;
  final ConcurrentWrites concurrent = new ConcurrentWrites();

  private final Ring ring;
  private final InSyncState inSync;

  public RestoreShard(Shard shard, RowStore rows, InSyncState inSync, RequestEvents events) {
    this.shard = shard;
    this.rows = rows;
    this.events = events;
    this.ring = shard.ring();
    this.inSync = inSync;
    rows.listen(concurrent);
  }

  /**
   * Stores the keys that have neither a row nor a lock at this node, their first owner. Clients'
   * writes pass here too, so each either is the reason to decline a key, or sees it.
   */
  void create(FirstWrite write, List<RestoredKey> keys, Consumer<BitSet> done) {
    BitSet declined = new BitSet();
    BiPredicate<RestoredKey, StoredRow> admits =
        (one, head) -> {
          boolean isFree = head.isAbsent() && shard.locks().get(one.key()) == null;
          declined.set(one.index(), !(isFree && mayCreate(one.key())));
          return !declined.get(one.index());
        };
    merge(write, keys, admits, () -> done.accept(declined));
  }

  /**
   * The other owners report a write that this one has missed, but a fallback cannot. Only commands
   * publish keyspace events.
   */
  private boolean mayCreate(Key key) {
    Owners owners = ring.ownersOf(key);
    return owners.ownPlace() == 0
        && ring.hintsAtFallbacks(owners.partition()).isEmpty()
        && !ring.holdsWrites()
        && !events.areWanted();
  }

  /**
   * Stores keys that their first owner has created. A key is reported if a write has passed that
   * owner over, and so is concurrent with the restore's.
   */
  void copy(FirstWrite write, List<RestoredKey> keys, Consumer<BitSet> done) {
    List<RestoredKey> kept = keys.stream().filter(one -> !ring.isForeign(one.key())).toList();
    copy(write, kept, new BitSet(), MAX_LOCK_POLLS, done);
  }

  private void copy(
      FirstWrite write,
      List<RestoredKey> keys,
      BitSet conflicts,
      int pollsLeft,
      Consumer<BitSet> done) {
    List<RestoredKey> locked = new ArrayList<>();
    BiPredicate<RestoredKey, StoredRow> admits =
        (one, head) -> {
          boolean isKnown = write.isKnownTo(head.row());
          // Only the lock's end shows whether its transaction has read the key from another owner.
          boolean isLocked = shard.locks().get(one.key()) != null;
          if (isLocked && pollsLeft > 0 && (head.isAbsent() || isUnchanged(head, write))) {
            locked.add(one);
            return false;
          }
          if (isKnown ? concurrent.include(one.key(), write) : !head.isAbsent() || isLocked) {
            conflicts.set(one.index());
          }
          return true;
        };
    Runnable stored =
        () -> {
          if (locked.isEmpty()) {
            done.accept(conflicts);
          } else {
            shard
                .loop()
                .schedule(
                    LOCK_POLL_MILLIS, () -> copy(write, locked, conflicts, pollsLeft - 1, done));
          }
        };
    merge(write, keys, admits, stored);
  }

  /** Repair can bring the restore's write under a lock whose transaction has not seen it. */
  private static boolean isUnchanged(StoredRow head, FirstWrite write) {
    return head.row().holdsOnly(write.actor(), 1);
  }

  /**
   * Stores keys that may have reached only some owners, if this node keeps them or coordinates for
   * their owners. The commands that write them again then overwrite that version everywhere.
   */
  void settle(FirstWrite write, List<RestoredKey> keys, Consumer<BitSet> done) {
    List<RestoredKey> own = new ArrayList<>();
    for (RestoredKey one : keys) {
      Owners owners = ring.ownersOf(one.key());
      if (!owners.isSelfKeeper() && owners.reachableBefore(shard.health()::isReachable) != null) {
        continue;
      }
      if (shard.health().isDiskLow(shard.self())) {
        // A replica that is not current reads its peers before it overwrites a key.
        inSync.onMissed(owners.partition());
      } else {
        own.add(one);
      }
    }
    merge(write, own, (one, head) -> true, () -> rows.whenOnDisk(() -> done.accept(new BitSet())));
  }

  /** A replica that is not current exchanges its rows with all owners that it can reach. */
  void repair(int partition) {
    inSync.onMissed(partition);
  }

  private void merge(
      FirstWrite write,
      List<RestoredKey> keys,
      BiPredicate<RestoredKey, StoredRow> admits,
      Runnable stored) {
    List<Item> items = keys.stream().map(one -> new Item(write, one, admits)).toList();
    new RecordMerge(shard.loop(), rows, items, stored).start();
  }

  private record Item(FirstWrite write, RestoredKey one, BiPredicate<RestoredKey, StoredRow> rule)
      implements RecordMerge.Item {
    @Override
    public Key key() {
      return one.key();
    }

    @Override
    public Pack rows() {
      return write.rowsOf(one.type(), one.value(), one.expiryMillis(), one.elements());
    }

    @Override
    public boolean admits(StoredRow head) {
      return rule.test(one, head);
    }
  }
}
