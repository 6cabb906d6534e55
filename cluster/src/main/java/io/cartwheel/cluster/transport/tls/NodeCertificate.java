package io.cartwheel.cluster.transport.tls;

import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a certificate identifies a node: it must name the host that the node announces,
 * by the rules of RFC 9525. The JDK checks names only during a handshake and only of servers, but a
 * node learns whom it has met afterwards, and checks the dialer too.
 */
public final class NodeCertificate {
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;
  private static final List<String> SERVER_AND_CLIENT_AUTH =
      List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");

  private NodeCertificate() {}

  /**
   * What is wrong with it, in words that follow "the certificate"; null if nothing is.
   *
   * @param peerAddress {@code host:port}
   */
  public static @Nullable String problem(X509Certificate certificate, String peerAddress) {
    String host = peerAddress.replaceFirst(":\\d+$", "").replaceAll("^\\[|]$", "");
    try {
      List<String> usages = certificate.getExtendedKeyUsage();
      if (usages != null && !usages.containsAll(SERVER_AND_CLIENT_AUTH)) {
        return "lacks the extended key usage serverAuth or clientAuth; a node needs both";
      }
      List<String> names = new ArrayList<>();
      Collection<List<?>> entries = certificate.getSubjectAlternativeNames();
      for (List<?> entry : entries == null ? List.<List<?>>of() : entries) {
        int type = (Integer) entry.get(0);
        if ((type == DNS_NAME || type == IP_ADDRESS) && entry.get(1) instanceof String name) {
          if (matches(type, name, host)) {
            return null;
          }
          names.add((type == DNS_NAME ? "DNS:" : "IP:") + name);
        }
      }
      return TlsErrors.printable(
          "is not valid for %s, the host in peer.announce; its subject alternative names are: %s"
              .formatted(host, names.isEmpty() ? "none" : String.join(", ", names)));
    } catch (CertificateParsingException e) {
      return "has an extension that cannot be read";
    }
  }

  private static boolean matches(int type, String name, String host) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    if (address != null || type == IP_ADDRESS) {
      return address != null
          && type == IP_ADDRESS
          && Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(name));
    }
    String pattern = name.toLowerCase(Locale.ROOT);
    String wanted = host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    int dot = wanted.indexOf('.');
    return pattern.equals(wanted) || (dot > 0 && pattern.equals("*" + wanted.substring(dot)));
  }
}
