package io.cartwheel.resp.command.transaction;

import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.command.update.UpdateWrapper;
import java.util.function.BiPredicate;

/**
 * A step that ends its batch if the command had better run alone. The steps before it commit.
 *
 * @param interrupts true only for results with which the step has changed nothing
 */
record GuardedStep(CommandUpdate update, BiPredicate<CommandUpdate, UpdateResult> interrupts)
    implements UpdateWrapper {
  @Override
  public UpdateResult execute(WorkingSet keys) {
    UpdateResult result = update.executeUnlessPaged(keys);
    return result instanceof UpdateResult.Unmet || interrupts.test(update, result)
        ? new UpdateResult.Unmet()
        : result;
  }

  @Override
  public byte[] encode() {
    throw new IllegalStateException("a transaction runs at its client's node");
  }

  @Override
  public CommandUpdate around(CommandUpdate other) {
    return new GuardedStep(other, interrupts);
  }
}
