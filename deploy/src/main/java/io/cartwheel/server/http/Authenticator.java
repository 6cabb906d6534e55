package io.cartwheel.server.http;

/** Checks credentials. It is asked for each request, because passwords change at run time. */
public interface Authenticator {
  /** Whether the node has a password. */
  boolean isEnabled();

  boolean accepts(Credentials credentials);
}
