package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.RequestId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An update that adds something to the execution of another. Everything else is forwarded to the
 * wrapped update, unless the wrapper says otherwise.
 */
public interface UpdateWrapper extends CommandUpdate {
  CommandUpdate update();

  /** The same wrapper around another form of the update. */
  CommandUpdate around(CommandUpdate other);

  @Override
  default Traits traits() {
    return update().traits();
  }

  @Override
  default int valueBytes() {
    return update().valueBytes();
  }

  @Override
  default int place() {
    return update().place();
  }

  @Override
  default BlockingQueues.@Nullable Turn turn() {
    return update().turn();
  }

  @Override
  default void onNamed(RequestId request) {
    update().onNamed(request);
  }

  @Override
  default @Nullable UpdateResult earlierResult(UpdateResult again) {
    return update().earlierResult(again);
  }

  @Override
  default CommandUpdate inTransaction() {
    return around(update().inTransaction());
  }

  @Override
  default List<Command> stepsOn(List<Key> keys) {
    return update().stepsOn(keys);
  }

  @Override
  default CommandUpdate after(List<UpdateResult> earlier) {
    return around(update().after(earlier));
  }
}
