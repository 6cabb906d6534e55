package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.message.VoteMessages;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.RecentCalls;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.shard.Votes.Group;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * Earns the missing votes of one partition: the replica gets all rows and tombstones that it lacks
 * from every other owner, each after the locks that it held before have ended. That begins once
 * they all know the present entry, and so set no more locks by an older one. On the shard's loop
 * only.
 */
@NullMarked
final class VoteRefill {
  private final Shard shard;
  private final ShardSyncState sync;
  private final List<Group> groups;
  private final Owners owners;
  private final List<NodeName> sources;
  private final Set<NodeName> informed = new TreeSet<>();
  private final RecentCalls calls;

  /**
   * @param groups in order of their copies, so that the last has the owners of all
   */
  VoteRefill(Shard shard, ShardSyncState sync, List<Group> groups) {
    this.shard = shard;
    this.sync = sync;
    this.groups = groups;
    this.owners = presentOwners();
    this.sources = presentSources();
    this.calls = new RecentCalls(shard.calls());
  }

  private Owners presentOwners() {
    return shard.ring().owners(groups.getLast().partition(), groups.getLast().copies());
  }

  /** A forced change of the keyspaces gives the votes that it brings without the absent members. */
  private List<NodeName> presentSources() {
    KeyspaceChange change = shard.ring().keyspaceChange();
    boolean isForced =
        change.isForced()
            && groups.stream()
                .map(Group::copies)
                .noneMatch(change.votedCopies(KeyspaceChange.Step.COMMIT)::contains);
    return owners.committed().stream()
        .filter(owner ->
            !owner.equals(shard.self()) && (!isForced || shard.health().isReachable(owner)))
        .toList();
  }

  List<Group> groups() {
    return groups;
  }

  /** Whether it still earns these votes, from the owners that there are now. */
  boolean isFor(List<Group> missing) {
    Owners now = presentOwners();
    return missing.equals(groups)
        && now.epoch() == owners.epoch()
        && now.committed().equals(owners.committed())
        && presentSources().equals(sources);
  }

  boolean isComplete() {
    return sources.isEmpty() || sync.copies().isRefilled(owners.partition());
  }

  /** Any verdict shows that its sender knows the entry. */
  void advance() {
    for (NodeName source : sources) {
      if (!informed.contains(source) && shard.health().isReachable(source)) {
        calls.ask(
            source,
            id ->
                new VoteMessages.AskVote(
                    id, owners.partition(), owners.epoch(), groups.getLast().copies()),
            this::onReply);
      }
    }
  }

  private void onReply(NodeName from, Message.Reply reply) {
    if (reply instanceof Verdict && informed.add(from) && informed.containsAll(sources)) {
      sync.beginRefill(owners.partition(), sources);
    }
  }

  void end() {
    calls.closeAll();
    sync.copies().endRefill(owners.partition());
  }
}
