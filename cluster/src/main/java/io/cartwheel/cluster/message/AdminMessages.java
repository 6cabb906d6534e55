package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.Message.Reply;

/** An operator's requests to every node. */
public final class AdminMessages {
  private AdminMessages() {}

  /**
   * Asks when the receiver's latest copy of its data was complete.
   *
   * @param roundMillis the timestamp for a new checkpoint; 0 only asks for the latest
   */
  public record Checkpoint(long id, long roundMillis) implements Message {}

  /**
   * The time of the sender's latest copy.
   *
   * @param lastMillis since 1970; 0 if it has none, or the new one has failed
   */
  public record CheckpointTold(long id, long lastMillis) implements Reply {}

  /** An operator's question, in the encoding of the package {@code inspect}. It changes nothing. */
  public record Inspect(long id, byte[] question) implements Message {}

  /** The answer, in the same package's encoding. */
  public record Inspected(long id, byte[] answer) implements Reply {}
}
