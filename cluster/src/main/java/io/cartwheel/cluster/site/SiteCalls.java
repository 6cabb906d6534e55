package io.cartwheel.cluster.site;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.shard.LargeTransfers;
import io.cartwheel.cluster.shard.Shard;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Calls that fail together, with the patience that a wide-area network needs. A call that finds no
 * room is repeated; silence or any other refusal fails all. On the shard's loop only.
 */
final class SiteCalls {
  static final long TIMEOUT_MILLIS = 5_000;
  private static final long FIRST_PAUSE_MILLIS = 20;

  private final Shard shard;
  private final Runnable onFailed;
  private final Set<Call<?>> open = new LinkedHashSet<>();
  private boolean isClosed;

  SiteCalls(Shard shard, Runnable onFailed) {
    this.shard = shard;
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
    if (!isClosed) {
      EventLoop.Timer timeout =
          shard.loop().schedule(TIMEOUT_MILLIS + LargeTransfers.travelMillis(bytes), this::fail);
      Call<R> call = new Call<>(to, question, expected, answer, timeout);
      open.add(call);
      call.send();
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  boolean isIdle() {
    return open.isEmpty();
  }

  void fail() {
    if (!isClosed) {
      isClosed = true;
      List.copyOf(open).forEach(Call::end);
      onFailed.run();
    }
  }

  private final class Call<R> implements Calls.Answer {
    private final NodeName to;
    private final LongFunction<Message> question;
    private final Class<R> expected;
    private final Consumer<R> answer;
    private final EventLoop.Timer timeout;
    private long pauseMillis = FIRST_PAUSE_MILLIS;
    private long id;

    Call(
        NodeName to,
        LongFunction<Message> question,
        Class<R> expected,
        Consumer<R> answer,
        EventLoop.Timer timeout) {
      this.to = to;
      this.question = question;
      this.expected = expected;
      this.answer = answer;
      this.timeout = timeout;
    }

    void send() {
      if (!isClosed) {
        id = shard.calls().ask(to, question, this);
        if (id == 0) {
          sendLater();
        }
      }
    }

    private void sendLater() {
      shard.loop().schedule(pauseMillis, this::send);
      pauseMillis *= 2;
    }

    @Override
    public void onReply(NodeName from, Message.Reply reply) {
      if (reply instanceof Message.Overloaded) {
        sendLater();
      } else if (expected.isInstance(reply)) {
        end();
        answer.accept(expected.cast(reply));
      } else {
        fail();
      }
    }

    @Override
    public void onDisconnected(long call, NodeName peer) {
      fail();
    }

    void end() {
      open.remove(this);
      timeout.cancel();
      shard.calls().close(id);
    }
  }
}
