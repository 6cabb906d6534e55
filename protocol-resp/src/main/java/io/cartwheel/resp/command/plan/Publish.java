package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.request.ChannelMessage;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.resp.protocol.Reply;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The work of a {@link Plan.Task} for PUBLISH, by which a transaction recognizes the message. */
@NullMarked
public record Publish(ClusterBus bus, ChannelMessage message) implements Consumer<Consumer<Reply>> {
  /** The reply to a command whose message is {@link ClusterBus#UNCONFIRMED}. */
  public static final Reply UNCONFIRMED =
      new Reply.Error(
          "NOQUORUM this node is cut off, and some subscribers may not get the message; the write may still take effect");

  private static final Reply REFUSED =
      new Reply.Error("NOQUORUM this node is cut off; the message was not published");

  @Override
  public void accept(Consumer<Reply> done) {
    bus.publish(
        message.channel(),
        message.payload(),
        message.isSharded(),
        reached -> done.accept(replyOf(reached)));
  }

  private static Reply replyOf(long reached) {
    if (reached == ClusterBus.REFUSED) {
      return REFUSED;
    }
    return reached == ClusterBus.UNCONFIRMED ? UNCONFIRMED : Reply.integer(reached);
  }
}
