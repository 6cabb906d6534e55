package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.memory.CacheMemory;
import io.cartwheel.cluster.memory.CacheStats;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.InSyncState;
import io.cartwheel.cluster.shard.LocalElements;
import io.cartwheel.cluster.shard.OptimisticReads;
import io.cartwheel.cluster.shard.ShardService;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The collections of one shard, as its other services use them. On the shard's loop only. */
public final class ElementShard implements LocalElements {
  private final ElementPorts ports;
  private final ElementUpkeep upkeep;
  private final ResidentKeys keys;
  private final KeyStates states;
  private final WholePacks packs;
  private final RemovalCounts removals;

  /**
   * @param cacheBytes the approximate heap for indexes that are not in use
   */
  public ElementShard(ElementPorts ports, int partitions, long cacheBytes, CacheMemory caches) {
    this.ports = ports;
    this.upkeep = new ElementUpkeep(ports, this::open);
    this.keys = new ResidentKeys(ports, partitions, cacheBytes, caches, upkeep::onUnsettled);
    this.states = new KeyStates(ports, keys);
    this.packs = new WholePacks(ports, keys);
    this.removals = new RemovalCounts(ports.shard().incarnation());
  }

  /** Makes the indexes and packs follow the row store's changes. Call once. */
  public void attach() {
    ElementCommits commits = new ElementCommits(keys, upkeep, packs);
    ports.rows().maintain(commits);
    ports.rows().consult(commits);
    ports.rows().listen(removals);
  }

  public ElementUpkeep upkeep() {
    return upkeep;
  }

  /** The part that answers peers. */
  public ShardService answers(InSyncState inSync) {
    return new ElementAnswers(ports, inSync, this::open, states, packs);
  }

  /** The part that serves optimistic transactions. */
  public OptimisticReads optimisticReads() {
    return new CachedKeys(
        ports, states, keys, new CachedSmallKeys(ports, states, keys, packs, removals));
  }

  private PinnedKey open(Key key) {
    return keys.open(key);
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

  @Override
  public long fingerprint(Key key) {
    return packs.fingerprint(key);
  }

  @Override
  public @Nullable Copy copy(Key key, boolean isForWrites) {
    return PackCopy.of(packs, key, isForWrites);
  }

  boolean isOpen(Key key) {
    return keys.isOpen(key);
  }

  /** As {@link Held#pull}. */
  public void pull(Key key, NodeName peer, Consumer<Boolean> done) {
    open(key).pull(peer, done);
  }

  /** Finds out whether no element of a key is stored, live or dead. */
  public void isVacant(Key key, Consumer<Boolean> then) {
    open(key).open.read(ElementIndex::isVacant, then);
  }

  /** Finds out whether all stored elements of a key are live. */
  public void isAllLive(Key key, Consumer<Boolean> then) {
    open(key).open.read(index -> index.dead() == 0, then);
  }

  /** A time after which the key has changed only row by row, not as a pack. */
  public long packChangedNanos(Key key) {
    PinnedKey held = keys.ifOpen(key);
    return held == null ? Long.MAX_VALUE : held.packChangedNanos;
  }

  /** Counts the live elements. */
  public void countLive(Key key, LongConsumer then) {
    open(key).open.read(ElementIndex::live, then::accept);
  }

  /** For a key whose row has just been staged: whether the commit drops its dead elements. */
  public boolean isPacked(Key key) {
    PinnedKey held = keys.ifOpen(key);
    return held == null || held.open.layout.isPacked();
  }

  public CacheStats cacheStats() {
    return keys.size;
  }

  /** Evicts indexes that exceed the node's present limit; returns whether there may be more. */
  public boolean shrink() {
    return keys.shrink();
  }
}
