package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.Message.TransactionRequest;
import io.cartwheel.cluster.ring.Key;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Reservations and ranks keep younger transactions from locking a key for a moment. They are hints,
 * so any of these messages may be lost. Each is identified by its sender and its age.
 */
@NullMarked
public final class ReservationMessages {
  /** No reservation lasts longer, whatever a message asks for. */
  public static final int MAX_HOLD_MILLIS = 100;

  private ReservationMessages() {}

  /**
   * Asks the key's coordinator for a turn. It answers with a {@link TransactionMessages.Verdict}:
   * yes once the key is reserved and unlocked.
   *
   * @param age as {@link Attempt#age}
   * @param holdMillis counted from that answer
   */
  public record ReserveKey(long id, int partition, long epoch, Key key, long age, int holdMillis)
      implements TransactionRequest {
    @Override
    public long batchedBytes() {
      return (long) HEADER_BYTES + key.bytes().length;
    }
  }

  /**
   * A plain read or write has been sent back from a lock. Its client's node asks each owner to hold
   * younger attempts off its keys. There is no reply.
   *
   * @param age as {@link Attempt#age}
   * @param holdMillis 0 gives the rank up
   */
  public record KeepRank(
      long id, int partition, long epoch, List<Key> keys, long age, int holdMillis)
      implements TransactionRequest {
    @Override
    public long batchedBytes() {
      return HEADER_BYTES
          + keys.stream().mapToLong(key -> (long) HEADER_BYTES + key.bytes().length).sum();
    }
  }

  /**
   * The coordinator tells another owner of a reservation that it has granted. There is no reply.
   *
   * @param holdMillis 0 ends the sender's reservation, at the coordinator too
   */
  public record HoldKey(long id, int partition, long epoch, Key key, long age, int holdMillis)
      implements TransactionRequest {
    @Override
    public long batchedBytes() {
      return (long) HEADER_BYTES + key.bytes().length;
    }
  }
}
