package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;

/** One read or update inside a transaction or a script, on keys given by their indices. */
public sealed interface AtomicStep {
  /** Executes it on a working set that has all keys of the transaction. */
  UpdateResult execute(WorkingSet keys);

  int[] indices();

  /** The step as an update of only its own keys. */
  CommandUpdate update();

  /** Yields what a key holds. */
  record Read(int key) implements AtomicStep {
    private static final CommandUpdate OF_ONLY_KEY =
        new CommandUpdate() {
          @Override
          public UpdateResult execute(WorkingSet keys) {
            return new UpdateResult.Read(keys.reading(0));
          }

          @Override
          public Access access() {
            return Access.QUERY;
          }

          @Override
          public byte[] encode() {
            throw new IllegalStateException("a read travels as the index of its key");
          }
        };

    @Override
    public UpdateResult execute(WorkingSet keys) {
      return new UpdateResult.Read(keys.reading(key));
    }

    @Override
    public int[] indices() {
      return new int[] {key};
    }

    @Override
    public CommandUpdate update() {
      return OF_ONLY_KEY;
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
