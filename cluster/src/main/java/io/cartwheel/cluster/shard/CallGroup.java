package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The calls and timers of one piece of work, which are closed together. Each call ends once, with
 * its answer or a {@link Failure}, and later replies are dropped. After {@link #close}, nothing is
 * sent and no callback runs. On the shard's loop only.
 */
@NullMarked
public final class CallGroup {
  /** The timeout of a call that may take any time, or whose caller watches its progress. */
  public static final long NO_TIMEOUT = Long.MAX_VALUE;

  /** Why a call has no answer. Only {@link #NOT_SENT} proves that the peer has not acted. */
  public enum Failure {
    /** The request has not left this node. This is reported before {@code ask} returns. */
    NOT_SENT,
    /** The reply is of another type than expected. */
    REFUSED,
    /** The peer has become unreachable. */
    DISCONNECTED,
    /** The time is up. A pause of this node counts towards it. */
    TIMED_OUT
  }

  private final Shard shard;
  private final Set<Pending> pending = new LinkedHashSet<>();
  private boolean isClosed;

  public CallGroup(Shard shard) {
    this.shard = shard;
  }

  /** Sends a question once, and returns whether it has left. */
  public <R extends Message.Reply> boolean ask(
      Question<R> question, long timeoutMillis, Consumer<R> onAnswer, Consumer<Failure> onFailure) {
    if (isClosed) {
      return false;
    }
    Call<R> call = new Call<>(question.expected(), onAnswer, onFailure);
    call.id = shard.calls().ask(question.to(), question.message(), call);
    if (call.id == 0) {
      onFailure.accept(Failure.NOT_SENT);
      return false;
    }
    call.start(timeoutMillis, () -> onFailure.accept(Failure.TIMED_OUT));
    return true;
  }

  /** Runs a task after a delay, unless the group is closed first. */
  public EventLoop.Timer schedule(long delayMillis, Runnable task) {
    Pending timer = new Pending();
    if (!isClosed) {
      timer.start(delayMillis, task);
    }
    return timer;
  }

  /** Whether no call is open and no task is scheduled. */
  public boolean isIdle() {
    return pending.isEmpty();
  }

  public boolean isClosed() {
    return isClosed;
  }

  public void close() {
    isClosed = true;
    List.copyOf(pending).forEach(Pending::cancel);
  }

  private class Pending implements EventLoop.Timer {
    private EventLoop.Timer timer = () -> {};

    void start(long delayMillis, Runnable task) {
      pending.add(this);
      if (delayMillis != NO_TIMEOUT) {
        timer = shard.loop().schedule(delayMillis, () -> endWith(task));
      }
    }

    void endWith(Runnable callback) {
      cancel();
      callback.run();
    }

    @Override
    public void cancel() {
      pending.remove(this);
      timer.cancel();
    }
  }

  private final class Call<R> extends Pending implements Calls.Answer {
    private final Class<R> expected;
    private final Consumer<R> onAnswer;
    private final Consumer<Failure> onFailure;
    private long id;

    Call(Class<R> expected, Consumer<R> onAnswer, Consumer<Failure> onFailure) {
      this.expected = expected;
      this.onAnswer = onAnswer;
      this.onFailure = onFailure;
    }

    @Override
    public void onReply(NodeName from, Message.Reply reply) {
      cancel();
      if (expected.isInstance(reply)) {
        onAnswer.accept(expected.cast(reply));
      } else {
        onFailure.accept(Failure.REFUSED);
      }
    }

    @Override
    public void onDisconnected(long lost, NodeName peer) {
      endWith(() -> onFailure.accept(Failure.DISCONNECTED));
    }

    @Override
    public void cancel() {
      super.cancel();
      shard.calls().close(id);
    }
  }
}
