package io.cartwheel.cluster.coordinate.write.execute;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import org.jspecify.annotations.Nullable;

/**
 * The update that brings a head in line with its elements, and removes what has expired. Its reply
 * is empty if there was nothing to do.
 */
enum MaintenanceUpdate implements Update<byte[]> {
  /** This replica may lack something: only expired elements go. */
  ELEMENTS,
  /** It is current: the head follows the elements, unless a deadline has passed. */
  HEAD,
  /** And no node is away, at which a PERSIST may be waiting: an expired collection is deleted. */
  ALL;

  /** Whether its result says that the head is still to be settled, once the replica is current. */
  boolean leftWork(byte @Nullable [] result) {
    return this == ELEMENTS && result != null && result.length > 0;
  }

  @Override
  public boolean usesElements() {
    return true;
  }

  @Override
  public Codec<byte[]> results() {
    return Codec.BYTES;
  }

  @Override
  public byte[] execute(WorkingSet keys) {
    Draft key = keys.drafts().get(0);
    if (this == ALL || (this == HEAD && !key.deletesExpired())) {
      key.settle();
    }
    return new byte[key.isSettled() ? 0 : 1];
  }

  @Override
  public byte[] encode() {
    throw new IllegalStateException("a node settles only its own keys");
  }
}
