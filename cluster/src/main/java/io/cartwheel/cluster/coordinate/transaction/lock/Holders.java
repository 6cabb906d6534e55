package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.transaction.lock.LockRecovery.Fate;
import io.cartwheel.cluster.memory.OverdraftBudget;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.TransactionMessages.Lock;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.shard.KeyLocks;
import io.cartwheel.cluster.shard.Promises;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The attempts that hold locks at one shard, and which locks. On the shard's loop only. */
final class Holders {
  /** What a lock takes in memory besides its key. */
  private static final int LOCK_BYTES = 384;

  /** So many ended attempts are remembered; a later request for a lock is left to recovery. */
  private static final int ENDED = 4_096;

  /** A lock, with its grant if this node is the key's coordinator. */
  private static final class Held {
    private final Key key;
    private final KeyLocks.Lock lock;
    private final OverdraftBudget<Attempt>.Account memory;
    private long bytes;

    /** The key's n at the executor; during a change this node may know another. */
    private final int copies;

    private @Nullable Grant grant;
    private boolean isStored;

    /** For a key that the attempt has read without a grant. */
    private @Nullable ActorLoan loan;

    private Held(
        Key key,
        KeyLocks.Lock lock,
        OverdraftBudget<Attempt>.Account memory,
        long bytes,
        int copies) {
      this.copies = copies;
      this.key = key;
      this.lock = lock;
      this.memory = memory;
      this.bytes = bytes;
    }

    private @Nullable ActorLoan loan() {
      return grant != null ? grant.loan() : loan;
    }

    private void resize(long newBytes) {
      memory.add(newBytes - bytes);
      bytes = newBytes;
    }
  }

  private static final class Holder {
    private final Map<Integer, Map<Key, Held>> byPartition = new LinkedHashMap<>(4);
    private final OverdraftBudget<Attempt>.Account memory;

    /** Watches over the locks that are in memory only; null until there is one. */
    private @Nullable LockRecovery recovery;

    /** The same for the stored locks. */
    private @Nullable StrictRecovery strict;

    Holder(OverdraftBudget<Attempt>.Account memory) {
      this.memory = memory;
    }

    void stopRecovery() {
      if (recovery != null) {
        recovery.stop();
      }
      if (strict != null) {
        strict.stop();
      }
    }

    Stream<Held> stored() {
      return byPartition.values().stream()
          .flatMap(locks -> locks.values().stream())
          .filter(held -> held.isStored);
    }

    List<Key> storedKeys() {
      return stored().map(held -> held.key).toList();
    }

    void setBlocked(boolean isBlocked) {
      stored().forEach(held -> held.lock.setBlocked(isBlocked));
    }
  }

  private final RequestShard shard;
  private final Promises promises;
  private final LoanRetirements retirements = new LoanRetirements();
  private final AwaitedNodes awaited;
  private final OverdraftBudget<Attempt> budget;
  private final Map<RequestId, Holder> holders = new LinkedHashMap<>();
  private final Set<RequestId> ended = new LinkedHashSet<>();

  Holders(
      RequestShard shard,
      OverdraftBudget<Attempt> budget,
      Promises promises,
      AwaitedNodes awaited) {
    this.awaited = awaited;
    this.promises = promises;
    this.shard = shard;
    this.budget = budget;
  }

  /** Locks a free key; returns false if there is no memory for that. */
  boolean tryLock(Attempt attempt, int partition, Key key, int copies, boolean isCoordinator) {
    long bytes = lockBytes(key) + (isCoordinator ? Grant.PINNED_BYTES : 0);
    OverdraftBudget<Attempt>.Account memory = accountOf(attempt);
    if (!memory.take(bytes)) {
      return false;
    }
    Held held = new Held(key, shard.locks().lock(key, attempt), memory, bytes, copies);
    if (attempt.isStrict() && shard.ring().keyspaces().isStrict(key)) {
      new StoredLock(key, attempt, copies).putInto(promises);
      held.isStored = true;
    }
    add(attempt, partition, held);
    return true;
  }

  /** Sets a lock of a previous process again, whatever memory it takes. */
  void restore(StoredLock stored, int partition) {
    Key key = stored.key();
    Held held =
        new Held(
            key,
            shard.locks().lock(key, stored.attempt()),
            accountOf(stored.attempt()),
            0,
            stored.copies());
    held.resize(lockBytes(key));
    held.lock.onRestored();
    held.isStored = true;
    add(stored.attempt(), partition, held);
  }

  private OverdraftBudget<Attempt>.Account accountOf(Attempt attempt) {
    Holder holder = holders.get(attempt.id());
    return holder == null ? budget.open(attempt) : holder.memory;
  }

  private void add(Attempt attempt, int partition, Held held) {
    RequestId id = attempt.id();
    Holder holder = holders.computeIfAbsent(id, any -> new Holder(held.memory));
    holder
        .byPartition
        .computeIfAbsent(partition, any -> new LinkedHashMap<>(4))
        .put(held.key, held);
    if (held.isStored && holder.strict == null) {
      holder.strict =
          new StrictRecovery(
                  shard,
                  attempt,
                  awaited,
                  holder::storedKeys,
                  holder::setBlocked,
                  () -> breakLocks(id, Fate.ENDED))
              .start();
    } else if (!held.isStored && holder.recovery == null) {
      Predicate<Held> isInMemory = lock -> !lock.isStored;
      holder.recovery =
          new LockRecovery(shard, attempt.lenient(), fate -> breakLocks(id, fate, isInMemory))
              .start();
    }
  }

  /** Runs the task once the attempt's lock of a key outlasts all that the key's rows would. */
  void whenStored(Lock asked, Runnable task) {
    if (isStored(asked)) {
      shard.rows().whenStored(needsSync(asked) ? Durability.SYNCED : Durability.BUFFERED, task);
    } else {
      task.run();
    }
  }

  /** Whether the attempt's lock of a key counts only once it is on the disk. */
  boolean needsSync(Lock asked) {
    return shard.ring().keyspaces().of(asked.key()).fsync() == Keyspace.Fsync.ALWAYS
        && isStored(asked);
  }

  private boolean isStored(Lock asked) {
    Held held = heldIn(asked.attempt().id(), asked.partition()).get(asked.key());
    return held != null && held.isStored;
  }

  /** Whether the attempt has locked a strict key here, and still holds locks. */
  boolean isStrict(RequestId attempt) {
    Holder holder = holders.get(attempt);
    return holder != null && holder.strict != null;
  }

  /** As {@link StrictRecovery#unblock}, for all attempts. */
  int unblock() {
    int freed = 0;
    for (Holder holder : List.copyOf(holders.values())) {
      freed += holder.strict == null ? 0 : holder.strict.unblock();
    }
    return freed;
  }

  private static long lockBytes(Key key) {
    return (long) LOCK_BYTES + key.bytes().length;
  }

  private Map<Key, Held> heldIn(RequestId attempt, int partition) {
    Holder holder = holders.get(attempt);
    return holder == null ? Map.of() : holder.byPartition.getOrDefault(partition, Map.of());
  }

  boolean holds(RequestId attempt, int partition, Key key) {
    return heldIn(attempt, partition).containsKey(key);
  }

  boolean holdsAny(RequestId attempt, int partition) {
    return !heldIn(attempt, partition).isEmpty();
  }

  /** The attempts that hold a lock in the partition. */
  List<Attempt> attemptsIn(int partition) {
    return holders.keySet().stream()
        .flatMap(attempt -> heldIn(attempt, partition).values().stream().limit(1))
        .map(held -> held.lock.holder())
        .toList();
  }

  /** Makes this node the coordinator of a key that the attempt holds. */
  Grant grant(RequestId attempt, int partition, Key key) {
    Held held = Objects.requireNonNull(heldIn(attempt, partition).get(key));
    if (held.grant == null) {
      held.grant = new Grant(shard, key, bytes -> held.resize(lockBytes(key) + bytes));
    }
    return held.grant;
  }

  /** Null unless the attempt holds the key, with this node as its coordinator. */
  @Nullable Grant findGrant(RequestId attempt, int partition, Key key) {
    Held held = heldIn(attempt, partition).get(key);
    return held == null ? null : held.grant;
  }

  /** Lends this node's actor for a key; returns false if the attempt does not hold it any more. */
  boolean lend(RequestId attempt, int partition, Key key, Dot first) {
    Held held = heldIn(attempt, partition).get(key);
    if (held != null && held.loan == null) {
      held.loan = new ActorLoan(shard, key, first);
    }
    return held != null;
  }

  /** Null unless the attempt holds the key, and has this node's actor. */
  @Nullable ActorLoan findLoan(RequestId attempt, int partition, Key key) {
    Held held = heldIn(attempt, partition).get(key);
    return held == null ? null : held.loan();
  }

  /** The attempt has committed or aborted, and gets no more locks. */
  void onEnded(RequestId attempt) {
    if (ended.add(attempt) && ended.size() > ENDED) {
      ended.remove(ended.iterator().next());
    }
  }

  boolean hasEnded(RequestId attempt) {
    return ended.contains(attempt);
  }

  /** The attempt's locks in a partition on keys with so many copies. */
  private List<Held> share(RequestId attempt, int partition, int copies) {
    Map<Key, Held> all = heldIn(attempt, partition);
    if (all.isEmpty()) {
      return List.of();
    }
    List<Held> share = new ArrayList<>(all.values());
    share.removeIf(held -> held.copies != copies);
    return share;
  }

  /** Rows for these locks are about to be merged. */
  void beforeMerge(RequestId attempt, int partition, int copies, boolean isLast) {
    for (Held held : heldIn(attempt, partition).values()) {
      if (held.copies != copies) {
        continue;
      }
      if (held.lock.isPartlyMerged()) {
        // An earlier slice has prepared them all. Keys of one slot can fill hundreds of slices.
        return;
      }
      if (held.grant != null) {
        held.grant.dropSnapshot();
      }
      if (!isLast) {
        held.lock.onPartlyMerged();
      }
    }
  }

  /** Ends the attempt's locks in a partition on keys with so many copies. */
  void unlock(RequestId attempt, int partition, int copies) {
    List<Held> share = share(attempt, partition, copies);
    if (share.isEmpty()) {
      return;
    }
    Holder holder = Objects.requireNonNull(holders.get(attempt));
    Map<Key, Held> inPartition = heldIn(attempt, partition);
    for (Held held : share) {
      inPartition.remove(held.key);
      if (held.grant != null) {
        held.grant.release();
      }
    }
    if (inPartition.isEmpty()) {
      holder.byPartition.remove(partition);
    }
    forgetIfEmpty(attempt, holder);
    free(share);
  }

  /** Ends all the attempt's locks without its rows, which may exist. */
  void breakLocks(RequestId attempt, Fate fate) {
    breakLocks(attempt, fate, any -> true);
  }

  /** The same for some keys, whose rows are lost. */
  void breakLocksOf(RequestId attempt, Set<EntryId> keys) {
    breakLocks(attempt, Fate.UNKNOWN, held -> keys.contains(held.key));
  }

  private void breakLocks(RequestId attempt, Fate fate, Predicate<Held> which) {
    Holder holder = holders.get(attempt);
    if (holder == null) {
      return;
    }
    onEnded(attempt);
    List<Held> broken = new ArrayList<>();
    holder.byPartition.forEach((partition, locks) -> {
      locks.values().stream().filter(which).forEach(broken::add);
      if (locks.values().removeIf(which)) {
        onBroken(partition, fate);
      }
    });
    holder.byPartition.values().removeIf(Map::isEmpty);
    forgetIfEmpty(attempt, holder);
    shard.metrics().transactions.brokenLocks.inc(broken.size());
    broken.forEach(this::breakLock);
  }

  private void onBroken(int partition, Fate fate) {
    if (fate == Fate.UNKNOWN) {
      shard.freshness().onLockLost(partition);
    } else {
      shard.freshness().onMissed(partition);
    }
  }

  private void forgetIfEmpty(RequestId attempt, Holder holder) {
    if (holder.byPartition.isEmpty()) {
      holders.remove(attempt);
      holder.stopRecovery();
    }
  }

  private void breakLock(Held held) {
    ActorLoan loan = held.loan();
    if (held.grant != null) {
      held.grant.close();
    }
    if (loan == null) {
      free(List.of(held));
    } else {
      retirements.add(loan, () -> free(List.of(held)));
    }
  }

  private void free(List<Held> locks) {
    List<Key> keys = new ArrayList<>(locks.size());
    for (Held held : locks) {
      held.resize(0);
      keys.add(held.key);
      if (held.isStored) {
        StoredLock.remove(promises, held.key);
      }
    }
    shard.locks().unlock(keys);
  }
}
