package io.cartwheel.server.tls;

import io.cartwheel.server.tls.CertificateAuthority.Issued;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLSocketFactory;

/**
 * The certificates of a local cluster: one for the nodes and one for clients, from a CA whose key
 * is thrown away at once. Trusting that CA therefore trusts nothing but these two.
 */
public record LocalAuthority(Path directory) {
  private static final Duration LIFETIME = Duration.ofDays(365);

  /** More than the time for which the doctor warns of an expiry. */
  private static final Duration RENEWED_BEFORE = Duration.ofDays(45);

  public Path authority() {
    return directory.resolve("ca.crt");
  }

  public Path nodeCertificate() {
    return directory.resolve("node.crt");
  }

  public Path nodeKey() {
    return directory.resolve("node.key");
  }

  public Path clientCertificate() {
    return directory.resolve("client.crt");
  }

  public Path clientKey() {
    return directory.resolve("client.key");
  }

  /** With which redis-cli, redis-benchmark and Cartwheel's own tools connect. */
  public List<String> redisCliOptions() {
    return List.of(
        "--tls",
        "--cacert",
        authority().toString(),
        "--cert",
        clientCertificate().toString(),
        "--key",
        clientKey().toString());
  }

  /** Connects with the client's certificate. */
  public SSLSocketFactory client() throws TlsFileException {
    return ClientTls.of(read(authority()), read(clientCertificate()), read(clientKey()));
  }

  private static PemFile read(Path file) throws TlsFileException {
    return PemFile.read("file", file.toString());
  }

  /** Writes the files, unless those of an earlier start are good for some time yet. */
  public void prepare() throws IOException {
    if (isUsable()) {
      return;
    }
    Files.createDirectories(directory);
    // Written last, so that a directory with it is complete.
    Files.deleteIfExists(authority());
    Issued root = CertificateAuthority.newRoot("Cartwheel local CA", LIFETIME);
    CertificateAuthority issuer = CertificateAuthority.of(root);
    List<String> hosts = List.of("localhost", "127.0.0.1", "::1");
    write(issuer.issue("Cartwheel local node", hosts, LIFETIME), nodeCertificate(), nodeKey());
    write(
        issuer.issue("Cartwheel local client", List.of(), LIFETIME),
        clientCertificate(),
        clientKey());
    Files.writeString(authority(), root.certificate());
  }

  private boolean isUsable() {
    try {
      Instant expiry = read(authority()).certificates().get(0).getNotAfter().toInstant();
      return expiry.isAfter(Instant.now().plus(RENEWED_BEFORE))
          && List.of(nodeCertificate(), nodeKey(), clientCertificate(), clientKey()).stream()
              .allMatch(Files::exists);
    } catch (TlsFileException e) {
      return false;
    }
  }

  private static void write(Issued issued, Path certificate, Path key) throws IOException {
    Files.writeString(certificate, issued.certificate());
    Files.deleteIfExists(key);
    Files.createFile(
        key, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(key, issued.key());
  }
}
