package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.StoreRecord;
import io.cartwheel.cluster.version.RequestId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The records that a witness's shard has delivered in place of their executors. A delivered record
 * is deleted, so only this history can tell it from one that never came. It is in memory and
 * bounded, and knows for which attempts it is complete. On the shard's loop only.
 */
@NullMarked
final class RecoveryHistory {
  private static final int MAX_ENTRIES = 4_096;

  /** The ages of the delivered attempts. */
  private final Map<RequestId, Long> delivered = new LinkedHashMap<>();

  /**
   * When each executor's shard sent the first chunk that this process has received, by that
   * executor's clock. No later chunk can have gone to an earlier process of this node.
   */
  private final Map<Long, Long> firstSentTimes = new LinkedHashMap<>();

  private long forgottenAge;

  void onChunk(StoreRecord chunk) {
    Long sender = senderOf(chunk.attemptId());
    if (!firstSentTimes.containsKey(sender)) {
      firstSentTimes.put(sender, chunk.sentTime());
      if (firstSentTimes.size() > MAX_ENTRIES) {
        firstSentTimes.remove(firstSentTimes.keySet().iterator().next());
      }
    }
  }

  void onDelivered(Attempt attempt) {
    delivered.put(attempt.id(), attempt.age());
    if (delivered.size() > MAX_ENTRIES) {
      Iterator<Long> ages = delivered.values().iterator();
      forgottenAge = Math.max(forgottenAge, ages.next());
      ages.remove();
    }
  }

  /** The witness may neither confirm nor deny such an attempt. */
  void onDeliveredInPart(Attempt attempt) {
    forgottenAge = Math.max(forgottenAge, attempt.age());
  }

  boolean wasDelivered(Attempt attempt) {
    return delivered.containsKey(attempt.id());
  }

  /** Whether the attempt would be here if this node had ever delivered its record. */
  boolean isCompleteFor(Attempt attempt) {
    return attempt.age() > forgottenAge
        && attempt.age() > firstSentTimes.getOrDefault(senderOf(attempt.id()), Long.MAX_VALUE);
  }

  /** Processes have random numbers, so adding the shard's index keeps senders apart. */
  private static long senderOf(RequestId attempt) {
    return attempt.process() + (attempt.sequence() & ((1 << Message.SHARD_BITS) - 1));
  }
}
