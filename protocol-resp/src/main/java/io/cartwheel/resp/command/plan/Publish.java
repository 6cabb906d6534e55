package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.request.ChannelMessage;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.resp.protocol.Reply;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The work of a {@link Plan.Task} for PUBLISH, by which a transaction recognizes the message. */
@NullMarked
public record Publish(ClusterBus bus, ChannelMessage message) implements Consumer<Consumer<Reply>> {
  @Override
  public void accept(Consumer<Reply> done) {
    bus.publish(
        message.channel(),
        message.payload(),
        message.isSharded(),
        reached -> done.accept(Reply.integer(reached)));
  }
}
