package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.Message.Reply;
import io.cartwheel.cluster.message.Message.Request;

/** The messages that decide which replicas count towards a majority of linearizable keys. */
public final class VoteMessages {
  private VoteMessages() {}

  /**
   * Asks for a {@link TransactionMessages.Verdict} on whether the receiver counts towards the
   * partition's majorities.
   */
  public record AskVote(long id, int partition, long epoch) implements Request {}

  /**
   * The giver of a partition passes its vote to the taker, and gets a {@link
   * TransactionMessages.Verdict}.
   *
   * @param epoch of the entry that has made the taker an owner
   * @param directory to which the giver has sent its rows
   */
  public record PassVote(long id, int partition, long epoch, long directory) implements Request {}

  /** An executor or a witness cannot know the outcome of a strict attempt, and never will. */
  public record Abstention(long id) implements Reply {}
}
