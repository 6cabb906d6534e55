package io.cartwheel.cluster.transport;

import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;

/**
 * Carries messages to the peers; a message may be lost, duplicated, delayed or reordered. Messages
 * to this node itself do not go through the transport.
 */
public interface Transport {
  /**
   * Queues a message for a peer; it leaves in the phase SEND or FLUSH of this turn.
   *
   * @param shard index of the shard that sends, or {@link Share#CONTROL}; the caller runs on its
   *     loop
   * @return false if it was certainly not sent: there is no connection, or the queue is full
   */
  boolean send(int shard, NodeName to, Message message);

  /**
   * The shard of the receiver that a message is for: a request's partition modulo the number of
   * shards, the shard in a reply's id, {@link Share#CONTROL} for a {@link Control}, shard 0 for the
   * rest.
   */
  static int shardOf(Message message, int shards) {
    if (message instanceof Message.Request request) {
      return Share.shardOf(request.partition(), shards);
    }
    if (message instanceof Message.Reply reply) {
      return reply.shard();
    }
    return message instanceof Control ? Share.CONTROL : 0;
  }

  /** What the transport reports. */
  interface Listener {
    /**
     * A message has arrived; called on the loop of the shard that it is for, as {@link #shardOf}
     * tells.
     */
    void onMessage(int shard, NodeName from, Message message);

    /**
     * Whoever listens at an address that this node dialled has told who it is, perhaps this node
     * itself; on the control loop, before {@link #onConnected} unless that peer dialled first.
     */
    void onAnswered(String address, Member who);

    /** All connections to the peer are up, and it has told who it is; on the control loop. */
    void onConnected(Member peer);

    /**
     * A connection to the peer was lost; what was sent may or may not have arrived; on the control
     * loop.
     */
    void onDisconnected(NodeName peer);
  }
}
