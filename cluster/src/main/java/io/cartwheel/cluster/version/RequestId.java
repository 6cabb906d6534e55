package io.cartwheel.cluster.version;

/**
 * Names one write request of a client through all its attempts. A coordinator that finds it in a
 * row answers from there instead of writing twice.
 *
 * @param process random bits of the process that took the request from the client
 * @param sequence its number there, 0 or more; see also {@link #withToken}
 */
public record RequestId(long process, long sequence) {
  /** Marks a head that no client has written. Its sequence is {@link Sibling#clientTime}. */
  public static final long NO_PROCESS = 0;

  /** No process counts this far, so rows of earlier releases never have the bit. */
  private static final long TOKEN_BIT = 1L << 62;

  public RequestId {
    if (sequence < 0) {
      throw new IllegalArgumentException("request sequence " + sequence);
    }
  }

  /** The name of a write with a context token. Its sibling keeps the name, and so this mark. */
  public RequestId withToken() {
    return new RequestId(process, sequence | TOKEN_BIT);
  }

  static boolean hasToken(long sequence) {
    return (sequence & TOKEN_BIT) != 0;
  }

  @Override
  public String toString() {
    return Long.toHexString(process) + "-" + sequence;
  }
}
