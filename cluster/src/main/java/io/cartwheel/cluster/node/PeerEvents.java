package io.cartwheel.cluster.node;

import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Shards;
import io.cartwheel.cluster.transport.Transport;
import java.util.ArrayList;
import java.util.List;

/** Hands what the network reports to membership and to the shards. */
final class PeerEvents implements Transport.Listener {
  /** Events between the start of listening and that of membership; on the control loop. */
  private final List<Runnable> early = new ArrayList<>();

  private final Membership membership;
  private final Shards shards;
  private final MessageRouter outbox;
  private final NodeParts parts;
  private boolean started;

  PeerEvents(NodeParts parts) {
    ShardLayer layer = parts.common().requests().layer;
    this.parts = parts;
    this.outbox = layer.outbox;
    this.membership = layer.control.membership;
    this.shards = parts.common().shards();
  }

  /** Membership has started: passes on the events so far, and later ones directly; on its loop. */
  void start() {
    started = true;
    early.forEach(Runnable::run);
    early.clear();
  }

  private void onControl(Runnable event) {
    if (started) {
      event.run();
    } else {
      early.add(event);
    }
  }

  @Override
  public void onMessage(int shard, NodeName from, Message message) {
    if (hasReply(message)) {
      membership.liveness().onReply(from);
    }
    membership.liveness().onHeard(from);
    // The shard tells more quickly than the message, which would be asked for all that it is.
    if (shard == Share.CONTROL && message instanceof Control.OfDisk ofDisk) {
      onControl(() -> parts.onDiskMessage(from, ofDisk));
    } else if (shard == Share.CONTROL && message instanceof Control.OfBackup ofBackup) {
      onControl(() -> parts.onBackupMessage(from, ofBackup));
    } else if (shard == Share.CONTROL && message instanceof Control control) {
      onControl(() -> membership.events().onMessage(from, control));
      if (control instanceof Control.Heartbeat beat && beat.counter() != null) {
        Control.TellCounter told = new Control.TellCounter(beat.counter());
        onControl(() -> parts.onDiskMessage(from, told));
      }
    } else if (membership.leases().granted().isFenced(from)) {
      takeOnlyReplies(shard, from, message);
    } else {
      shards.onMessage(shard, from, message);
    }
  }

  /** A gateway without a lease can still tell what has become of its transactions. */
  private void takeOnlyReplies(int shard, NodeName from, Message message) {
    if (message instanceof Message.Batch batch) {
      batch.messages().forEach(one -> takeOnlyReplies(shard, from, one));
    } else if (message instanceof Message.Reply) {
      shards.onMessage(shard, from, message);
    }
  }

  private static boolean hasReply(Message message) {
    if (message instanceof Message.Batch batch) {
      for (int i = 0; i < batch.messages().size(); i++) {
        if (batch.messages().get(i) instanceof Message.Reply) {
          return true;
        }
      }
    }
    return message instanceof Message.Reply;
  }

  @Override
  public void onResolved(String name, List<String> addresses) {
    onControl(() -> membership.events().onResolved(name, addresses));
  }

  @Override
  public void onAnswered(String address, Member who) {
    onControl(() -> membership.events().onAnswered(address, who));
  }

  @Override
  public void onConnected(Member peer) {
    onControl(() -> membership.events().onConnected(peer));
    onControl(() -> parts.onConnected(peer.name()));
  }

  @Override
  public void onDisconnected(NodeName peer) {
    onControl(() -> membership.events().onDisconnected(peer));
    onControl(() -> parts.onDisconnected(peer));
    onControl(() -> outbox.onDisconnected(peer));
  }
}
