package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.request.TransactionRun;
import org.jspecify.annotations.NullMarked;

/**
 * Where the commands of a batch begin among its steps, and when they arrived. A client that has
 * blocked since a command arrived need not be served before the next one. Otherwise idle workers,
 * which block again at once, would give each push of a pipeline a commit of its own.
 */
@NullMarked
public final class CommandArrivals {
  private final long[] micros;

  /**
   * @param micros for each step: in cluster time if it is the first of its command, else 0
   */
  public CommandArrivals(long[] micros) {
    this.micros = micros;
  }

  /** Each step that was appended later is a command. */
  public boolean beginsCommand(int step) {
    return step >= micros.length || micros[step] != 0;
  }

  /** Whether the batch has to end before this step, so that blocked clients are served first. */
  public boolean endsBefore(int step, TransactionRun<?> run) {
    return beginsCommand(step)
        && !run.tryBeginCommand(step < micros.length ? micros[step] : Long.MAX_VALUE);
  }
}
