package io.cartwheel.cluster.transport;

import io.cartwheel.cluster.message.BulkReadMessages;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.EventMessages;
import io.cartwheel.cluster.message.MergeAll;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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
   * rest. A batch must have been {@linkplain #split split}.
   */
  static int shardOf(Message message, int shards) {
    if (message instanceof Message.Batch batch) {
      return shardOf(batch.messages().get(0), shards);
    }
    if (message instanceof MergeAll all) {
      return shardOf(all.parts().get(0), shards);
    }
    if (message instanceof BulkReadMessages.ReadAll all && !all.keys().isEmpty()) {
      return Share.shardOf(all.keys().get(0).partition(), shards);
    }
    if (message instanceof Message.Request request) {
      return Share.shardOf(request.partition(), shards);
    }
    if (message instanceof Message.Reply reply) {
      return reply.shard();
    }
    if (message instanceof Message.AboutAttempt about) {
      return Message.AboutAttempt.shardOf(about.attemptId(), shards);
    }
    if (message instanceof Message.AboutPublication about) {
      return Message.AboutAttempt.shardOf(about.ticket(), shards);
    }
    if (message instanceof EventMessages.Routed routed) {
      // A reply names a shard of its target, which the forwarding member need not have.
      return shardOf(routed.message(), shards) % shards;
    }
    return message instanceof Control ? Share.CONTROL : 0;
  }

  /**
   * A message of several parts as one for each of the receiver's shards that it concerns; any other
   * as it is.
   */
  static List<Message> split(Message message, int shards) {
    if (shards == 1 || isForShard(message, shardOf(message, shards), shards)) {
      return List.of(message);
    }
    Map<Integer, List<Message>> byShard = new LinkedHashMap<>();
    for (Message part : partsOf(message)) {
      for (Message one : split(part, shards)) {
        byShard.computeIfAbsent(shardOf(one, shards), shard -> new ArrayList<>()).add(one);
      }
    }
    return byShard.values().stream().map(parts -> withParts(message, parts)).toList();
  }

  /** So it is between nodes that have equally many shards. */
  private static boolean isForShard(Message message, int shard, int shards) {
    List<? extends Message> parts = partsOf(message);
    for (int i = 0; i < parts.size(); i++) {
      if (!isForShard(parts.get(i), shard, shards)) {
        return false;
      }
    }
    return !parts.isEmpty() || shardOf(message, shards) == shard;
  }

  private static List<? extends Message> partsOf(Message message) {
    if (message instanceof Message.Batch batch) {
      return batch.messages();
    }
    return message instanceof MergeAll all ? all.parts() : List.of();
  }

  private static Message withParts(Message whole, List<Message> parts) {
    return whole instanceof MergeAll all
        ? new MergeAll(all.id(), parts.stream().map(MergeMessages.Merge.class::cast).toList())
        : new Message.Batch(parts);
  }

  /** What the transport reports. */
  interface Listener {
    /**
     * A message has arrived; called on the loop of the shard that it is for, as {@link #shardOf}
     * tells.
     */
    void onMessage(int shard, NodeName from, Message message);

    /**
     * A host name that this node dials has these IP addresses, which differ from those reported
     * before; on the control loop. {@link #onAnswered} tells of each under its IP address.
     *
     * @param name {@code host:port}
     * @param addresses {@code ip:port}, with IPv6 addresses in brackets
     */
    void onResolved(String name, List<String> addresses);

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
