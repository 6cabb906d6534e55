package io.cartwheel.resp.bloom;

/** Describes a filter that Cartwheel does not take, in words for users. */
public final class FilterException extends Exception {
  private static final long serialVersionUID = 1;

  /** Why the filter is refused. */
  public enum Reason {
    /** Its description contradicts itself. */
    DAMAGED,
    /** It hashes or sizes its layers in another way. */
    UNSUPPORTED,
    /** It exceeds the limits in {@link FilterLimits}. */
    TOO_LARGE
  }

  private final Reason reason;

  FilterException(Reason reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }

  /** As {@link #getMessage}, but never null. */
  public String text() {
    return String.valueOf(getMessage());
  }

  /** Reports a damaged filter, unless the condition holds. */
  public static void requireSound(boolean condition, String defect) throws FilterException {
    if (!condition) {
      throw new FilterException(Reason.DAMAGED, "a Bloom filter with " + defect);
    }
  }
}
