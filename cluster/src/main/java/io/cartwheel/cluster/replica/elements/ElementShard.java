package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.Head;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.RecordCache;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.SecondaryIndex;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Freshness;
import io.cartwheel.cluster.shard.OwnElements;
import io.cartwheel.cluster.shard.Part;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.WriteBatch;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * The collections of one shard. Hears of every staged row, and has the index of its key follow
 * before the commit: so elements, orders and sizes are always in one batch. If a page for that must
 * be read from the disk, the commit waits. Keys that were used last stay open, within a bound on
 * their bytes. On the shard's loop only.
 */
public final class ElementShard
    implements OwnElements, RowStore.Listener, RowStore.ElementIndexes, SecondaryIndex {
  /** Fewer dead rows are left to the pass over all rows. */
  private static final int LEAST_SWEPT_AT_ONCE = 256;

  /** So many keys may wait for their sweeps; that pass finds the others. */
  private static final int MAX_UNSWEPT = 1_024;

  private static final int SWEEPS_AT_ONCE = 4;

  /** The floor of a queue rises all the time: it rests so many times as long as its sweep took. */
  private static final int REST_FACTOR = 10;

  /**
   * Once so many others have been opened, a small collection is closed unless it is busy: objects
   * that die young cost the garbage collector nothing.
   */
  private static final int YOUNG_KEYS = 256;

  private static final int BUSY_USES = 16;

  private final ElementPorts ports;
  private final int partitions;
  private final long cacheBytes;
  private final HeldKey.Common common = new Common();

  /** The one that was used last comes last. */
  private final Map<Key, HeldKey> open = new LinkedHashMap<>(16, 0.75f, true);

  private final ArrayDeque<HeldKey> young = new ArrayDeque<>();

  /**
   * What is stored as number 0 of some indexes, empty if nothing is; for a small collection that is
   * all. An open key is many objects, and here it is none.
   */
  private final RecordCache roots;

  private final PageJournal.Budget journals;
  private Set<HeldKey> changed = new LinkedHashSet<>();
  private final Set<HeldKey> unswept = new LinkedHashSet<>();
  private final Set<HeldKey> sweeping = new LinkedHashSet<>();
  private final long[] departureTimes;
  private ObjLongConsumer<Key> onDue = (key, millis) -> {};
  private long openBytes;
  private long lastName;
  private boolean trimComes;

  /**
   * @param cacheBytes about how much stays on the heap of indexes that nobody is using
   */
  public ElementShard(ElementPorts ports, int partitions, long cacheBytes) {
    this.ports = ports;
    this.partitions = partitions;
    this.cacheBytes = cacheBytes;
    this.roots = new RecordCache(cacheBytes / 2);
    this.journals = new PageJournal.Budget(cacheBytes / 2);
    this.departureTimes = new long[partitions];
    this.lastName = ports.shard().incarnation() >>> 1;
  }

  /** The part that answers peers. */
  public Part answers(Freshness freshness) {
    return new ElementAnswers(ports, freshness, this::open);
  }

  /** Tells the listener of keys that may have to be settled, and from when; 0 for now. */
  public void listen(ObjLongConsumer<Key> listener) {
    onDue = listener;
  }

  private HeldKey open(Key key) {
    HeldKey held = open.get(key);
    if (held == null) {
      held = new HeldKey(ports, key, roots, journals, common);
      young.add(held);
      open.put(key, held);
      count(held);
    }
    held.uses++;
    return held;
  }

  @Override
  public Held hold(Key key) {
    HeldKey held = open(key);
    held.open.hold();
    if (held.open.catchUp()) {
      held.peers.lookForSpent(held.open.index());
    }
    return held;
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

  /** Takes up what is left to do for a key; for the pass over all rows. */
  public void tend(Key key, Row head, Runnable done) {
    HeldKey held = open(key);
    held.open.read(
        index -> index,
        index -> {
          look(
              held,
              index,
              ports.shard().nanos() < held.restsUntilNanos ? worthASweep(held, index) : 0);
          if (!Head.agrees(head, index, ports.shard().hybrid().expiry().nowMillis())) {
            onDue.accept(key, 0);
          }
          done.run();
        });
  }

  /** How many dead rows. A sweep reads all rows: so it costs each removal only a few. */
  private static long worthASweep(HeldKey held, ElementIndex index) {
    return LEAST_SWEPT_AT_ONCE + index.live() / 2 + 2 * held.sweptDead;
  }

  private void look(HeldKey held, ElementIndex index, long leastDead) {
    if (held.sifter.isSifted(index)
        && index.needsSweep()
        && index.dead() >= leastDead
        && unswept.size() < MAX_UNSWEPT
        && !sweeping.contains(held)
        && unswept.add(held)) {
      held.open.use();
      ports.loop().execute(this::sweepNext);
    }
    held.open.read(
        ElementIndex::nextExpiryMillis,
        millis -> {
          if (millis != Long.MAX_VALUE) {
            onDue.accept(held.key(), millis);
          }
        });
  }

  private void sweepNext() {
    if (sweeping.size() == SWEEPS_AT_ONCE || unswept.isEmpty()) {
      return;
    }
    HeldKey held = unswept.iterator().next();
    unswept.remove(held);
    sweeping.add(held);
    held.open.read(
        index -> index,
        index -> {
          Frontier floor = index.context().floor();
          long begunNanos = ports.shard().nanos();
          new Sweep(
                  held.open,
                  index,
                  () -> held.snapshots.isAnyBelow(floor),
                  deadLeft -> {
                    held.sweptDead = deadLeft;
                    long nowNanos = ports.shard().nanos();
                    held.restsUntilNanos = nowNanos + REST_FACTOR * (nowNanos - begunNanos);
                    sweeping.remove(held);
                    held.open.leave();
                    sweepNext();
                  })
              .start();
        });
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    boolean isString =
        id instanceof Key && before.row().elements().isEmpty() && after.row().elements().isEmpty();
    HeldKey held = !isString ? open(Key.of(id)) : open.isEmpty() ? null : open.get((Key) id);
    if (held != null && held.onStaged(id, before, after) && !isString) {
      departureTimes[id.partition(partitions)] = ports.shard().hybrid().now();
    }
    if (!isString && id instanceof Key key && after.row().count() > 1) {
      onDue.accept(key, 0);
    }
  }

  @Override
  public boolean lack(ElementId id) {
    HeldKey held = open.get(Key.of(id));
    return held != null && held.open.lacks(id.element());
  }

  @Override
  public boolean keepOldRowOf(ElementId id) {
    HeldKey held = open.get(Key.of(id));
    return held != null && !held.snapshots.isEmpty();
  }

  @Override
  public boolean catchUp() {
    boolean hasCaughtUp = true;
    for (HeldKey held : changed) {
      hasCaughtUp &= held.open.catchUp();
    }
    return hasCaughtUp;
  }

  @Override
  public boolean hasChanged() {
    return !changed.isEmpty();
  }

  @Override
  public void addChangesTo(WriteBatch batch) {
    for (HeldKey held : changed) {
      held.open.addChangesTo(batch);
    }
  }

  @Override
  public void onCommitted() {
    if (changed.isEmpty()) {
      return;
    }
    Set<HeldKey> committed = changed;
    changed = new LinkedHashSet<>();
    for (HeldKey held : committed) {
      held.onCommitted();
      ElementIndex index = held.open.index();
      look(held, index, worthASweep(held, index));
      count(held);
    }
  }

  /** Open keys have what the roots leave. */
  private long roomBytes() {
    return cacheBytes - roots.sizeBytes();
  }

  private void count(HeldKey held) {
    long bytes = held.open.sizeBytes();
    openBytes += bytes - held.countedBytes;
    held.countedBytes = bytes;
    if ((openBytes > roomBytes() || young.size() > YOUNG_KEYS) && !trimComes) {
      trimComes = true;
      ports.loop().atTurnEnd(EventLoop.Phase.FLUSH, this::trim);
    }
  }

  /** Not in the midst of a step, which may count on what it has just seen. */
  private void trim() {
    for (int surplus = young.size() - YOUNG_KEYS; surplus > 0; surplus--) {
      HeldKey held = young.remove();
      if (held.uses >= BUSY_USES || held.open.pages.sizeBytes() > 0) {
        continue;
      }
      if (!held.open.mayClose()) {
        // With many requests under way, most are still in use by now.
        young.add(held);
      } else if (open.remove(held.key(), held)) {
        openBytes -= held.countedBytes;
      }
    }

    for (Iterator<HeldKey> oldest = open.values().iterator();
        oldest.hasNext() && openBytes > roomBytes(); ) {
      HeldKey held = oldest.next();
      if (held.open.mayForgetPages()) {
        held.open.pages.forget(openBytes - roomBytes());
        count(held);
      }
      if (openBytes > roomBytes() && held.open.mayClose()) {
        oldest.remove();
        openBytes -= held.countedBytes;
      }
    }
    trimComes = false;
  }

  private final class Common implements HeldKey.Common {
    @Override
    public void onChanged(HeldKey key) {
      changed.add(key);
      ports.rows().onIndexChanged();
    }

    @Override
    public void onIdle(HeldKey key) {
      count(key);
      long mostBytes = roomBytes() + cacheBytes / 2;
      if (openBytes > mostBytes && key.open.mayForgetPages()) {
        // At the end of the turn it may be waiting for the disk again.
        key.open.pages.forget(openBytes - mostBytes);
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
