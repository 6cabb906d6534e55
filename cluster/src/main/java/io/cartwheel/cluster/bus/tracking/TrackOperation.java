package io.cartwheel.cluster.bus.tracking;

import io.cartwheel.cluster.message.EventMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.FanOut;
import io.cartwheel.cluster.shard.Shard;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Asks all owners of a key that can be reached to tell of its next change. On the shard's loop
 * only.
 */
public final class TrackOperation {
  private final Shard shard;
  private final Consumer<Boolean> done;

  /**
   * @param done told within the timeout whether all of them will, and one at least
   */
  public TrackOperation(Shard shard, Consumer<Boolean> done) {
    this.shard = shard;
    this.done = done;
  }

  public void start(EntryId entry, long readMillis, int timeoutMillis) {
    if (shard.ring().table() == null) {
      done.accept(false);
      return;
    }
    Owners owners = shard.ring().ownersOf(entry);
    long nowMillis = Math.min(readMillis, shard.hybrid().expiry().nowMillis());
    LongFunction<Message> question =
        id -> new EventMessages.Track(id, owners.partition(), owners.epoch(), entry, nowMillis);
    FanOut.of(
            shard,
            EventMessages.Tracked.class,
            result -> done.accept(result.failures().isEmpty() && !result.answers().isEmpty()))
        .until(soFar -> !soFar.failures().isEmpty())
        .askAll(
            owners.committed().stream().filter(shard.health()::isReachable).toList(),
            owner -> question,
            timeoutMillis);
  }
}
