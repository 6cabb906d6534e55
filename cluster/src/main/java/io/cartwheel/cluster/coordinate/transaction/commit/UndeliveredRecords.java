package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.version.RequestId;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The partitions of the records that a witness has taken over, until their write quorums have the
 * rows. The owners may have lost the locks, and hold a head whose elements are only in the record.
 * Safe for use by all threads.
 */
@NullMarked
final class UndeliveredRecords {
  private final Map<RequestId, BitSet> partitions = new LinkedHashMap<>();

  synchronized void add(RequestId attempt, CommitRecord record) {
    BitSet changed = new BitSet();
    for (CommitRecord.Share share : record.shares()) {
      if (share.hasRows()) {
        changed.set(share.partition());
      }
    }
    partitions.put(attempt, changed);
  }

  synchronized void remove(RequestId attempt) {
    partitions.remove(attempt);
  }

  synchronized void addPartitionsTo(BitSet all) {
    partitions.values().forEach(all::or);
  }
}
