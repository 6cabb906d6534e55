package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.shard.LocalElements;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a {@link CollectionOperation}. A single small key is read and written through a copy
 * of its record, until something needs it open. On the shard's loop only.
 */
public final class OperationKeys {
  private final LocalElements elements;
  private final List<KeyReplicas> replicas;

  // At most one of the two is set.
  private LocalElements.@Nullable Copy copy;
  private @Nullable PinnedKeys pinned;

  OperationKeys(LocalElements elements, List<KeyReplicas> replicas) {
    this.elements = elements;
    this.replicas = replicas;
  }

  public List<KeyReplicas> replicas() {
    return replicas;
  }

  /** Only before any other use. */
  void use(LocalElements.Copy confirmed) {
    copy = confirmed;
  }

  /** Holds the keys open from now on. */
  PinnedKeys pin() {
    if (pinned == null) {
      copy = null;
      pinned = new PinnedKeys(elements, replicas);
    }
    return pinned;
  }

  /**
   * @param guess where it is unless the requests of the operation have different keys
   */
  public int indexOf(EntryId key, int guess) {
    int k = guess;
    for (int tried = 1; tried < replicas.size() && !replicas.get(k).entry().equals(key); tried++) {
      k = (k + 1) % replicas.size();
    }
    return k;
  }

  public LocalElements.Source get(int key) {
    return copy != null ? copy : pin().get(key);
  }

  /**
   * New drafts of a request's keys.
   *
   * @throws CacheMiss only after all have been tried, so that what they miss is fetched together
   */
  List<Draft> drafts(List<? extends EntryId> of, ExecutionContext context) {
    List<Draft> drafts = new ArrayList<>(of.size());
    CacheMiss miss = null;
    for (int i = 0; i < of.size(); i++) {
      int k = indexOf(of.get(i), i);
      try {
        drafts.add(new Draft(get(k), replicas.get(k).keyspace(), context));
      } catch (CacheMiss one) {
        miss = one;
      }
    }
    if (miss != null) {
      throw miss;
    }
    return drafts;
  }

  /** Stages what a draft has made in this very step. */
  public void stage(int key, List<Draft.Made> rows) {
    if (copy == null || !copy.tryStage(rows)) {
      pin().get(key).stage(rows);
    }
  }

  /** All staged rows as one swap; null if they are none. */
  public @Nullable PackSwap swap() {
    return copy == null ? null : copy.swap();
  }

  void release() {
    if (pinned != null) {
      pinned.release();
    }
  }
}
