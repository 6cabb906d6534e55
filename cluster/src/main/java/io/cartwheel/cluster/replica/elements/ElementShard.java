package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.CollectionMetadata;
import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.memory.CacheMemory;
import io.cartwheel.cluster.memory.CacheStats;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.cache.RecordCache;
import io.cartwheel.cluster.replica.rows.commit.SecondaryIndex;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.InSyncState;
import io.cartwheel.cluster.shard.LocalElements;
import io.cartwheel.cluster.shard.OptimisticReads;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.ShardService;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.WriteBatch;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The collections of one shard. Hears of every staged row, and has the index of its key follow
 * before the commit: so elements, orders and sizes are always in one batch. If a page for that must
 * be read from the disk, the commit waits. Keys that were used last stay open, within a bound on
 * their bytes. Merges and digest reads of small collections open no key ({@link ClosedKeys}). On
 * the shard's loop only.
 */
public final class ElementShard implements LocalElements, RowStore.ElementIndexes, SecondaryIndex {
  /** Fewer dead rows of a collection that lives on are left to the pass over all rows. */
  private static final int LEAST_SWEPT_AT_ONCE = 256;

  /**
   * Once so many others have been opened, a small collection is closed unless it is busy: objects
   * that die young cost the garbage collector nothing.
   */
  private static final int YOUNG_KEYS = 256;

  /**
   * A sweep of a busy queue passes over all that the engine has not compacted yet, so it waits for
   * so many more.
   */
  private static final int MAX_DEAD_AT_REST = 8_192;

  private static final int BUSY_USES = 16;

  private final ElementPorts ports;
  private final int partitions;
  private final IndexCacheSize size;
  private final PinnedKey.Common common = new Common();

  /** The one that was used last comes last. */
  private final Map<Key, PinnedKey> open = new LinkedHashMap<>(16, 0.75f, true);

  private final ArrayDeque<PinnedKey> young = new ArrayDeque<>();

  private final ClosedKeys closed;
  private final KeyStates states;

  /** The stored roots of some indexes. An open key is many objects, and here it is none. */
  private final RecordCache roots;

  private final PageJournal.Budget journals;
  private Set<PinnedKey> changed = new LinkedHashSet<>();
  private final Sweeps sweeps;
  private final long[] departureTimes;
  private ObjLongConsumer<Key> onDue = (key, millis) -> {};

  private long lastName;
  private int openedSinceTrim;
  private boolean trimComes;

  /**
   * @param cacheBytes about how much stays on the heap of indexes that nobody is using
   */
  public ElementShard(ElementPorts ports, int partitions, long cacheBytes, CacheMemory caches) {
    this.ports = ports;
    this.partitions = partitions;
    this.sweeps = new Sweeps(ports);
    this.roots = new RecordCache(cacheBytes / 2);
    this.size = new IndexCacheSize(cacheBytes, roots, caches);
    this.journals = new PageJournal.Budget(cacheBytes / 2);
    this.closed = new ClosedKeys(ports, cacheBytes / 8, size::add);
    this.states = new KeyStates(ports, this::open, this::closedOrOpen);
    this.departureTimes = new long[partitions];
    this.lastName = ports.shard().incarnation() >>> 1;
  }

  /** The part that answers peers. */
  public ShardService answers(InSyncState inSync) {
    return new ElementAnswers(ports, inSync, this::open, states);
  }

  /** The part that serves optimistic transactions. */
  public OptimisticReads optimisticReads() {
    return new CachedKeys(
        ports,
        states,
        key -> isOpen(key) || closed.findChanged(key) != null,
        common::departureTime);
  }

  /** Tells the listener of keys that may have to be settled, and from when; 0 for now. */
  public void listen(ObjLongConsumer<Key> listener) {
    onDue = listener;
  }

  private PinnedKey open(Key key) {
    PinnedKey held = openUncounted(key);
    if (held.uses++ > 0) {
      size.onOpenHit();
    }
    return held;
  }

  /** For a look-up that is only a part of some use. */
  private PinnedKey openUncounted(Key key) {
    PinnedKey held = open.get(key);
    if (held != null) {
      return held;
    }
    ClosedKey known = closed.remove(key);
    return openFrom(known != null ? known : unread(key));
  }

  private ClosedKey unread(Key key) {
    return new ClosedKey(new KeyLayout(ports, key), new ChangeRun(common::nextName));
  }

  private PinnedKey openFrom(ClosedKey key) {
    PinnedKey held = new PinnedKey(ports, key, roots, journals, common);
    held.open.start();
    young.add(held);
    openedSinceTrim++;
    open.put(held.key(), held);
    count(held);
    return held;
  }

  /**
   * The key if it can stay closed; null if it is open, or is unpacked or cold and has been opened.
   */
  private @Nullable ClosedKey closedOrOpen(Key key) {
    if (isOpen(key)) {
      return null;
    }
    ClosedKey known = closed.find(key);
    if (known != null) {
      return known;
    }
    ClosedKey read = unread(key);
    // A cached root shows that the key is unpacked, without a read of its record.
    if (roots.get(key, (bytes, from, length) -> true) == null) {
      read.layout.lookUp();
    }
    if (!read.layout.isPacked()) {
      openFrom(read);
      return null;
    }
    closed.add(read);
    return read;
  }

  @Override
  public Held hold(Key key) {
    PinnedKey held = open(key);
    held.open.hold();
    if (held.open.catchUp()) {
      held.peers.lookForSpent(held.open.index());
    }
    return held;
  }

  @Override
  public OptionalLong digestIfResident(Key key) {
    return states.digestIfResident(key);
  }

  boolean isOpen(Key key) {
    return open.containsKey(key);
  }

  /** As {@link Held#pull}. */
  public void pull(Key key, NodeName peer, Consumer<Boolean> done) {
    open(key).pull(peer, done);
  }

  /** Finds out whether no element of a key is stored, live or dead. */
  public void isVacant(Key key, Consumer<Boolean> then) {
    open(key).open.read(ElementIndex::isVacant, then);
  }

  /** Finds out whether something lives in each of a key's stored elements. */
  public void isAllLive(Key key, Consumer<Boolean> then) {
    open(key).open.read(index -> index.dead() == 0, then);
  }

  /** Counts the elements that live. */
  public void countLive(Key key, LongConsumer then) {
    open(key).open.read(ElementIndex::live, then::accept);
  }

  /** For a key whose row has just been staged: whether the commit drops its dead elements. */
  public boolean isPacked(Key key) {
    PinnedKey held = open.get(key);
    return held == null || held.open.layout.isPacked();
  }

  /**
   * Has the rows below a floor swept without pauses, for a cache that needs their room.
   *
   * @param isUnderWay told false once they are gone, or if a snapshot keeps them
   */
  public void hurrySweep(Key key, Frontier floor, Consumer<Boolean> isUnderWay) {
    PinnedKey held = open(key);
    held.open.read(
        index -> index,
        index -> {
          boolean isDue =
              !held.sweptBelow.covers(floor)
                  && !held.snapshots.isAnyBelow(index.context().floor())
                  && (!held.sifter.isSifted(index) || index.needsSweep());
          held.isSweepUrgent = isDue;
          if (isDue && held.sifter.isSifted(index)) {
            sweeps.offer(held, index.dead());
          }
          isUnderWay.accept(isDue);
        });
  }

  /** Whether so many collections wait for their sweeps that the pass over all rows should wait. */
  public boolean hasSweepBacklog() {
    return sweeps.hasBacklog();
  }

  /** What {@link #tend} has found. */
  public interface Tended {
    /**
     * @param leaving how many dead rows and expired fields it has set on their way out
     * @param dueMillis from when on the key needs tending again, unless it changes
     */
    void accept(long leaving, long dueMillis);
  }

  /** Takes up what is left to do for a key; for the pass over all rows. */
  public void tend(Key key, Row head, Tended done) {
    PinnedKey held = open(key);
    held.open.layout.bypassCache();
    long nowMillis = ports.shard().hybrid().expiry().nowMillis();
    held.open.read(
        index -> index.expired(nowMillis),
        expired -> {
          ElementIndex index = held.open.index();
          long queued = look(held, index, true);
          boolean agrees = CollectionMetadata.agrees(head, index, nowMillis);
          if (!agrees) {
            onDue.accept(key, 0);
          }
          boolean isAtRest =
              agrees
                  && held.sifter.isSifted(index)
                  && !index.needsSweep()
                  && !held.open.pages.hasJournal();
          Ring ring = ports.shard().ring();
          long leaving = queued + (expired > 0 && ring.isWhole() && ring.heads(key) ? expired : 0);
          held.open.read(
              ElementIndex::nextExpiryMillis,
              millis -> done.accept(leaving, isAtRest ? millis : 0));
        });
  }

  /** How many dead rows. A sweep reads all rows: so it costs each removal only a few. */
  private static long worthASweep(PinnedKey held, ElementIndex index) {
    return LEAST_SWEPT_AT_ONCE + index.live() / 2 + 2 * held.sweptDead;
  }

  /**
   * @param isEager whether even a few dead rows are swept, unless the key rests
   * @return how many dead rows it has queued for a sweep
   */
  private long look(PinnedKey held, ElementIndex index, boolean isEager) {
    long dead = index.dead();
    long nowNanos = ports.shard().nanos();
    boolean isQueued =
        held.sifter.isSifted(index)
            && index.needsSweep()
            && (dead
                    >= worthASweep(held, index)
                        + (nowNanos < held.justSweptUntilNanos ? MAX_DEAD_AT_REST : 0)
                || (isEager && nowNanos >= held.restsUntilNanos))
            && sweeps.offer(held, dead);
    held.open.read(ElementIndex::nextExpiryMillis, millis -> onNextExpiry(held.key(), millis));
    return isQueued ? dead : 0;
  }

  private void onPackStored(KeyLayout layout) {
    onNextExpiry(layout.key(), layout.committed().nextExpiryMillis());
  }

  private void onNextExpiry(Key key, long millis) {
    if (millis != Long.MAX_VALUE) {
      onDue.accept(key, millis);
    }
  }

  @Override
  public boolean onStaging(EntryId id, StoredRow before, StoredRow after) {
    boolean isString =
        id instanceof Key && before.row().elements().isEmpty() && after.row().elements().isEmpty();
    Key key = Key.of(id);
    if (!isString
        && id instanceof Key
        && (after.row().count() > 1 || after.row().hasSparedElements())) {
      onDue.accept(key, 0);
    }

    ClosedKey packed = isString ? closed.findChanged(key) : closedOrOpen(key);
    if (packed != null && packed.accepts(before, after)) {
      closed.stage(packed, id, after);
      return true;
    }

    PinnedKey held =
        !isString || packed != null ? open(key) : open.isEmpty() ? null : open.get(key);
    if (held == null) {
      return false;
    }
    boolean isTaken = held.open.take(id, after, isString);
    if (held.onStaged(id, before, after) && !isString) {
      departureTimes[id.partition(partitions)] = ports.shard().hybrid().now();
    }
    if (!isString && id instanceof Key && deletes(before.row(), after.row())) {
      held.isDeleted = true;
    }
    return isTaken;
  }

  /** Whether a change of a key's row ends a collection other than by removing its last element. */
  private static boolean deletes(Row before, Row after) {
    return !before.elements().floor().covers(after.elements().floor())
        && after.count() > 0
        && !after.sibling(0).isCollection()
        && !(after.sibling(0).type() == Sibling.EMPTIED
            && after.sibling(0).form() == Sibling.Form.TOMBSTONE);
  }

  @Override
  public @Nullable StoredRow findPacked(EntryId id) {
    Key key = Key.of(id);
    ClosedKey packed = closedOrOpen(key);
    if (packed != null) {
      return packed.layout.find(id);
    }
    OpenKey opened = openUncounted(key).open;
    opened.load();
    return opened.layout.find(id);
  }

  @Override
  public boolean isReadingRecord(Key key) {
    PinnedKey held = open.get(key);
    return held != null && held.open.layout.isFetching();
  }

  @Override
  public boolean isUnpacked(ElementId id) {
    PinnedKey held = open.get(Key.of(id));
    return held != null && held.open.layout.isUnpacked();
  }

  @Override
  public void whenFormKnown(EntryId id, Runnable task) {
    OpenKey key = openUncounted(Key.of(id)).open;
    key.use();
    key.load();
    key.layout.whenKnown(
        () -> {
          task.run();
          key.leave();
        });
  }

  @Override
  public boolean lack(ElementId id) {
    PinnedKey held = open.get(Key.of(id));
    return held != null && held.open.lacks(id.element());
  }

  @Override
  public boolean keepOldRowOf(ElementId id) {
    PinnedKey held = open.get(Key.of(id));
    return held != null && !held.snapshots.isEmpty();
  }

  @Override
  public boolean catchUp() {
    closed.prepareCommit(this::open);
    boolean hasCaughtUp = true;
    for (PinnedKey held : changed) {
      hasCaughtUp &= held.open.prepareCommit();
    }
    return hasCaughtUp;
  }

  @Override
  public boolean hasChanged() {
    return !changed.isEmpty() || closed.hasChanged();
  }

  @Override
  public void addChangesTo(WriteBatch batch) {
    closed.write();
    for (PinnedKey held : changed) {
      held.open.addChangesTo(batch);
    }
  }

  @Override
  public void onCommitted() {
    for (ClosedKey key : closed.onCommitted()) {
      onPackStored(key.layout);
    }
    if (changed.isEmpty()) {
      return;
    }
    Set<PinnedKey> committed = changed;
    changed = new LinkedHashSet<>();
    for (PinnedKey held : committed) {
      held.onCommitted();
      if (held.open.hasIndex()) {
        ElementIndex index = held.open.index();
        look(held, index, held.isDeleted);
        held.repacker.onCommitted(index);
      } else {
        onPackStored(held.open.layout);
      }
      held.isDeleted = false;
      count(held);
    }
  }

  public CacheStats cacheStats() {
    return size;
  }

  /** Evicts indexes that exceed the node's present limit; returns whether there may be more. */
  public boolean shrink() {
    size.updateLimit();
    trimIfDue();
    return roots.shrink();
  }

  private void count(PinnedKey held) {
    long bytes = held.open.sizeBytes();
    size.add(bytes - held.countedBytes);
    held.countedBytes = bytes;
    trimIfDue();
  }

  private void trimIfDue() {
    if ((size.excessBytes() > 0 || young.size() > YOUNG_KEYS) && !trimComes) {
      trimComes = true;
      ports.loop().atTurnEnd(EventLoop.Phase.FLUSH, this::trim);
    }
  }

  /** Not in the midst of a step, which may count on what it has just seen. */
  private void trim() {
    // A large transaction holds thousands of keys open, too many to look at in every turn.
    int surplus = Math.min(young.size() - YOUNG_KEYS, YOUNG_KEYS + 2 * openedSinceTrim);
    openedSinceTrim = 0;
    for (; surplus > 0; surplus--) {
      PinnedKey held = young.remove();
      if (held.uses >= BUSY_USES || held.open.pages.sizeBytes() > 0) {
        continue;
      }
      if (!held.open.mayClose()) {
        // With many requests under way, most are still in use by now.
        young.add(held);
      } else if (open.remove(held.key(), held)) {
        size.add(-held.countedBytes);
      }
    }

    for (Iterator<PinnedKey> oldest = open.values().iterator();
        oldest.hasNext() && size.excessBytes() > 0; ) {
      PinnedKey held = oldest.next();
      if (held.open.mayForgetPages()) {
        held.open.pages.forget(size.excessBytes());
        count(held);
      }
      if (size.excessBytes() > 0 && held.open.mayClose()) {
        oldest.remove();
        size.add(-held.countedBytes);
      }
    }
    trimComes = false;
  }

  private final class Common implements PinnedKey.Common {
    @Override
    public void onChanged(PinnedKey key) {
      changed.add(key);
      ports.rows().onIndexChanged();
    }

    @Override
    public void onIdle(PinnedKey key) {
      count(key);
      long urgentBytes = size.excessBytes() - size.limitBytes() / 2;
      if (urgentBytes > 0 && key.open.mayForgetPages()) {
        // At the end of the turn it may be waiting for the disk again.
        key.open.pages.forget(urgentBytes);
        count(key);
      }
    }

    @Override
    public long nextName() {
      return ++lastName;
    }

    @Override
    public long departureTime(Key key) {
      return departureTimes[key.partition(partitions)];
    }

    @Override
    public void onUnsettled(Key key) {
      onDue.accept(key, 0);
    }
  }
}
