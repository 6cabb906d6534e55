package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.message.VoteMessages;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.LocalElements;
import io.cartwheel.cluster.shard.RecentCalls;
import io.cartwheel.cluster.shard.Votes;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Brings keys up to date before their locks end without a delivery. The record may have reached a
 * write quorum of the other owners, and been forgotten. So it asks enough owners with a vote to
 * meet that quorum, or else all. On the shard's loop only.
 */
final class LockRepair {
  private static final int AT_ONCE = 16;

  private final RequestShard shard;
  private final ArrayDeque<Key> waiting;
  private final Set<KeyRepair> running = new LinkedHashSet<>();
  private final Runnable done;

  LockRepair(RequestShard shard, List<Key> keys, Runnable done) {
    this.shard = shard;
    this.waiting = new ArrayDeque<>(keys);
    this.done = done;
  }

  /** Begins, or repeats what has failed. */
  void advance() {
    for (KeyRepair repair : List.copyOf(running)) {
      if (repair.isOfPresentOwners()) {
        repair.askOwners();
      } else {
        repair.end();
        waiting.add(repair.held.key());
      }
    }
    beginMore();
  }

  void stop() {
    List.copyOf(running).forEach(KeyRepair::end);
  }

  private void beginMore() {
    while (running.size() < AT_ONCE && !waiting.isEmpty()) {
      Key key = waiting.remove();
      KeyReplicas replicas = KeyReplicas.of(shard.ring(), key);
      if (replicas.owners().ownPlace() >= 0
          && replicas.keyspace().isStrict()
          && !replicas.policy().overlap().isOne()) {
        KeyRepair repair = new KeyRepair(shard.elements().hold(key), replicas);
        running.add(repair);
        repair.askOwners();
      }
    }
    if (running.isEmpty()) {
      done.run();
    }
  }

  private final class KeyRepair {
    private final LocalElements.Held held;
    private final Owners owners;
    private final RecentCalls calls = new RecentCalls(shard.calls());
    private final Set<NodeName> pulling = new TreeSet<>();
    private final Set<NodeName> pulled = new TreeSet<>();

    private final Set<NodeName> voters = new TreeSet<>();
    private final KeyReplicas replicas;

    KeyRepair(LocalElements.Held held, KeyReplicas replicas) {
      this.held = held;
      this.replicas = replicas;
      this.owners = replicas.owners();
    }

    boolean isOfPresentOwners() {
      return owners.epoch() == shard.ring().epochOf(owners.partition())
          && replicas.keyspace().equals(shard.ring().keyspaces().of(held.key()));
    }

    void askOwners() {
      for (NodeName owner : owners.selfFirst().subList(1, owners.copies())) {
        if (shard.health().isReachable(owner) && pulling.add(owner)) {
          held.pull(owner, hasAll -> onPulled(owner, hasAll));
        }
      }
    }

    /**
     * The vote is asked for afterwards: the owner may have lost its disk or the partition
     * meanwhile.
     */
    private void onPulled(NodeName owner, boolean hasAll) {
      pulling.remove(owner);
      int copies = replicas.keyspace().n();
      if (hasAll
          && running.contains(this)
          && shard.votes().canName(new Votes.Group(owners.partition(), copies))) {
        calls.ask(
            owner,
            id -> new VoteMessages.AskVote(id, owners.partition(), owners.epoch(), copies),
            this::onVote);
      }
    }

    private void onVote(NodeName owner, Message.Reply reply) {
      if (reply instanceof Verdict hasVote) {
        pulled.add(owner);
        if (hasVote.yes()) {
          voters.add(owner);
        }
        if (voters.size() + 1 >= replicas.policy().overlap().size()
            || pulled.size() + 1 == owners.copies()) {
          end();
          beginMore();
        }
      }
    }

    void end() {
      running.remove(this);
      calls.closeAll();
      held.release();
    }
  }
}
