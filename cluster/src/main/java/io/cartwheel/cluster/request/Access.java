package io.cartwheel.cluster.request;

/**
 * How an {@link Update} depends on the stored data. A front end chooses the kind of request by
 * this, and so whether the request may be retried.
 */
public enum Access {
  /** The update only reads. */
  QUERY,
  /** The update overwrites its keys, whatever they hold. */
  OVERWRITE,
  /** The update sets elements, whatever they hold. */
  ELEMENT_OVERWRITE,
  /** The update computes new data from the stored data. */
  READ_MODIFY_WRITE;

  /** Whether the written data is independent of the stored data. */
  public boolean isOverwrite() {
    return this == OVERWRITE || this == ELEMENT_OVERWRITE;
  }
}
