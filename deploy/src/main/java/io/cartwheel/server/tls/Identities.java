package io.cartwheel.server.tls;

import io.cartwheel.cluster.transport.tls.TlsContext.Identity;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/** Checks that a key and its certificates belong together, which the JDK would leave to clients. */
final class Identities {
  private Identities() {}

  static Identity of(PemFile certificates, PemFile keyFile, String password)
      throws TlsFileException {
    List<X509Certificate> chain = certificates.certificates().stream().distinct().toList();
    PrivateKey key = keyFile.key(password);
    if (!belongsTo(key, chain.get(0))) {
      throw chain.stream().anyMatch(other -> belongsTo(key, other))
          ? certificates.problem(
              "is in the wrong order: the key's own certificate must come first, then its issuers")
          : keyFile.problem("is not the key of " + certificates);
    }
    for (int i = 0; i < chain.size(); i++) {
      X509Certificate one = chain.get(i);
      if (one.getNotAfter().toInstant().isBefore(Instant.now())) {
        throw certificates.problem(
            "has expired: " + name(one) + " was valid until " + one.getNotAfter().toInstant());
      } else if (one.getNotBefore().toInstant().isAfter(Instant.now())) {
        throw certificates.problem(
            "is not valid yet: " + name(one) + " is valid from " + one.getNotBefore().toInstant());
      } else if (i > 0 && !hasIssued(one, chain.get(i - 1))) {
        throw certificates.problem(
            "is no chain: "
                + name(chain.get(i - 1))
                + " is followed by "
                + name(one)
                + ", which has not issued it");
      }
    }
    return new Identity(key, chain);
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

  private static boolean belongsTo(PrivateKey key, X509Certificate certificate) {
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
