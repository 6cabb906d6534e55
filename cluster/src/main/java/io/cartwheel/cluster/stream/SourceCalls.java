package io.cartwheel.cluster.stream;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.CallGroup;
import io.cartwheel.cluster.shard.LargeTransfers;
import io.cartwheel.cluster.shard.Question;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Asks the source of a stream, with a timeout that allows for the reply's size. */
record SourceCalls(StreamPorts ports, NodeName source) {
  /**
   * @param replyBytes about how large the reply may be
   * @param answer told once, and never before this returns; null if the source is gone or silent
   */
  void ask(
      LongFunction<Message> question, long replyBytes, Consumer<Message.@Nullable Reply> answer) {
    CallGroup calls = new CallGroup(ports.shard());
    calls.ask(
        new Question<>(source, Message.Reply.class, question),
        ports.settings().silenceMillis() + LargeTransfers.travelMillis(replyBytes),
        answer,
        failure -> {
          switch (failure) {
            case NOT_SENT -> calls.schedule(0, () -> answer.accept(null));
            case REFUSED, DISCONNECTED, TIMED_OUT -> answer.accept(null);
          }
        });
  }
}
