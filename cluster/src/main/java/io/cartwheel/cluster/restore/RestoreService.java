package io.cartwheel.cluster.restore;

import io.cartwheel.cluster.collection.FirstWrite;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Ring;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes the pages of keys that a restore sends to this member. It needs a ring. Safe for use by all
 * threads; results come on any.
 */
public final class RestoreService {
  /** What this member is to do with a page. */
  public enum Step {
    /** As the first owner, it creates the keys that are absent, and declines the others. */
    CREATE,
    /** As a further owner, it stores keys that the first owner has created. */
    COPY,
    /** After a failure, it stores the keys that it owns, whatever else has become of them. */
    SETTLE
  }

  /**
   * @param fingerprint changes with the owners of any key; members that agree on them have the same
   * @param places for each partition, this member's place among its owners from 1 on, or 0
   */
  public record Placement(long fingerprint, byte[] places) {}

  /**
   * @param refusal why the operation has failed; null if it has not
   * @param left the indexes of the keys that must be written by command
   */
  public record Outcome(@Nullable String refusal, BitSet left) {}

  private final List<RestoreShard> shards;
  private final Ring ring;

  public RestoreService(List<RestoreShard> shards) {
    this.shards = shards;
    this.ring = shards.get(0).shard.ring();
  }

  /** Why a restore should write by commands at present; null if it may send pages. */
  public @Nullable String obstacle() {
    if (ring.sites().isLinked()) {
      return "sites are linked";
    } else if (!ring.health().isWhole()) {
      return "a member is down";
    } else if (ring.keyspaceChange().isUnderWay()) {
      return "the keyspaces are changing";
    } else if (!ownership().all().allMatch(Owners::isSettled)) {
      return "partitions are moving";
    } else if (shards.get(0).events.areWanted()) {
      return "a client subscribes to keyspace notifications";
    }
    return ring.health().isDiskLow(ring.self()) ? "the disk is low on space" : null;
  }

  /** A restore asks every member for this before it sends a page to any. */
  public Placement placement() {
    shards.forEach(shard -> shard.concurrent.begin());
    Ownership ownership = ownership();
    byte[] places = new byte[ownership.partitions()];
    for (int p = 0; p < places.length; p++) {
      places[p] = (byte) (1 + ownership.of(p).ownPlace());
    }
    return new Placement(fingerprintOf(ownership), places);
  }

  private Ownership ownership() {
    return Objects.requireNonNull(ring.ownership());
  }

  private long fingerprintOf(Ownership ownership) {
    long hash = 31 * ring.keyspaces().clusterWideFingerprint() + ring.keyspaceChange().epoch();
    for (int p = 0; p < ownership.partitions(); p++) {
      Owners owners = ownership.of(p);
      hash = 31 * hash + owners.epoch();
      for (NodeName keeper : owners.keepers()) {
        hash = 31 * hash + keeper.value().hashCode();
      }
    }
    return hash;
  }

  private @Nullable String refusal(long fingerprint) {
    if (fingerprint != fingerprintOf(ownership()) || ring.sites().isLinked()) {
      return "the owners or the keyspaces have changed";
    }
    return ring.health().isDiskLow(ring.self()) ? "the disk is low on space" : null;
  }

  /**
   * Ends when the page is committed; a settled one is on the disk.
   *
   * @param fingerprint of the placement by which the page was sent; ignored for {@link Step#SETTLE}
   */
  public void store(
      Step step,
      long fingerprint,
      FirstWrite write,
      List<RestoredKey> page,
      Consumer<Outcome> done) {
    String refusal = step == Step.SETTLE ? null : refusal(fingerprint);
    if (refusal == null && !shards.get(0).shard.hybrid().observe(write.time())) {
      refusal = "the time of the write is in the future";
    }
    if (refusal != null) {
      done.accept(new Outcome(refusal, new BitSet()));
      return;
    }
    List<List<RestoredKey>> byShard = new ArrayList<>();
    shards.forEach(shard -> byShard.add(new ArrayList<>()));
    BitSet unfit = new BitSet();
    for (RestoredKey one : page) {
      if (needsCommand(one.key())) {
        unfit.set(one.index());
      } else {
        byShard.get(Share.shardOf(partitionOf(one.key()), shards.size())).add(one);
      }
    }
    onEach(
        shards.stream().filter(shard -> !byShard.get(shard.shard.index()).isEmpty()).toList(),
        (shard, stored) -> {
          List<RestoredKey> keys = byShard.get(shard.shard.index());
          switch (step) {
            case CREATE -> shard.create(write, keys, stored);
            case COPY -> shard.copy(write, keys, stored);
            case SETTLE -> shard.settle(write, keys, stored);
          }
        },
        left -> {
          left.or(unfit);
          done.accept(new Outcome(null, left));
        });
  }

  int partitionOf(Key key) {
    return key.partition(ring.requireTable().partitions());
  }

  /** Begins to exchange a partition with its other owners. */
  void repair(int partition) {
    RestoreShard owner = shards.get(Share.shardOf(partition, shards.size()));
    owner.shard.loop().execute(() -> owner.repair(partition));
  }

  /** Runs a task later, on the first shard's loop. */
  void schedule(int delayMillis, Runnable task) {
    EventLoop loop = shards.get(0).shard.loop();
    loop.execute(() -> loop.schedule(delayMillis, task));
  }

  /** Only commands are throttled by a cache, and lock a majority of owners. */
  private boolean needsCommand(Key key) {
    Keyspace keyspace = ring.keyspaces().of(key);
    return keyspace.isCache() || keyspace.isLinearizable();
  }

  /**
   * Ends when all pages so far are on the disk. It fails if the placement has changed, because a
   * move may then have begun before a page was stored.
   */
  public void sync(long fingerprint, Consumer<Outcome> done) {
    onEach(
        shards,
        (shard, synced) -> shard.rows.whenOnDisk(() -> synced.accept(new BitSet())),
        none -> done.accept(new Outcome(refusal(fingerprint), none)));
  }

  /** Runs a task on the loops of these shards, and unites the results. */
  private static void onEach(
      List<RestoreShard> some,
      BiConsumer<RestoreShard, Consumer<BitSet>> task,
      Consumer<BitSet> done) {
    BitSet all = new BitSet();
    int[] awaited = {some.size() + 1};
    Consumer<BitSet> onResult =
        result -> {
          boolean isLast;
          synchronized (all) {
            all.or(result);
            isLast = --awaited[0] == 0;
          }
          if (isLast) {
            done.accept(all);
          }
        };
    some.forEach(shard -> shard.shard.loop().execute(() -> task.accept(shard, onResult)));
    onResult.accept(new BitSet());
  }
}
