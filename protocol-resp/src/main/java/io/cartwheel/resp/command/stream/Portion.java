package io.cartwheel.resp.command.stream;

import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.resp.command.collection.Step;

/** How much of one stream a step takes on, well within what {@link ExecutionContext} allows it. */
record Portion(long entries, long bytes) {
  /**
   * For a reply that the client follows up anyway, and which may so have less than its COUNT.
   *
   * @param streams how many share the reply
   */
  static Portion toRead(Step step, long count, int streams) {
    long most = Math.max(1, ExecutionContext.MAX_CHANGED / 2 / streams);
    return new Portion(Math.min(count, most), bytesOf(step) / streams);
  }

  /** For a command that goes on in another step, which it cannot in a transaction. */
  static Portion toRemove(Step step) {
    return new Portion(step.slice(), step.sliceBytes());
  }

  private static long bytesOf(Step step) {
    return step.execution().coordinator().maxBytes() / 4;
  }

  /** For entries of which each brings about so many changes. */
  Portion dividedBy(int changesEach) {
    return new Portion(Math.max(1, entries / changesEach), bytes);
  }

  Ranks of(Ranks all) {
    return all.first(entries).fitting(bytes);
  }
}
