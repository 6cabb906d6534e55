package io.cartwheel.cluster.coordinate.write.execute;

import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.operation.Requester;
import io.cartwheel.cluster.message.CacheMessage.Victim;
import io.cartwheel.cluster.message.CacheMessage.Victim.Fate;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.TimeSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Evicts keys at their coordinator. An eviction is a replicated delete, so repair spreads it. Every
 * condition is checked here, because requests may be late, doubled, or from a node with other
 * keyspaces. On the shard's loop only.
 */
public final class EvictionWrites {
  /** Leaves most of the shard's admission limit to clients. Further victims are asked for again. */
  private static final int MAX_IN_FLIGHT = 8_192;

  private static final byte[] SPARED = {};
  private static final byte[] EVICTED = {1};
  private static final byte[] EXPIRED = {2};

  private final RequestShard shard;
  private final WritePipeline writes;
  private final Supplier<RequestId> requests;
  private int inFlight;

  public EvictionWrites(RequestShard shard, WritePipeline writes, Supplier<RequestId> requests) {
    this.shard = shard;
    this.writes = writes;
    this.requests = requests;
  }

  /** Makes one attempt. */
  public void evict(Victim victim, Consumer<Fate> done) {
    if (inFlight >= MAX_IN_FLIGHT || !mayEvict(victim.key())) {
      done.accept(Fate.FAILED);
      return;
    }
    if (isKnownToDiffer(victim)) {
      done.accept(Fate.OBSOLETE);
      return;
    }
    inFlight++;
    Requester<byte[]> self =
        Requester.local(
            new Eviction(victim, shard.ring()),
            (how, result) -> {
              inFlight--;
              done.accept(result == null ? Fate.FAILED : fateOf(result));
            });
    // A blind write: a value that this replica has not seen survives beside the tombstone.
    writes.submitOwn(List.of(victim.key()), ForwardMessages.Write.Kind.PLAIN, requests.get(), self);
  }

  private static Fate fateOf(byte[] result) {
    return result == EVICTED ? Fate.EVICTED : result == EXPIRED ? Fate.EXPIRED : Fate.OBSOLETE;
  }

  /** A node that is cut off, or has only just returned, may have missed that a limit was lifted. */
  private boolean mayEvict(Key key) {
    Ring ring = shard.ring();
    if (shard.isStopped() || ring.table() == null || shard.locks().isLocked(key)) {
      return false;
    }
    KeyReplicas replicas = KeyReplicas.of(ring, key);
    // The asker may have no link to the owner that this node would choose.
    return (replicas.owners().ownPlace() >= 0
            || ring.choice().evictor(replicas.owners()).equals(ring.self()))
        // The former level can apply until the change to a cache is done.
        && !ring.keyspaces().of(key).consistency().isTransactional()
        && shard.hybrid().expiry().source() != TimeSource.NONE
        && !shard.isMomentAgo(ring.health().metNanos())
        && ring.health().reachable().size() + 1 >= replicas.policy().w();
  }

  /** All replicas tend to choose the same victims; this saves the later ones a read quorum. */
  private boolean isKnownToDiffer(Victim victim) {
    StoredRow own = shard.rows().latestVersions(victim.key());
    return own != null && own.row().latestTime() != victim.version();
  }

  private record Eviction(Victim victim, Ring ring) implements Update<byte[]> {
    @Override
    public byte[] execute(WorkingSet keys) {
      if (!ring.isCached(victim.key())
          || keys.original(0).context().latestTime() != victim.version()) {
        return SPARED;
      }
      keys.apply(0, Change.DELETE);
      if (!keys.original(0).exists()) {
        return EXPIRED;
      }
      List<Event> events = keys.events();
      if (events != null) {
        events.add(new Event(0, ClusterBus.EVICTED));
      }
      return EVICTED;
    }

    /** A cache may lose a whole key, but should not be left with a part of it. */
    @Override
    public Traits traits() {
      return Traits.READ_MODIFY_WRITE.with(Trait.DELETES_UNSEEN);
    }

    @Override
    public Codec<byte[]> results() {
      return Codec.BYTES;
    }

    @Override
    public byte[] encode() {
      throw new IllegalStateException("an eviction is never forwarded");
    }
  }
}
