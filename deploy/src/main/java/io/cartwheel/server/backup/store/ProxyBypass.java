package io.cartwheel.server.backup.store;

import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One entry of NO_PROXY: a domain with its subdomains, an IP address, or a range in CIDR notation.
 * As in curl, names are not resolved, so a range matches only URLs that have an address.
 *
 * @param host in lower case and without brackets; {@code *} for all
 * @param prefixBits of a range, or {@link #NONE}
 * @param port the only one that it matches, or {@link #NONE}
 */
record ProxyBypass(String host, int prefixBits, int port) {
  private static final int NONE = -1;

  /** An IPv6 address needs brackets to have a port. */
  private static final Pattern ENTRY =
      Pattern.compile(
          "(?:\\*?\\.)?(?<host>\\[.+]|[^:/]+|[^/]+)(?:/(?<bits>\\d{1,3}))?(?::(?<port>\\d{1,5}))?");

  /** Entries of other forms are left out, because the variable also serves other programs. */
  static List<ProxyBypass> parseAll(String text) {
    return Stream.of(text.split("[,\\s]+"))
        .map(ENTRY::matcher)
        .filter(Matcher::matches)
        .map(entry ->
            new ProxyBypass(
                normalized(entry.group("host")),
                number(entry.group("bits")),
                number(entry.group("port"))))
        .toList();
  }

  private static int number(@Nullable String digits) {
    return digits == null ? NONE : Integer.parseInt(digits);
  }

  private static String normalized(String host) {
    return host.toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]|\\.$", "");
  }

  boolean matches(String otherHost, int otherPort) {
    return (port == NONE || port == otherPort) && matchesHost(normalized(otherHost));
  }

  private boolean matchesHost(String other) {
    byte[] network = NetUtil.createByteArrayFromIpAddressString(host);
    if (network == null) {
      return host.equals("*") || ("." + other).endsWith("." + host);
    }
    byte[] address = NetUtil.createByteArrayFromIpAddressString(other);
    int freeBits = prefixBits == NONE ? 0 : Byte.SIZE * network.length - prefixBits;
    return address != null
        && address.length == network.length
        && new BigInteger(1, address).xor(new BigInteger(1, network)).bitLength() <= freeBits;
  }
}
