package io.cartwheel.cluster.coordinate.read.bulk;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Which owners a bulk read may ask. Judging a node takes a dozen look-ups, and the keys of one step
 * of the loop share a few owners, so each is judged once per step. On the shard's loop only.
 */
@NullMarked
final class PromptOwners {
  private final RequestShard shard;

  /** Looked up only, never iterated over. */
  private final Map<NodeName, Boolean> judged = new HashMap<>();

  private long stepNanos;

  PromptOwners(RequestShard shard) {
    this.shard = shard;
  }

  /**
   * A bit for the place of each owner that can be expected to answer at once. A bulk read has a
   * slower path behind it, so it waits for no other.
   */
  long placesAmong(Owners owners) {
    long nowNanos = shard.time().machineNanos();
    if (nowNanos != stepNanos) {
      stepNanos = nowNanos;
      judged.clear();
    }
    long places = 0;
    for (int i = 0; i < owners.copies(); i++) {
      places |= isPrompt(owners.committed().get(i)) ? 1L << i : 0;
    }
    return places;
  }

  private boolean isPrompt(NodeName owner) {
    Boolean isPrompt = judged.get(owner);
    if (isPrompt == null) {
      isPrompt = shard.choice().isPrompt(owner);
      judged.put(owner, isPrompt);
    }
    return isPrompt;
  }
}
