package io.cartwheel.cluster.site;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.CallGroup;
import io.cartwheel.cluster.shard.LargeTransfers;
import io.cartwheel.cluster.shard.Question;
import io.cartwheel.cluster.shard.Shard;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Calls that fail together, with the patience that a wide-area network needs. A call that finds no
 * room is repeated; silence or any other refusal fails all. On the shard's loop only.
 */
final class SiteCalls {
  static final long TIMEOUT_MILLIS = 5_000;
  private static final long FIRST_PAUSE_MILLIS = 20;

  private final CallGroup calls;
  private final Runnable onFailed;

  SiteCalls(Shard shard, Runnable onFailed) {
    this.calls = new CallGroup(shard);
    this.onFailed = onFailed;
  }

  /**
   * @param bytes of the question, if it can be long
   */
  <R extends Message.Reply> void ask(
      NodeName to,
      LongFunction<Message> question,
      long bytes,
      Class<R> expected,
      Consumer<R> answer) {
    EventLoop.Timer deadline =
        calls.schedule(TIMEOUT_MILLIS + LargeTransfers.travelMillis(bytes), this::fail);
    send(
        new Question<>(to, Message.Reply.class, question),
        FIRST_PAUSE_MILLIS,
        reply -> {
          deadline.cancel();
          if (expected.isInstance(reply)) {
            answer.accept(expected.cast(reply));
          } else {
            fail();
          }
        });
  }

  private void send(
      Question<Message.Reply> question, long pauseMillis, Consumer<Message.Reply> onReply) {
    Runnable again = () -> send(question, 2 * pauseMillis, onReply);
    calls.ask(
        question,
        CallGroup.NO_TIMEOUT,
        reply -> {
          if (reply instanceof Message.Overloaded) {
            calls.schedule(pauseMillis, again);
          } else {
            onReply.accept(reply);
          }
        },
        failure -> {
          switch (failure) {
            case NOT_SENT -> calls.schedule(pauseMillis, again);
            case REFUSED, DISCONNECTED, TIMED_OUT -> fail();
          }
        });
  }

  boolean isClosed() {
    return calls.isClosed();
  }

  boolean isIdle() {
    return calls.isIdle();
  }

  void fail() {
    if (!isClosed()) {
      calls.close();
      onFailed.run();
    }
  }
}
