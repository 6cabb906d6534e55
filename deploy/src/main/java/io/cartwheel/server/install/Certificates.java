package io.cartwheel.server.install;

import io.cartwheel.server.tls.CaBundle;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;

/** Compares the certificates in PEM texts. A damaged text has none, so that it is replaced. */
final class Certificates {
  /** RFC 5280's subjectAltName, which has the node's host. */
  private static final String NAMES = "2.5.29.17";

  private Certificates() {}

  /** Whether a certificate is for the same host as another, and was issued later. */
  static boolean isRenewalOf(String identity, String other) {
    List<X509Certificate> later = in(identity);
    List<X509Certificate> earlier = in(other);
    return !later.isEmpty()
        && !earlier.isEmpty()
        && later
            .get(0)
            .getNotBefore()
            .toInstant()
            .isAfter(earlier.get(0).getNotBefore().toInstant())
        && Arrays.equals(
            later.get(0).getExtensionValue(NAMES), earlier.get(0).getExtensionValue(NAMES));
  }

  private static List<X509Certificate> in(String text) {
    return CaBundle.parse(text).certificates();
  }
}
