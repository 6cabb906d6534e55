package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Collects the replies to the parts of a {@link MergeAll}, and sends those of each turn as one
 * message. So a part that waits for the disk holds up no other. On the shard's loop only.
 */
public final class MergeAcks implements Consumer<Message.Reply> {
  private final Shard shard;
  private final NodeName to;
  private final long id;
  private long stored;
  private long current;
  private List<Message.Reply> others = List.of();

  public MergeAcks(Shard shard, NodeName to, long id) {
    this.shard = shard;
    this.to = to;
    this.id = id;
  }

  @Override
  public void accept(Message.Reply reply) {
    if (stored == 0 && others.isEmpty()) {
      shard.loop().atTurnEnd(EventLoop.Phase.ACKNOWLEDGE, this::send);
    }
    if (reply instanceof MergeMessages.Merged merged
        && merged.owner()
        && !merged.heldMore()
        && merged.keptFor().isEmpty()) {
      stored |= 1L << reply.id();
      current |= merged.current() ? 1L << reply.id() : 0;
    } else {
      others = others.isEmpty() ? new ArrayList<>() : others;
      others.add(reply);
    }
  }

  private void send() {
    shard.send(to, new MergeMessages.MergedAll(id, stored, current, others));
    stored = 0;
    current = 0;
    others = List.of();
  }
}
