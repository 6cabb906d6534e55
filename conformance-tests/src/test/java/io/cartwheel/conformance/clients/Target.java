package io.cartwheel.conformance.clients;

/**
 * Where and how a client connects.
 *
 * @param cluster whether it is a client of Redis Cluster, which finds the other nodes by itself
 * @param protocol 2 or 3
 * @param name of its connections
 */
public record Target(String host, int port, boolean cluster, int protocol, String name) {
  /** For connecting, and for each command: a busy machine makes a client slow, not wrong. */
  static final int TIMEOUT_MILLIS = 30_000;
}
