package io.cartwheel.cluster.system;

import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One call at a time to one peer. If the expected reply does not come, the caller is told to try
 * again, each time after twice as long, so that a large page gets through a slow link in the end.
 * On the shard's loop only.
 */
final class RetriedCall<R extends Message.Reply> {
  private static final long FIRST_TIMEOUT_MILLIS = 400;
  private static final long MAX_TIMEOUT_MILLIS = 60_000;

  private final Shard shard;
  private final NodeName peer;
  private final Class<R> expected;
  private final Runnable onTimeout;
  private final Backoff timeout = new Backoff(FIRST_TIMEOUT_MILLIS, MAX_TIMEOUT_MILLIS);
  private long id;
  private EventLoop.@Nullable Timer timer;

  RetriedCall(Shard shard, NodeName peer, Class<R> expected, Runnable onTimeout) {
    this.shard = shard;
    this.peer = peer;
    this.expected = expected;
    this.onTimeout = onTimeout;
  }

  boolean isOpen() {
    return timer != null;
  }

  /** A refusal, or a message that could not be sent, counts as a lost one. */
  void send(LongFunction<Message> question, Consumer<R> onReply) {
    timer =
        shard
            .loop()
            .schedule(
                timeout.millis(),
                () -> {
                  close();
                  timeout.nextMillis();
                  onTimeout.run();
                });
    id =
        shard
            .calls()
            .ask(
                peer,
                question,
                (from, reply) -> {
                  if (expected.isInstance(reply)) {
                    close();
                    timeout.reset();
                    onReply.accept(expected.cast(reply));
                  }
                });
  }

  void close() {
    if (timer != null) {
      timer.cancel();
      timer = null;
      shard.calls().close(id);
    }
  }
}
