package io.cartwheel.cluster.coordinate.transaction.execute.schedule;

import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReservationMessages.HoldKey;
import io.cartwheel.cluster.message.ReservationMessages.ReserveKey;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Asks the coordinators of some keys to reserve them. It asks once, and a refusal or a timeout
 * counts as an answer. On its shard's loop only.
 */
final class ReservationRound extends Operation {
  private record Asked(NodeName coordinator, Key key, int partition, long epoch) {}

  private final long age;
  private final Runnable onAnswered;
  private final List<Asked> asked = new ArrayList<>();
  private int awaited;

  ReservationRound(RequestShard shard, long age, Runnable onAnswered) {
    super(shard);
    this.age = age;
    this.onAnswered = onAnswered;
  }

  void start(List<Key> keys, int holdMillis) {
    // A coordinator refuses after one attempt timeout.
    setTimer(
        shard.settings().attemptTimeoutMillis() * NANOS_PER_MILLI
            + shard.settings().replicaTimeoutNanos());
    for (Key key : keys) {
      KeyReplicas replicas = KeyReplicas.of(shard.ring(), key);
      Owners owners = replicas.owners();
      NodeName usual = shard.choice().lockCoordinator(owners, Set.of());
      NodeName to =
          shard.choice().promptLockCoordinator(owners, replicas.policy(), usual, Set.of());
      long callId =
          call(
              to,
              this::onReply,
              id -> new ReserveKey(id, owners.partition(), owners.epoch(), key, age, holdMillis));
      if (callId != 0) {
        asked.add(new Asked(to, key, owners.partition(), owners.epoch()));
        awaited++;
      }
    }
    if (awaited == 0) {
      finish();
    }
  }

  /** Ends the reservations, also those that are still waiting for their turns. */
  void release() {
    for (Asked one : asked) {
      shard
          .calls()
          .tell(one.coordinator, id -> new HoldKey(id, one.partition, one.epoch, one.key, age, 0));
    }
  }

  private void onReply(NodeName from, Message.Reply reply) {
    closeCall(reply.id());
    if (--awaited == 0) {
      finish();
    }
  }

  @Override
  protected void onTimer() {
    finish();
  }

  private void finish() {
    end();
    onAnswered.run();
  }
}
