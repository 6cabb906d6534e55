package io.cartwheel.server.tls;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.KeyUsage;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLSocketFactory;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;

/**
 * The certificates of a local cluster: one for the nodes and one for clients, from a CA whose key
 * is thrown away at once. Trusting that CA therefore trusts nothing but these two.
 */
public record LocalAuthority(Path directory) {
  private static final Duration LIFETIME = Duration.ofDays(365);

  /** More than the time for which the doctor warns of an expiry. */
  private static final Duration RENEWED_BEFORE = Duration.ofDays(45);

  /** Python checks strictly, and wants key identifiers. Any value links a leaf to its issuer. */
  private static final byte[] CA_KEY_ID = {1};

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
    try {
      X509Bundle root =
          certificate("Cartwheel local CA")
              .setIsCertificateAuthority(true)
              .setKeyUsage(true, KeyUsage.keyCertSign, KeyUsage.cRLSign)
              .addExtensionOctetString(
                  Extension.subjectKeyIdentifier.getId(),
                  false,
                  new SubjectKeyIdentifier(CA_KEY_ID).getEncoded())
              .buildSelfSigned();
      X509Bundle node =
          leaf("Cartwheel local node")
              .addSanDnsName("localhost")
              .addSanIpAddress("127.0.0.1")
              .addSanIpAddress("::1")
              .addExtendedKeyUsageServerAuth()
              .buildIssuedBy(root);
      write(node, nodeCertificate(), nodeKey());
      write(leaf("Cartwheel local client").buildIssuedBy(root), clientCertificate(), clientKey());
      Files.writeString(authority(), root.getCertificatePEM());
    } catch (IOException e) {
      throw e;
    } catch (Exception e) { // The builder declares nothing narrower.
      throw new IOException("no certificate could be made: " + e.getMessage(), e);
    }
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

  private static CertificateBuilder leaf(String name) throws IOException {
    return certificate(name)
        .setKeyUsage(true, KeyUsage.digitalSignature)
        .addExtendedKeyUsageClientAuth()
        .addExtensionOctetString(
            Extension.authorityKeyIdentifier.getId(),
            false,
            new AuthorityKeyIdentifier(CA_KEY_ID).getEncoded());
  }

  private static CertificateBuilder certificate(String name) {
    return new CertificateBuilder()
        .subject("CN=" + name)
        .ecp256()
        .notAfter(Instant.now().plus(LIFETIME));
  }

  private static void write(X509Bundle bundle, Path certificate, Path key) throws IOException {
    Files.writeString(certificate, bundle.getCertificatePEM());
    Files.deleteIfExists(key);
    Files.createFile(
        key, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(key, bundle.getPrivateKeyPEM());
  }
}
