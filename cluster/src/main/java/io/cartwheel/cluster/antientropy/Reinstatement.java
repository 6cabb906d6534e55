package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.VoteMessages;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.RecentCalls;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.shard.Votes.Group;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out whether a stale vote may count again without a refill. It may once so many owners have
 * stale votes that the others within reach are no quorum: several machines have then lost power,
 * which may cost their last writes anyway, and a refill would wait for every owner. On the shard's
 * loop only.
 */
@NullMarked
final class Reinstatement {
  private final Shard shard;
  private final Group group;
  private final long ownLoss;
  private final Consumer<List<Long>> onReinstated;
  private final RecentCalls calls;
  private final Set<NodeName> answered = new TreeSet<>();
  private final Map<NodeName, Long> losses = new TreeMap<>();

  /**
   * @param onReinstated gets the peers' losses. Those peers may ask only later, and must then be
   *     reinstated too
   */
  Reinstatement(Shard shard, Group group, long ownLoss, Consumer<List<Long>> onReinstated) {
    this.shard = shard;
    this.group = group;
    this.ownLoss = ownLoss;
    this.onReinstated = onReinstated;
    this.calls = new RecentCalls(shard.calls());
  }

  private Owners owners() {
    return shard.ring().owners(group.partition(), group.copies());
  }

  void advance() {
    Owners owners = owners();
    for (NodeName owner : owners.committed()) {
      if (!owner.equals(shard.self())
          && !answered.contains(owner)
          && shard.health().isReachable(owner)) {
        calls.ask(
            owner,
            id ->
                new VoteMessages.AskLoss(
                    id, group.partition(), owners.epoch(), group.copies(), ownLoss),
            this::onReply);
      }
    }
    decide(false);
  }

  /** A vote becomes stale only in a restart, so a peer's answer holds while its link does. */
  void forget(NodeName peer) {
    answered.remove(peer);
    losses.remove(peer);
  }

  private void onReply(NodeName from, Message.Reply reply) {
    if (!(reply instanceof VoteMessages.LossTold told)) {
      return;
    }
    answered.add(from);
    if (told.loss() != 0) {
      losses.put(from, told.loss());
    }
    decide(told.isReinstated());
  }

  private void decide(boolean isReinstatedByPeer) {
    if (isReinstatedByPeer || (!losses.isEmpty() && leavesNoQuorum(losses.size() + 1))) {
      onReinstated.accept(List.copyOf(losses.values()));
    }
  }

  private boolean leavesNoQuorum(int staleVotes) {
    int owners = owners().copies();
    long reachable = owners().committed().stream().filter(shard.health()::isReachable).count();
    return shard.ring().keyspaces().strict().stream()
        .filter(keyspace -> keyspace.n() == group.copies() || keyspace.joint() != null)
        .anyMatch(keyspace -> reachable - staleVotes < keyspace.quorums(owners).lock().size());
  }

  void end() {
    calls.closeAll();
  }
}
