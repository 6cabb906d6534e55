package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayDeque;
import java.util.function.LongFunction;

/**
 * The calls of something that repeats its questions without a deadline. Only the latest stay open,
 * so a slow peer is still heard and a silent one costs bounded memory. On the shard's loop only.
 */
public final class RecentCalls {
  private static final int MAX_OPEN = 32;

  private final Calls calls;
  private final ArrayDeque<Long> open = new ArrayDeque<>(0);

  public RecentCalls(Calls calls) {
    this.calls = calls;
  }

  /** As {@link Calls#ask}. */
  public void ask(NodeName to, LongFunction<Message> question, Calls.Answer answer) {
    open.add(calls.ask(to, question, answer));
    if (open.size() > MAX_OPEN) {
      calls.close(open.remove());
    }
  }

  public void closeAll() {
    open.forEach(calls::close);
    open.clear();
  }
}
