package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.Message.Reply;
import io.cartwheel.cluster.message.Message.Request;

/** The messages that decide which replicas count towards the quorums of strict keys. */
public final class VoteMessages {
  private VoteMessages() {}

  /**
   * Asks for a {@link TransactionMessages.Verdict} on whether the receiver counts towards the
   * quorums of the partition's keys with so many copies.
   */
  public record AskVote(long id, int partition, long epoch, int copies) implements Request {}

  /**
   * The giver of a partition passes its vote to the taker, and gets a {@link
   * TransactionMessages.Verdict}.
   *
   * @param epoch of the entry that has made the taker an owner
   * @param directory to which the giver has sent its rows
   * @param copies of the keys for which the vote counts
   */
  public record PassVote(long id, int partition, long epoch, long directory, int copies)
      implements Request {}

  /**
   * An owner with a stale vote asks whether the receiver's is stale too.
   *
   * @param loss names the power loss that has made the sender's vote stale
   */
  public record AskLoss(long id, int partition, long epoch, int copies, long loss)
      implements Request {}

  /**
   * @param loss that has made the sender's vote stale; 0 unless it is stale
   * @param isReinstated whether the sender has taken its vote back because of the asker's loss, so
   *     that the asker may too
   */
  public record LossTold(long id, long loss, boolean isReinstated) implements Reply {}

  /** The operator has accepted the loss of the records that only lost witnesses could have. */
  public record Unblock(long id) implements Request {
    /** The first shard acts for all. */
    @Override
    public int partition() {
      return 0;
    }

    @Override
    public long epoch() {
      return 0;
    }
  }

  /** So many locks have been given up. */
  public record Unblocked(long id, int locks) implements Reply {}

  /** An executor or a witness cannot know the outcome of a strict attempt, and never will. */
  public record Abstention(long id) implements Reply {}
}
