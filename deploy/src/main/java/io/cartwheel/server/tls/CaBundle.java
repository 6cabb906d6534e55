package io.cartwheel.server.tls;

import static java.util.stream.Collectors.joining;

import io.cartwheel.server.support.Fingerprint;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The certificates in a CA file, each of which is known by its {@link Fingerprint}. */
@NullMarked
public record CaBundle(List<X509Certificate> certificates) {
  private static final Base64.Encoder PEM_LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

  public CaBundle {
    certificates = certificates.stream().distinct().toList();
  }

  /** A damaged text has no certificates. */
  public static CaBundle parse(String pem) {
    try {
      return new CaBundle(new PemFile("", pem).certificates());
    } catch (TlsFileException damaged) {
      return new CaBundle(List.of());
    }
  }

  public List<String> fingerprints() {
    return certificates.stream().map(CaBundle::fingerprint).toList();
  }

  /** The fingerprint of the CA that has signed one of the certificates in a node's PEM text. */
  public Optional<String> issuerOf(String identity) {
    List<X509Certificate> chain = parse(identity).certificates;
    return certificates.stream()
        .filter(ca -> chain.stream().anyMatch(one -> Identities.hasIssued(ca, one)))
        .map(CaBundle::fingerprint)
        .findFirst();
  }

  public CaBundle plus(CaBundle other) {
    return new CaBundle(Stream.concat(certificates.stream(), other.certificates.stream()).toList());
  }

  public CaBundle minus(Collection<String> fingerprints) {
    return new CaBundle(
        certificates.stream().filter(ca -> !fingerprints.contains(fingerprint(ca))).toList());
  }

  /** Each certificate by itself. */
  public List<CaBundle> split() {
    return certificates.stream().map(ca -> new CaBundle(List.of(ca))).toList();
  }

  public String pem() {
    return certificates.stream()
        .map(ca -> PEM_LINES.encodeToString(encoded(ca)))
        .map(lines -> "-----BEGIN CERTIFICATE-----\n" + lines + "\n-----END CERTIFICATE-----\n")
        .collect(joining());
  }

  private static String fingerprint(X509Certificate certificate) {
    return Fingerprint.of(encoded(certificate));
  }

  private static byte[] encoded(X509Certificate certificate) {
    try {
      return certificate.getEncoded();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a certificate from a file has an encoding", e);
    }
  }
}
