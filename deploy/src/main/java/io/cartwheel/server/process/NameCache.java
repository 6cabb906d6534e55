package io.cartwheel.server.process;

import java.security.Security;

/**
 * The JVM's cache of host names. By default it keeps an address for 30 seconds and a failed lookup
 * for 10, and for so long a peer that returns at a new address would be dialled in vain.
 */
public final class NameCache {
  private static final String SECONDS = "1";

  private NameCache() {}

  /** Has an effect only before the process looks up its first name. */
  public static void keepShort() {
    Security.setProperty(
        "networkaddress.cache.ttl", System.getProperty("sun.net.inetaddr.ttl", SECONDS));
    Security.setProperty(
        "networkaddress.cache.negative.ttl",
        System.getProperty("sun.net.inetaddr.negative.ttl", SECONDS));
  }
}
