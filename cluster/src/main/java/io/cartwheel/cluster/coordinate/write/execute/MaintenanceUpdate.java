package io.cartwheel.cluster.coordinate.write.execute;

import io.cartwheel.cluster.collection.CollectionMetadata;
import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import org.jspecify.annotations.Nullable;

/**
 * The update that brings a head in line with its elements, and removes what has expired. Its reply
 * is empty unless it is to be repeated.
 *
 * @param stableMillis a head that was written or has expired since stays as it is: its elements, or
 *     a new deadline, may be on their way from another site
 */
record MaintenanceUpdate(Scope scope, long stableMillis) implements Update<byte[]> {

  enum Scope {
    /** Another site settles the head: only expired elements go. */
    FOREIGN_HEAD,

    /** This replica may lack something: only expired elements go. */
    ELEMENTS,
    /** It is current: the head follows the elements, unless a deadline has passed. */
    HEAD,
    /** And no node is away, at which a PERSIST may be waiting: an expired collection is deleted. */
    ALL
  }

  /** Whether its result says that the head is still to be settled, a little later. */
  boolean leftWork(byte @Nullable [] result) {
    return result != null && result.length > 0;
  }

  @Override
  public Traits traits() {
    return Traits.READ_MODIFY_WRITE.with(Trait.USES_ELEMENTS).with(Trait.REMOVES_EXPIRED);
  }

  @Override
  public Codec<byte[]> results() {
    return Codec.BYTES;
  }

  @Override
  public byte[] execute(WorkingSet keys) {
    Draft key = keys.drafts().get(0);
    boolean isEarly = scope == Scope.ELEMENTS || lastEventMillis(key) >= stableMillis;
    if (!isEarly && (scope == Scope.ALL || (scope == Scope.HEAD && !deletesExpired(key)))) {
      key.settle();
    }

    boolean mayHaveWork = !key.isSettled() || ElementSieve.hasSparedElements(key.storedHead());
    return new byte[isEarly && scope != Scope.FOREIGN_HEAD && mayHaveWork ? 1 : 0];
  }

  /** When the head was last written, or one of its deadlines has passed. */
  private static long lastEventMillis(Draft key) {
    Row head = key.storedHead();
    return head.siblings().stream()
        .mapToLong(Sibling::expiryMillis)
        .filter(deadline -> deadline <= key.execution().nowMillis())
        .reduce(HybridClock.millisOf(head.latestTime()), Math::max);
  }

  /** Whether the next head deletes elements because the deadline of their collection has passed. */
  private static boolean deletesExpired(Draft key) {
    Row head = key.storedHead();
    long nowMillis = key.execution().nowMillis();
    return key.hasExpired()
        || (head.count() > 1
            && !head.elements().covers(CollectionMetadata.besideNext(head, nowMillis).elements()));
  }

  @Override
  public byte[] encode() {
    throw new IllegalStateException("a node settles only its own keys");
  }
}
