package io.cartwheel.cluster.stream;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.shard.LargeTransfers;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Asks the source of a stream, with a timeout that allows for the reply's size. */
record SourceCalls(StreamPorts ports, NodeName source) {
  /**
   * @param replyBytes about how large the reply may be
   * @param answer told once; null if the source is gone or silent
   */
  void ask(
      LongFunction<Message> question, long replyBytes, Consumer<Message.@Nullable Reply> answer) {
    Calls calls = ports.shard().calls();
    Call call = new Call(calls, answer);
    call.id = calls.ask(source, question, call);
    long timeoutMillis =
        call.id == 0
            ? 0
            : ports.settings().silenceMillis() + LargeTransfers.travelMillis(replyBytes);
    call.timer = ports.shard().loop().schedule(timeoutMillis, () -> call.end(null));
  }

  private static final class Call implements Calls.Answer {
    private final Calls calls;
    private final Consumer<Message.@Nullable Reply> answer;
    long id;
    EventLoop.@Nullable Timer timer;

    Call(Calls calls, Consumer<Message.@Nullable Reply> answer) {
      this.calls = calls;
      this.answer = answer;
    }

    @Override
    public void onReply(NodeName from, Message.Reply reply) {
      end(reply);
    }

    @Override
    public void onDisconnected(long lost, NodeName peer) {
      end(null);
    }

    void end(Message.@Nullable Reply reply) {
      Objects.requireNonNull(timer).cancel();
      calls.close(id);
      answer.accept(reply);
    }
  }
}
