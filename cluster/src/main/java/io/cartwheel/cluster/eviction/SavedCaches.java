package io.cartwheel.cluster.eviction;

import io.cartwheel.cluster.replica.eviction.SegmentStore;
import io.cartwheel.cluster.replica.rows.Saved;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.PrefixMap;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.function.Consumer;

/**
 * Carries the sizes and queues of all caches across a clean stop, or of none. Use counts and ghosts
 * begin anew. On the home shard's loop.
 */
final class SavedCaches implements Saved {
  private final Ring ring;
  private final Caches<Cache> caches;
  private final SegmentStore store;
  private final Consumer<Runnable> endPasses;

  /**
   * @param endPasses ends eviction for good, and runs its argument once all keys are in queues
   */
  SavedCaches(Ring ring, Caches<Cache> caches, SegmentStore store, Consumer<Runnable> endPasses) {
    this.ring = ring;
    this.caches = caches;
    this.store = store;
    this.endPasses = endPasses;
  }

  @Override
  public String name() {
    return "caches";
  }

  @Override
  public void prepareToSave(Runnable done) {
    endPasses.accept(done);
  }

  @Override
  public boolean save(int piece, ByteWriter out) {
    if (caches.all().isEmpty() || !caches.all().stream().allMatch(Cache::isReady)) {
      return false;
    }
    store.write(out.writeString(caches.describe()));
    caches.all().forEach(cache -> cache.write(out));
    return true;
  }

  @Override
  public void restore(int piece, ByteReader in) {
    Keyspaces keyspaces = ring.keyspaces().declared();
    PrefixMap<Boolean> evictable = ring.sites().evictable();
    if (in.readString().equals(Caches.describe(keyspaces, evictable))) {
      store.read(in);
      caches.update(keyspaces, evictable);
      caches.all().forEach(cache -> cache.read(in));
    }
  }
}
