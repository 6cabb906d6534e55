package io.cartwheel.server.tls;

import io.cartwheel.cluster.transport.tls.TlsContext;
import io.cartwheel.cluster.transport.tls.TlsContext.Identity;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a node's TLS files at one moment. Equal contents need no reload.
 *
 * @param authorities null if the node checks nobody's certificate
 */
public record TlsFiles(PemFile certificates, PemFile key, @Nullable PemFile authorities) {

  /**
   * @param expiryMillis when the node's certificate or one of its issuers expires, since 1970
   * @param trusted the fingerprints of the CAs
   * @param issuer that of the one which has signed the node's certificate; empty if none has
   */
  public record Loaded(
      TlsContext context, long expiryMillis, List<String> trusted, String issuer) {}

  /**
   * @param password of the key; empty for none
   */
  public Loaded load(String password, List<String> protocols) throws TlsFileException {

    List<X509Certificate> trusted = authorities == null ? List.of() : authorities.certificates();
    Identity identity = Identities.of(certificates, key, password, trusted);
    X509Certificate last = identity.chain().get(identity.chain().size() - 1);
    // A CA that is renewed keeps its key, so the file may hold it twice.
    long rootExpiry =
        trusted.stream()
            .filter(root -> Identities.hasIssued(root, last))
            .mapToLong(TlsFiles::expiryOf)
            .max()
            .orElse(Long.MAX_VALUE);
    long expiry =
        identity.chain().stream().mapToLong(TlsFiles::expiryOf).reduce(rootExpiry, Math::min);
    CaBundle bundle = new CaBundle(trusted);
    try {
      return new Loaded(
          new TlsContext(identity, trusted, protocols),
          expiry,
          bundle.fingerprints(),
          bundle.issuerOf(certificates.text()).orElse(""));
    } catch (GeneralSecurityException e) {
      throw certificates.problem("cannot be used: " + e.getMessage());
    }
  }

  private static long expiryOf(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant().toEpochMilli();
  }
}
