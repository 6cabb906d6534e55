package io.cartwheel.cluster.collection.tree;

/**
 * Something has to be read from the disk first. That has been begun; whoever catches this throws
 * away what it has computed, and tries again later. Cheap: it has no stack trace.
 */
public final class CacheMiss extends RuntimeException {
  private static final long serialVersionUID = 1;

  public CacheMiss() {
    super(null, null, false, false);
  }
}
