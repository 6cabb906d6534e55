package io.cartwheel.cluster.transport.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.security.cert.X509Certificate;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
@Tag("security")
class NodeCertificateTest {
  private static X509Certificate node;

  /** Netty's builder takes no wildcard, so the extension is encoded here. */
  @BeforeAll
  static void issue() throws IOException {
    byte[] names =
        new GeneralNames(
                new GeneralName[] {
                  new GeneralName(GeneralName.dNSName, "Node-1.example"),
                  new GeneralName(GeneralName.dNSName, "*.pods.example"),
                  new GeneralName(GeneralName.dNSName, "10.0.0.9"),
                  new GeneralName(GeneralName.iPAddress, "10.0.0.1"),
                  new GeneralName(GeneralName.iPAddress, "fd00::1")
                })
            .getEncoded();
    node =
        TestAuthority.OURS
            .issue(details -> details.addExtensionOctetString("2.5.29.17", false, names))
            .getCertificate();
  }

  @ParameterizedTest
  @CsvSource({
    "node-1.example:16379, true",
    "NODE-1.example.:16379, true",
    "a.pods.example:1, true",
    "10.0.0.1:1, true",
    "[fd00:0::1]:1, true",
    "node-2.example:1, false",
    "a.b.pods.example:1, false",
    "pods.example:1, false",
    ".pods.example:1, false",
    "10.0.0.10:1, false",
    // An address in a DNS entry, and the common name, count for nothing.
    "10.0.0.9:1, false",
    "node:1, false"
  })
  void announcedHost_mustBeAmongTheAlternativeNames(String address, boolean isAccepted) {
    assertEquals(isAccepted, NodeCertificate.problem(node, address) == null);
  }

  @Test
  void certificateForServersOnly_isNoNodes() {
    X509Certificate server =
        TestAuthority.OURS
            .issue(details -> details.addSanIpAddress("10.0.0.1").addExtendedKeyUsageServerAuth())
            .getCertificate();
    assertTrue(NodeCertificate.problem(server, "10.0.0.1:1").contains("clientAuth"));
  }
}
