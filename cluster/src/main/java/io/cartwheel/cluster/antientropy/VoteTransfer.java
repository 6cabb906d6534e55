package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.message.VoteMessages;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.OwnershipTransfer;
import io.cartwheel.cluster.shard.CallGroup;
import io.cartwheel.cluster.shard.Question;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.shard.Votes.Group;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;

/** A vote on its way from the giver of a partition to its taker. On the shard's loop only. */
@NullMarked
final class VoteTransfer {
  private static final int PAUSE_MILLIS = 20;

  /** A taker that misses all of these messages refills. */
  private static final int ATTEMPTS = 50;

  private final Shard shard;
  private final Group group;
  private final Set<NodeName> voters;
  private final long epoch;
  private final NodeName taker;
  private final long directory;
  private final CallGroup calls;
  private int attempts;

  /** The parameters are those of {@link Votes.Succession#handOver}. */
  VoteTransfer(Shard shard, Group group, OwnershipTransfer step, long epoch, long directory) {
    this.shard = shard;
    this.group = group;
    this.voters = votersAmong(step.owners(), group);
    this.epoch = epoch;
    this.taker = Objects.requireNonNull(step.taker());
    this.directory = directory;
    this.calls = new CallGroup(shard);
  }

  /** In no order, because the step after a move often changes that within milliseconds. */
  static Set<NodeName> votersAmong(List<NodeName> owners, Group group) {
    return new TreeSet<>(owners.subList(0, Math.min(owners.size(), group.copies())));
  }

  void offer() {
    if (++attempts > ATTEMPTS) {
      return;
    }
    // Until the entry is on the disk, a crash would leave this node the owner.
    List<NodeName> present = shard.ring().owners(group.partition()).committed();
    if (votersAmong(present, group).equals(voters) && shard.votes().canName(group)) {
      LongFunction<Message> pass =
          id -> new VoteMessages.PassVote(id, group.partition(), epoch, directory, group.copies());
      calls.ask(
          new Question<>(taker, Verdict.class, pass), PAUSE_MILLIS, _ -> calls.close(), _ -> {});
    }
    calls.schedule(PAUSE_MILLIS, this::offer);
  }
}
