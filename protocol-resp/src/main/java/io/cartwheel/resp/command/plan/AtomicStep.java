package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;

/** One read or update inside a transaction or a script, on keys given by their indices. */
public sealed interface AtomicStep {
  UpdateResult execute(WorkingSet keys);

  /** Yields what a key holds. */
  record Read(int key) implements AtomicStep {
    @Override
    public UpdateResult execute(WorkingSet keys) {
      return new UpdateResult.Read(keys.reading(key));
    }
  }

  /** Executes a command's update. */
  record Write(int[] indices, CommandUpdate update) implements AtomicStep {
    @Override
    public UpdateResult execute(WorkingSet keys) {
      return keys.execute(update, indices);
    }
  }
}
