package io.cartwheel.cluster.coordinate.transaction.execute.run;

import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import java.util.function.Function;

/** An update that only a transaction executes, and that therefore never travels. */
public record LocalUpdate<R>(Function<WorkingSet, R> command, Traits traits) implements Update<R> {
  @Override
  public R execute(WorkingSet keys) {
    return command.apply(keys);
  }

  @Override
  public byte[] encode() {
    throw new IllegalStateException("a transaction runs at its client's node");
  }

  @Override
  public Codec<R> results() {
    throw new IllegalStateException("a transaction runs at its client's node");
  }
}
