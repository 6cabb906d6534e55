package io.cartwheel.conformance.kit;

import io.cartwheel.server.tls.LocalAuthority;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.KeyUsage;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The files of a {@link LocalAuthority}, for nodes that announce other names than localhost. */
public final class TestCertificates {
  private TestCertificates() {}

  /** One certificate serves all nodes and clients. */
  public static LocalAuthority write(Path directory, List<String> hosts) throws Exception {
    X509Bundle root =
        new CertificateBuilder()
            .subject("CN=test CA")
            .setIsCertificateAuthority(true)
            .setKeyUsage(true, KeyUsage.keyCertSign)
            .buildSelfSigned();
    CertificateBuilder builder = new CertificateBuilder().subject("CN=test");
    hosts.forEach(builder::addSanDnsName);
    X509Bundle leaf = builder.addSanIpAddress("127.0.0.1").buildIssuedBy(root);
    LocalAuthority files = new LocalAuthority(Files.createDirectories(directory));
    Files.writeString(files.authority(), root.getCertificatePEM());
    Files.writeString(files.nodeCertificate(), leaf.getCertificatePEM());
    Files.writeString(files.nodeKey(), leaf.getPrivateKeyPEM());
    Files.copy(files.nodeCertificate(), files.clientCertificate());
    Files.copy(files.nodeKey(), files.clientKey());
    return files;
  }
}
