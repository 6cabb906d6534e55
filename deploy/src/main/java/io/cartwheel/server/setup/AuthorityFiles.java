package io.cartwheel.server.setup;

import static io.cartwheel.server.setup.SettingsText.CA_FILE;

import io.cartwheel.server.setup.History.Topic;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.CaBundle;
import io.cartwheel.server.tls.CertificateAuthority;
import io.cartwheel.server.tls.CertificateAuthority.Issued;
import io.cartwheel.server.tls.PemFile;
import io.cartwheel.server.tls.TlsFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The CAs of a directory. {@code ca.crt} has all that are trusted, and {@code ca.key} the key of
 * one of them, unless the directory was recovered. During a rotation, {@code next-ca.pem} has the
 * certificate and the key of the new one. The plan's stage says which of the two signs.
 */
record AuthorityFiles(Path root) {
  static final String KEY_FILE = "ca.key";
  static final String NEXT_FILE = "next-ca.pem";

  /** Changing a CA takes three rounds over all machines, so it should outlive the cluster. */
  private static final Duration LIFETIME = Duration.ofDays(20 * 365);

  /** RFC 5280's limit for a common name. */
  private static final int MAX_NAME_LENGTH = 64;

  /** A CA whose key the directory has. */
  record Signer(CertificateAuthority authority, CaBundle certificate) {
    static Signer of(Issued root) throws TlsFileException {
      return new Signer(CertificateAuthority.of(root), CaBundle.parse(root.certificate()));
    }

    String fingerprint() {
      return certificate.fingerprints().get(0);
    }
  }

  static Issued newRoot(String label) throws IOException {
    String name = "Cartwheel CA " + label;
    return CertificateAuthority.newRoot(
        name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)), LIFETIME);
  }

  /** What the nodes are to trust, also if {@code ca.crt} has not caught up with the plan. */
  CaBundle trusted(Credentials credentials) throws TlsFileException {
    CaBundle listed = listed();
    return (credentials.ca() == Stage.SETTLED ? listed : listed.plus(next()))
        .minus(credentials.history().list(Topic.RETIRED_CAS));
  }

  CaBundle next() throws TlsFileException {
    return new CaBundle(read("the new CA", NEXT_FILE).certificates());
  }

  /** The part of {@code next-ca.pem} after its certificate. */
  String nextKey() throws TlsFileException {
    String text = read("the new CA", NEXT_FILE).text();
    return text.substring(Math.max(0, text.indexOf("-----BEGIN PRIVATE KEY")));
  }

  /** Empty if the key is lost. */
  Optional<Signer> signer(Stage stage) throws TlsFileException {
    if (stage == Stage.SWITCHED) {
      return Optional.of(Signer.of(new Issued(next().pem(), nextKey())));
    } else if (Files.notExists(root.resolve(KEY_FILE))) {
      return Optional.empty();
    }
    PemFile key = read("the CA's key", KEY_FILE);
    TlsFileException refusal = new TlsFileException(key + " belongs to no CA");
    for (CaBundle one : listed().split()) {
      try {
        PemFile certificate = new PemFile("a CA in " + root.resolve(CA_FILE), one.pem());
        return Optional.of(new Signer(CertificateAuthority.of(certificate, key), one));
      } catch (TlsFileException otherCa) {
        refusal = otherCa;
      }
    }
    throw refusal;
  }

  Signer requireSigner(Stage stage) throws TlsFileException {
    return signer(stage)
        .orElseThrow(() ->
            UserError.usage(
                "%s has no %s; change the CA first, with: cartwheel rotate ca %1$s"
                    .formatted(root, KEY_FILE)));
  }

  private CaBundle listed() throws TlsFileException {
    return new CaBundle(read("the CA's certificate", CA_FILE).certificates());
  }

  private PemFile read(String label, String name) throws TlsFileException {
    return PemFile.read(label, root.resolve(name).toString());
  }
}
