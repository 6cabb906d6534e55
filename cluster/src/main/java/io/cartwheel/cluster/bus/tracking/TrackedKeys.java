package io.cartwheel.cluster.bus.tracking;

import io.cartwheel.cluster.bus.delivery.EventStreams;
import io.cartwheel.cluster.bus.delivery.Interests;
import io.cartwheel.cluster.memory.MemoryAccount;
import io.cartwheel.cluster.message.ClusterEvent;
import io.cartwheel.cluster.message.EventMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.replica.elements.ElementUpkeep;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Alarms;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Lifetimes;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Which nodes have read which of a shard's keys for clients that keep what they read. A node is
 * told once of the next change that is stored here, whether a write, a hint or a repair brings it;
 * a node that wants a prefix is told of every one. A key that is evicted or moves away is told as a
 * change too. {@link TrackingSweep} removes those that nobody reads any more. On the shard's loop
 * only.
 */
public final class TrackedKeys implements TrackingSweep.Table {
  /** What a key takes here besides its bytes. */
  private static final int OVERHEAD_BYTES = 124;

  /** What a key that expires takes on top of that. */
  private static final int ALARM_BYTES = 64;

  /** While partitions move, all keys are looked at no more often than this. */
  private static final int REVIEW_MILLIS = 200;

  private static final class Readers {
    /**
     * A bit for the index of each in {@link #askers}, modulo 64. So in a larger cluster a node may
     * hear of a key that it has not read.
     */
    private long nodes;

    private Alarms.@Nullable Alarm alarm;
  }

  private final Shard shard;
  private final RowStore rows;
  private final ElementUpkeep upkeep;
  private final Interests interests;
  private final EventStreams streams;
  private final Alarms alarms;
  private final TrackingSweep sweep;

  /** The oldest first. */
  private final Map<EntryId, Readers> tracked = new LinkedHashMap<>();

  /** The collections that have changed just now, and whether that is still to be told. */
  private final Map<EntryId, Boolean> changing = new LinkedHashMap<>();

  /** All nodes that have ever asked; null in the place of a forgotten gateway. */
  private final List<@Nullable NodeName> askers = new ArrayList<>();

  private final MemoryAccount memory;
  private final long maxBytes;
  private boolean reviewComes;

  public TrackedKeys(
      Shard shard,
      RowStore rows,
      ElementUpkeep upkeep,
      Interests interests,
      EventStreams streams,
      MemoryAccount memory,
      long maxBytes,
      int replicaTimeoutMillis) {
    this.shard = shard;
    this.rows = rows;
    this.upkeep = upkeep;
    this.interests = interests;
    this.streams = streams;
    this.alarms = new Alarms(shard, alarm -> tell(alarm.entry(), alarm.atMillis(), null));
    this.memory = memory;
    this.maxBytes = maxBytes;
    this.sweep = new TrackingSweep(shard, this, replicaTimeoutMillis);
  }

  public void onTrack(NodeName from, EventMessages.Track asked) {
    if (!rows.tryReadVersions(asked.entry(), stored -> track(from, asked, stored.row()))) {
      shard.send(from, new Message.Overloaded(asked.id()));
    }
  }

  private void track(NodeName from, EventMessages.Track asked, Row row) {
    Message refusal = shard.ring().refusal(from, asked);
    if (refusal != null) {
      shard.send(from, refusal);
      return;
    }
    changing.remove(asked.entry(), false);
    Readers readers = remember(asked.entry(), Lifetimes.nextMillis(row, asked.nowMillis()));
    if (!askers.contains(from)) {
      int free = askers.indexOf(null);
      if (free < 0) {
        askers.add(from);
      } else {
        askers.set(free, from);
      }
    }
    readers.nodes |= bitOf(askers.indexOf(from));
    sweep.onTracked(asked.entry());
    makeRoom();
    Runnable confirm = () -> shard.send(from, new EventMessages.Tracked(asked.id()));
    if (isHash(row)) {
      watchFields(Key.of(asked.entry()), confirm);
    } else {
      confirm.run();
    }
  }

  private static boolean isHash(Row row) {
    return !row.elements().isEmpty()
        && row.siblings().stream().anyMatch(head -> head.type() == Sibling.HASH);
  }

  /** The write that removes an expired field may come much later, as after a node's failure. */
  private void watchFields(Key key, Runnable done) {
    upkeep.findNextExpiry(
        key,
        millis -> {
          if (tracked.containsKey(key)) {
            var _ = remember(key, millis);
            makeRoom();
          }
          done.run();
        });
  }

  private static long bitOf(int asker) {
    return 1L << (asker % Long.SIZE);
  }

  public void onStaged(EntryId id, Row before, Row after) {
    boolean isFollowed = interests.isAnyPrefixWanted() && !interests.inChanges(id.key()).isEmpty();
    if (!isFollowed && (tracked.isEmpty() || !tracked.containsKey(id))) {
      return;
    }
    long nowMillis = shard.hybrid().expiry().nowMillis();
    if (!before.context().covers(after.context())
        || before.liveCount(nowMillis) != after.liveCount(nowMillis)) {
      // A request that only reads a hash may still remove its expired fields, which NOLOOP must not
      // hide: the reader's tracking ends here.
      tell(id, after.latestTime(), isOverdue(id, nowMillis) ? null : onlyWriter(before, after));
      if (!after.elements().isEmpty()) {
        onChanging(id, false);
      }
      long expiryMillis = Lifetimes.nextMillis(after, nowMillis);
      if (isFollowed && expiryMillis != Lifetimes.NEVER) {
        var _ = remember(id, expiryMillis);
        makeRoom();
      }
    } else if (isFollowed
        && Lifetimes.endsExpired(before, after, nowMillis)
        && shard.ring().heads(id)) {
      // It had no alarm if it was written before its prefix was wanted.
      tell(id, 0, null);
    }
  }

  private boolean isOverdue(EntryId id, long nowMillis) {
    Readers readers = tracked.get(id);
    return readers != null && readers.alarm != null && readers.alarm.atMillis() <= nowMillis;
  }

  /**
   * A write brings its elements together with their head, which tells for them all. Hints and
   * repair may bring one alone, long after that head.
   */
  public void onElementStaged(EntryId element, Row before, Row after) {
    if (isWatched(element) && !before.context().covers(after.context())) {
      onChanging(Key.of(element), true);
    }
  }

  /** Whether any client tracks the entry's key, by its name or by a prefix. */
  public boolean isWatched(EntryId id) {
    return (interests.isAnyPrefixWanted() && !interests.inChanges(id.key()).isEmpty())
        || (!tracked.isEmpty() && tracked.containsKey(Key.of(id)));
  }

  private void onChanging(EntryId key, boolean isUntold) {
    if (changing.isEmpty()) {
      shard.loop().execute(this::tellUntold);
    }
    changing.merge(key, isUntold, Boolean::logicalAnd);
  }

  private void tellUntold() {
    changing.forEach((key, isUntold) -> {
      if (isUntold) {
        tell(key, 0, null);
      }
    });
    changing.clear();
  }

  /**
   * The request that has made one row of the other; null if more than one dot lies between them.
   */
  private static @Nullable RequestId onlyWriter(Row before, Row after) {
    if (after.count() != 1) {
      return null;
    }
    Sibling only = after.sibling(0);
    return before.context().covers(after.context().before(only.dot())) ? only.request() : null;
  }

  private Readers remember(EntryId id, long expiryMillis) {
    Readers readers = tracked.get(id);
    if (readers == null) {
      readers = new Readers();
      tracked.put(id, readers);
      memory.add(OVERHEAD_BYTES + (long) id.key().length);
    }
    if (expiryMillis < (readers.alarm == null ? Lifetimes.NEVER : readers.alarm.atMillis())) {
      cancelAlarm(readers);
      readers.alarm = alarms.set(expiryMillis, id);
      memory.add(ALARM_BYTES);
    }
    return readers;
  }

  private void cancelAlarm(Readers readers) {
    if (readers.alarm != null) {
      alarms.cancel(readers.alarm);
      memory.add(-ALARM_BYTES);
    }
  }

  private void makeRoom() {
    while (memory.bytes() > maxBytes) {
      tell(tracked.keySet().iterator().next(), 0, null);
    }
  }

  /** Tells all whom it concerns, and forgets the key. */
  private void tell(EntryId id, long time, @Nullable RequestId writer) {
    SortedSet<NodeName> nodes = interests.inChanges(id.key());
    nodes.addAll(readersOf(id));
    forget(id);
    ClusterEvent changed = new ClusterEvent.Changed(id, time, writer);
    nodes.forEach(node -> streams.tell(node, changed));
  }

  private void forget(EntryId id) {
    Readers readers = tracked.remove(id);
    if (readers != null) {
      memory.add(-OVERHEAD_BYTES - (long) id.key().length);
      cancelAlarm(readers);
    }
  }

  @Override
  public int size() {
    return tracked.size();
  }

  @Override
  public EntryId rotate() {
    EntryId oldest = tracked.keySet().iterator().next();
    tracked.put(oldest, Objects.requireNonNull(tracked.remove(oldest)));
    return oldest;
  }

  @Override
  public List<NodeName> readersOf(EntryId id) {
    Readers readers = tracked.get(id);
    List<NodeName> nodes = new ArrayList<>();
    for (int i = 0; readers != null && i < askers.size(); i++) {
      NodeName asker = askers.get(i);
      if (asker != null && (readers.nodes & bitOf(i)) != 0) {
        nodes.add(asker);
      }
    }
    return nodes;
  }

  @Override
  public void release(EntryId id, Set<NodeName> gone) {
    Readers readers = tracked.get(id);
    if (readers == null) {
      return;
    }
    readers.nodes =
        readersOf(id).stream()
            .filter(node -> !gone.contains(node))
            .mapToLong(node -> bitOf(askers.indexOf(node)))
            .reduce(0, (a, b) -> a | b);
    // A node that follows its prefix still needs the alarm.
    if (readers.nodes == 0 && (readers.alarm == null || interests.inChanges(id.key()).isEmpty())) {
      forget(id);
    }
  }

  /** The next asker inherits the gateway's bit, and at worst hears of keys that it has not read. */
  public void onForgotten(NodeName gateway) {
    int index = askers.indexOf(gateway);
    if (index >= 0) {
      askers.set(index, null);
    }
  }

  /** Keys may have moved away; their changes would not be seen here. */
  public void onRing() {
    if (!reviewComes && !tracked.isEmpty()) {
      reviewComes = true;
      shard.loop().schedule(REVIEW_MILLIS, this::review);
    }
  }

  private void review() {
    reviewComes = false;
    tracked.keySet().stream()
        .filter(shard.ring()::isForeign)
        .toList()
        .forEach(id -> tell(id, 0, null));
  }
}
