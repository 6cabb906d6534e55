package io.cartwheel.resp.acl;

/** The client that an entry of a log is about. Safe for use by all threads. */
public interface Origin {
  /** {@code ip:port} */
  String address();

  /** Its line in CLIENT LIST. */
  String infoLine();
}
