package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.Message.Reply;
import io.cartwheel.cluster.message.Message.Request;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.RequestId;
import java.util.List;

/** The messages that deliver {@link ClusterEvent}s and subscribe to a key's changes. */
public final class EventMessages {
  private EventMessages() {}

  /**
   * A batch of notices; it is sent again until it is answered.
   *
   * @param stream drawn by the sending shard at its start
   * @param number greater with each batch of the stream
   */
  public record Notify(long id, long stream, long number, List<ClusterEvent> notices)
      implements Message.Routable {}

  /** How many clients each of the notices has reached. */
  public record Notified(long id, List<Integer> receivers) implements Reply, Message.Routable {}

  /**
   * Asks to be told once when an entry changes.
   *
   * @param nowMillis the sender's time of expiry: what expires later is a change
   */
  public record Track(long id, int partition, long epoch, EntryId entry, long nowMillis)
      implements Request {}

  /**
   * Asks for a {@link TransactionMessages.Verdict} once the clients that have blocked on the key by
   * {@code untilMicros} have taken what an attempt has written, or are silent.
   */
  public record AwaitServed(
      long id, int partition, long epoch, Key key, RequestId attemptId, long untilMicros)
      implements Request {
    @Override
    public long batchedBytes() {
      return (long) HEADER_BYTES + key.bytes().length;
    }
  }

  /**
   * Lets the oldest blocked clients of one place take their elements, and asks who waits there
   * after that.
   *
   * @param ticket as in {@link ClusterEvent.Called}
   * @param admittedMicros the latest arrival that is admitted; 0 admits nobody
   * @param count of the arrivals that the reply may list
   */
  public record Admit(long id, long ticket, long admittedMicros, int count)
      implements Message.Routable {}

  /**
   * The admitted clients have had their turn. Lists the arrivals of the oldest that still wait,
   * once for each element that the client would take.
   */
  public record Admitted(long id, List<Long> arrivalsMicros) implements Reply, Message.Routable {}

  /** A message between two nodes without a working link, on its way through one member. */
  public record Routed(NodeName origin, NodeName target, Message.Routable message)
      implements Message {}

  /**
   * The nodes to which a member can forward. It is sent again until a {@link Notified} answers it.
   *
   * @param process drawn by the member at its start
   * @param number greater with each report of that process
   * @param rank a gateway's place among all {@code nodes} that serve, since it hears of no other
   * @param nodes 0 if the report has no rank
   */
  public record LinkState(
      long id, long process, long number, List<NodeName> peers, int rank, int nodes)
      implements Message {}

  /** The sender will tell. */
  public record Tracked(long id) implements Reply {}

  /** Asks which of these entries the receiver's clients no longer track. */
  public record FindAbandoned(long id, List<EntryId> entries) implements Message {}

  /** The sender need not be told of these entries, unless it asks again. */
  public record Abandoned(long id, List<EntryId> entries) implements Reply {}
}
