package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.DeleteUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Deletes one large collection in several transactions. That is needed while old writes of the key
 * may be in transit, because each element then gets a tombstone. The last transaction is an
 * ordinary DEL of what is left, and gives the reply and the keyspace notification.
 */
@NullMarked
public final class KeyDeletion {
  /** Is told, on any thread, how the last transaction has ended. */
  public interface Listener {
    /**
     * @param hasDeletedPart whether an earlier one has committed
     */
    void onEnded(Result<UpdateResult> result, boolean hasDeletedPart);
  }

  /** One part. It stays a transaction even if its key's level is lowered meanwhile. */
  private record PartUpdate() implements CommandUpdate {
    @Override
    public UpdateResult execute(WorkingSet keys) {
      return keys.drafts().get(0).deletePart()
          ? new UpdateResult.Continued(new byte[0])
          : DeleteUpdate.ALL.execute(keys);
    }

    @Override
    public Traits traits() {
      return Traits.READ_MODIFY_WRITE.with(Trait.USES_ELEMENTS).with(Trait.USES_UNDECLARED_KEYS);
    }

    @Override
    public byte[] encode() {
      throw new IllegalStateException("a transaction runs at its client's node");
    }
  }

  private KeyDeletion() {}

  /** Whether a DEL of the key alone has failed for its size, and may go on in parts. */
  public static boolean isNeeded(Coordinator coordinator, Key key, Result<?> whole) {
    return whole.failure() instanceof Failure.TransactionTooLarge
        && !coordinator.keyspaceOf(key).isLinearizable();
  }

  public static void run(Coordinator coordinator, Key key, Listener listener) {
    deletePart(coordinator, key, false, listener);
  }

  private static void deletePart(
      Coordinator coordinator, Key key, boolean hasDeletedPart, Listener listener) {
    new PartUpdate()
        .send(
            coordinator,
            Caller.NONE,
            List.of(key),
            0,
            result -> {
              if (result.failure() == null && result.value() instanceof UpdateResult.Continued) {
                deletePart(coordinator, key, true, listener);
              } else {
                listener.onEnded(result, hasDeletedPart);
              }
            });
  }
}
