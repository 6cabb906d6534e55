package io.cartwheel.cluster.request;

import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The body of a transaction whose commands are known before it runs, unlike those of a script. What
 * they will read can then be fetched together. Only the cost of the transaction depends on this.
 */
@NullMarked
public interface FixedBody<R> extends Consumer<TransactionRun<R>> {
  int commandCount();

  /** What a run passes to {@link TransactionRun#tryExecute} after so many other commands. */
  Update.Command command(int index);
}
