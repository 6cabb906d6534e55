package io.cartwheel.cluster.message;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.RequestId;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The messages that keep publications in the order of the changes to their keys. */
@NullMarked
public final class OrderMessages {
  private OrderMessages() {}

  /**
   * Asks a coordinator for a place in the lines of some keys. It is repeated until that place is
   * first; without keys once a {@link Placed} has come, so that a coordinator that has dropped the
   * place does not give a later one.
   *
   * @param positions the keys' positions in the ring, which stand for the keys
   * @param expired those of the keys whose earlier values have expired
   */
  public record Reserve(RequestId ticket, List<Long> positions, List<ExpiredKey> expired)
      implements Message.AboutPublication {
    @Override
    public long batchedBytes() {
      return expired.isEmpty()
          ? HEADER_BYTES + (long) Long.BYTES * positions.size()
          : Long.MAX_VALUE;
    }
  }

  public record ExpiredKey(Key key, long expiryMillis) {}

  /**
   * The coordinator holds the place. It is repeated until a {@link Release} comes.
   *
   * @param isFirst whether all earlier publications of these keys have arrived
   * @param announced the indices of the request's expired keys whose event is out; empty on a
   *     detour
   */
  public record Placed(RequestId ticket, boolean isFirst, List<Integer> announced)
      implements Message.AboutPublication {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + (long) Integer.BYTES * announced.size();
    }
  }

  /** The executor has published, or is not going to. */
  public record Release(RequestId ticket) implements Message.AboutPublication {}

  /** Asks for the {@link Delivery} of a result's messages. It is repeated until that is known. */
  public record AwaitDelivery(long id, RequestId ticket) implements Message.AboutPublication {}

  public enum Status {
    /** The messages are still on their way. */
    PENDING,
    /** All reachable nodes have the messages. */
    PUBLISHED,
    /** The coordinator has not heard that a quorum has the write, and publishes nothing. */
    WITHHELD,
    /** The node has restarted, was cut off, or has forgotten the messages. */
    UNKNOWN
  }

  /**
   * @param receivers how many clients each message has reached, if they were published
   */
  public record Delivery(long id, Status status, List<Integer> receivers)
      implements Message.Reply, Message.Routable {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES + (long) Integer.BYTES * receivers.size();
    }
  }
}
