package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import java.util.List;

/**
 * The transaction of a blocking pop whose command lists other keys before those that it has probed.
 * It pops only while these are empty. Otherwise it yields {@link UpdateResult.Continued}, and the
 * client asks for its turn at the {@link #preferredKey}, where older clients may be waiting.
 *
 * @param pop on the probed keys
 * @param probed their indices among the keys of the request
 * @param type of the keys from which the command can pop
 */
record PriorityPopUpdate(BlockedAttemptUpdate pop, List<Integer> probed, byte type)
    implements CommandUpdate {
  static int preferredKey(UpdateResult.Continued result) {
    return new ByteReader(result.state()).readInt();
  }

  @Override
  public UpdateResult execute(WorkingSet keys) {
    int first = 0;
    while (first < keys.size() && isPassedOver(keys.drafts().get(first).type())) {
      first++;
    }
    if (first < keys.size() && !probed.contains(first)) {
      return new UpdateResult.Continued(new ByteWriter(Integer.BYTES).writeInt(first).finish());
    }
    return keys.execute(pop, probed.stream().mapToInt(Integer::intValue).toArray());
  }

  /** A key of another type is an error, but only for a client that has not waited yet. */
  private boolean isPassedOver(byte found) {
    return pop.hasWaited() ? found != type : found == Draft.NONE;
  }

  /** Makes it a transaction whatever the level of its keys is. */
  @Override
  public Traits traits() {
    return Traits.READ_MODIFY_WRITE.with(Trait.USES_ELEMENTS).with(Trait.USES_UNDECLARED_KEYS);
  }

  @Override
  public byte[] encode() {
    throw new IllegalStateException("a transaction runs at its client's node");
  }
}
