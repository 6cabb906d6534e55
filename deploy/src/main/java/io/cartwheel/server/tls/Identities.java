package io.cartwheel.server.tls;

import io.cartwheel.cluster.transport.tls.TlsContext.Identity;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Checks that a key and its certificates belong together, which the JDK would leave to clients. */
final class Identities {
  private Identities() {}

  /**
   * @param authorities may hold intermediate certificates that the first file lacks
   */
  static Identity of(
      PemFile certificates, PemFile keyFile, String password, List<X509Certificate> authorities)
      throws TlsFileException {
    List<X509Certificate> listed = certificates.certificates().stream().distinct().toList();
    PrivateKey key = keyFile.key(password);
    Predicate<X509Certificate> isOfKey = matcherOf(key, keyFile);
    X509Certificate own = listed.get(0);
    if (!isOfKey.test(own)) {
      throw listed.stream().anyMatch(isOfKey)
          ? certificates.problem(
              "is in the wrong order: the key's own certificate must come first, then its issuers")
          : keyFile.problem("is not the key of " + certificates);
    } else if (listed.size() > 1
        && Stream.concat(listed.stream(), authorities.stream())
            .noneMatch(one -> hasIssued(one, own))) {
      throw certificates.problem(
          "is no chain: %s is followed by %s, which has not issued it"
              .formatted(name(own), name(listed.get(1))));
    }
    List<X509Certificate> chain = chainOf(listed, authorities);
    for (X509Certificate one : chain) {
      if (one.getNotAfter().toInstant().isBefore(Instant.now())) {
        throw certificates.problem(
            "has expired: " + name(one) + " was valid until " + one.getNotAfter().toInstant());
      } else if (one.getNotBefore().toInstant().isAfter(Instant.now())) {
        throw certificates.problem(
            "is not valid yet: " + name(one) + " is valid from " + one.getNotBefore().toInstant());
      }
    }
    return new Identity(key, chain);
  }

  /**
   * The first certificate and its issuers, in order. As with OpenSSL, the issuers may be listed in
   * any order, or only among the authorities.
   */
  private static List<X509Certificate> chainOf(
      List<X509Certificate> listed, List<X509Certificate> authorities) {
    List<X509Certificate> candidates = new ArrayList<>(listed);
    authorities.stream()
        .filter(Identities::isValidIntermediate)
        .sorted(Comparator.comparing(X509Certificate::getNotAfter).reversed())
        .forEach(candidates::add);
    List<X509Certificate> chain = new ArrayList<>();
    for (X509Certificate next = listed.get(0); next != null; ) {
      X509Certificate issued = next;
      chain.add(issued);
      candidates.removeIf(issued::equals);
      next = candidates.stream().filter(one -> hasIssued(one, issued)).findFirst().orElse(null);
    }
    return chain;
  }

  private static boolean isValidIntermediate(X509Certificate certificate) {
    Instant now = Instant.now();
    return !certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())
        && certificate.getNotBefore().toInstant().isBefore(now)
        && certificate.getNotAfter().toInstant().isAfter(now);
  }

  static boolean hasIssued(X509Certificate issuer, X509Certificate certificate) {
    if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** Tells by a trial signature whether a certificate belongs to the key. */
  private static Predicate<X509Certificate> matcherOf(PrivateKey key, PemFile keyFile)
      throws TlsFileException {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA", "RSASSA-PSS" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> key.getAlgorithm();
        };
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      signature.update((byte) 1);
      byte[] signed = signature.sign();
      return certificate -> verifies(signature, signed, certificate);
    } catch (GeneralSecurityException e) {
      throw keyFile.problem(
          "holds a key that Java cannot sign with (%s); %s"
              .formatted(PemFile.reasonOf(e), PemFile.USABLE_KEYS));
    }
  }

  private static boolean verifies(Signature signature, byte[] signed, X509Certificate certificate) {
    try {
      signature.initVerify(certificate.getPublicKey());
      signature.update((byte) 1);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  static String name(X509Certificate certificate) {
    return "'"
        + certificate.getSubjectX500Principal().getName().replaceAll("\\p{Cntrl}", "?")
        + "'";
  }
}
