package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.shard.CallGroup.Failure;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Repeats an idempotent request with a backoff, until it is answered or closed. The {@linkplain
 * RecentCalls recent attempts} stay open, so that a slow peer is heard. A request that cannot be
 * sent and a lost peer count as silence. On the shard's loop only.
 */
@NullMarked
public final class RepeatedCall {
  private final EventLoop loop;
  private final RecentCalls calls;
  private final Backoff backoff;
  private final Consumer<Failure> onFailure;
  private EventLoop.Timer timer = () -> {};

  /** Sends the question once more; null while no question is open. */
  private @Nullable Runnable send;

  /**
   * @param onFailure gets {@code TIMED_OUT} before each repetition after silence, and {@code
   *     REFUSED} for a reply of another type. It may close the call, or replace its question
   */
  public RepeatedCall(Shard shard, Backoff backoff, Consumer<Failure> onFailure) {
    this.loop = shard.loop();
    this.calls = new RecentCalls(shard.calls());
    this.backoff = backoff;
    this.onFailure = onFailure;
  }

  /** Replaces the open question, if any. The backoff carries over until a question is answered. */
  public <R extends Message.Reply> void ask(Question<R> question, Consumer<R> onAnswer) {
    close();
    Calls.Answer answer =
        (from, reply) -> {
          if (question.expected().isInstance(reply)) {
            close();
            backoff.reset();
            onAnswer.accept(question.expected().cast(reply));
          } else {
            onFailure.accept(Failure.REFUSED);
          }
        };
    send = () -> calls.ask(question.to(), question.message(), answer);
    attempt();
  }

  /** Resets the backoff, and makes the next attempt after this delay. */
  public void restartAfter(long delayMillis) {
    timer.cancel();
    backoff.reset();
    timer = loop.schedule(delayMillis, this::attempt);
  }

  public boolean isOpen() {
    return send != null;
  }

  /** Gives the open question up; none of its callbacks runs afterwards. */
  public void close() {
    send = null;
    timer.cancel();
    calls.closeAll();
  }

  private void attempt() {
    if (send != null) {
      timer = loop.schedule(backoff.nextMillis(), this::onTimeout);
      send.run();
    }
  }

  private void onTimeout() {
    // The repetition is a timer of its own, so that the callback can cancel it.
    timer = loop.schedule(0, this::attempt);
    onFailure.accept(Failure.TIMED_OUT);
  }
}
