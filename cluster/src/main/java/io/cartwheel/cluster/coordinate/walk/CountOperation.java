package io.cartwheel.cluster.coordinate.walk;

import io.cartwheel.cluster.coordinate.operation.Deadline;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ScanMessages;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.KeyCount;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.shard.Calls;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts live keys. Asks the first reachable owner of each wanted partition, with one message per
 * node. Asks another owner if one fails, is silent, misses writes because of its disk, has given a
 * partition away, or is still counting after its start.
 */
public final class CountOperation extends Operation implements Calls.TimedAnswer {
  private record Question(NodeName node, List<Integer> partitions) {}

  private final PartitionSet wanted;
  private final Consumer<Result<List<KeyCount>>> done;
  private final Deadline deadline;

  private final Map<Long, Question> asked = new LinkedHashMap<>();
  private final Set<NodeName> failed = new HashSet<>();

  /** Nodes that have no count yet; they are asked again after the next timeout. */
  private final Set<NodeName> counting = new HashSet<>();

  /** Nodes that did not answer within a timeout; they are asked only if no other owner is left. */
  private final Set<NodeName> silent = new HashSet<>();

  private final Predicate<NodeName> isExcluded =
      node -> failed.contains(node) || counting.contains(node);
  private final List<Integer> left = new ArrayList<>();
  private final List<KeyCount> counts = new ArrayList<>();
  private boolean stillCounting;

  public CountOperation(
      RequestShard shard, PartitionSet wanted, Consumer<Result<List<KeyCount>>> done) {
    super(shard);
    this.wanted = wanted;
    this.done = done;
    this.deadline = shard.time().deadline();
  }

  public void start() {
    left.addAll(wanted.list(shard.ring().requireTable().partitions()));
    step();
  }

  private void step() {
    Map<NodeName, List<Integer>> byNode = new LinkedHashMap<>();
    List<Integer> nobody = new ArrayList<>();
    for (int partition : left) {
      NodeName owner = ownerToAsk(partition);
      if (owner == null) {
        nobody.add(partition);
      } else {
        byNode.computeIfAbsent(owner, n -> new ArrayList<>()).add(partition);
      }
    }
    left.clear();
    left.addAll(nobody);
    byNode.forEach(this::ask);
    if (left.isEmpty() && asked.isEmpty()) {
      finish(new Result<>(KeyCount.byDatabase(counts), null));
    } else {
      setTimer(Math.min(shard.settings().replicaTimeoutNanos(), deadline.leftNanos()));
    }
  }

  private @Nullable NodeName ownerToAsk(int partition) {
    Owners owners = shard.ring().owners(partition);
    return awaitsFirstOwner(owners) || !shard.reachesStrictQuorums(partition)
        ? null
        : shard.choice().keyCounter(owners, isExcluded, silent);
  }

  /**
   * A keyspace with fewer copies is only at the first owners. A small partition moves between two
   * heartbeats, so a new first owner gets a moment to report that it has the keys. One that has
   * given a partition away refuses to count any, and is asked again once this node may know of the
   * move.
   */
  private boolean awaitsFirstOwner(Owners owners) {
    if (shard.ring().keyspaces().leastCopies() >= owners.copies()) {
      return false;
    }
    NodeName first = owners.committed().get(0);
    boolean isUnreported =
        !shard.health().hasFetched(first, owners.partition())
            && shard.ring().completeness().lag().awaitsReports(owners.partition());
    return (isUnreported || counting.contains(first))
        && shard.health().isReachable(first)
        && deadline.leftNanos() > 2 * shard.settings().replicaTimeoutNanos();
  }

  private int penaltyOf(NodeName owner) {
    return shard.choice().countPenalty(owner, silent);
  }

  /**
   * Takes back each open question that better owners can answer; the rest have until the deadline.
   * After a cluster-wide stall all owners are silent, so missed heartbeats decide among them.
   */
  private void passOverSilentNodes() {
    asked.values().forEach(question -> silent.add(question.node));
    for (long id : List.copyOf(asked.keySet())) {
      Question question = Objects.requireNonNull(asked.get(id));
      if (question.partitions.stream()
          .map(this::ownerToAsk)
          .allMatch(other -> other != null && penaltyOf(other) < penaltyOf(question.node))) {
        closeCall(id);
        asked.remove(id);
        left.addAll(question.partitions);
      }
    }
  }

  private void ask(NodeName node, List<Integer> partitions) {
    long id = call(node, this, callId -> new ScanMessages.Count(callId, partitions));
    if (id == 0) {
      failed.add(node);
      left.addAll(partitions);
    } else {
      asked.put(id, new Question(node, partitions));
    }
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    Question question = asked.remove(reply.id());
    if (question == null) {
      return;
    }
    if (!(reply instanceof ScanMessages.Counted counted)) {
      failed.add(from);
      left.addAll(question.partitions);
    } else if (!counted.isComplete()) {
      stillCounting = true;
      counting.add(from);
      left.addAll(question.partitions);
    } else {
      counts.addAll(counted.counts());
    }
    step();
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    closeCall(id);
    failed.add(peer);
    Question question = asked.remove(id);
    if (question != null) {
      left.addAll(question.partitions);
      step();
    }
  }

  @Override
  protected void onReachable(NodeName peer) {
    failed.remove(peer);
  }

  @Override
  protected void onTimer() {
    // No extension for a scan, which may take minutes: INFO and SCAN can do without the count.
    if (stillCounting ? deadline.leftNanos() <= 0 : deadline.hasPassed()) {
      finish(
          new Result<>(
              null,
              stillCounting
                  ? Failure.NotReady.COUNTING
                  : new Failure.NoQuorum(0, 1, deadline.waitedMillis(), false)));
      return;
    }
    passOverSilentNodes();
    counting.clear();
    step();
  }

  private void finish(Result<List<KeyCount>> result) {
    end();
    done.accept(result);
  }
}
