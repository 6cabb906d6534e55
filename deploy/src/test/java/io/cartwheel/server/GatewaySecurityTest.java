package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member refuses a change of secrets or certificates that would cut off a gateway. */
@NullMarked
@Tag("slow")
class GatewaySecurityTest extends GatewayFixture {
  private static final String HOST = "127.0.0.1";

  @Test
  void switchToTls_waitsUntilTheGatewayCanFollow() throws Exception {
    X509Bundle ca = authority("ca");
    OneNode member = member();
    OneNode gateway = gateway(member);
    configure(member, certificate(ca, HOST, 90), trusting(ca), "tls-protocols TLSv1.3");

    assertRefused(member, "tls-cluster yes", "lacks tls-cert-file");
    configure(gateway, certificate(ca, "127.0.0.2", 90), trusting(ca));
    assertRefused(member, "tls-cluster yes", "is not valid for 127.0.0.1");
    configure(gateway, certificate(ca, HOST, 90), "tls-protocols TLSv1.2");
    assertRefused(member, "tls-cluster yes", "no version in common");
    assertEquals("tls-cluster\nno", ask(member, "CONFIG GET tls-cluster"));
    configure(gateway, "tls-protocols TLSv1.3");
    configure(member, "tls-cluster yes");

    assertEquals("OK", ask(gateway, "SET k v"));
    assertFinds("transport_peers_tls:1", ask(member, "INFO ring"));
    assertFinds("tls-cluster is 'no' at gateway shop-", doctor(member));
  }

  @Test
  void changeOfTheCa_waitsForTheGatewayAtEachStep() throws Exception {
    X509Bundle old = authority("old");
    X509Bundle next = authority("next");
    OneNode member = member();
    OneNode gateway = gateway(member);
    configure(gateway, certificate(old, HOST, 90), trusting(old));
    configure(member, certificate(old, HOST, 90), trusting(old, next), "tls-cluster yes");

    assertRefused(member, certificate(next, HOST, 90), "at shop-.* not issued by a trusted CA");
    configure(gateway, trusting(old, next));
    configure(member, certificate(next, HOST, 90));
    assertRefused(member, trusting(next), "of shop-.* not issued by a trusted CA");
    configure(gateway, certificate(next, HOST, 90));
    configure(member, trusting(next));
  }

  @Test
  void oldSecret_staysWhileAnyGatewayNeedsIt() throws Exception {
    OneNode member = member("cluster.secret=old");
    OneNode first = gateway(member, "cluster.secret=old");
    OneNode second = gateway(member, "cluster.secret=old", "node.name=web");
    configure(member, "cluster.secret new");

    assertRefused(member, "cluster.old-secret ", "cluster.secret of .* 1 more, such as web-");
    configure(second, "cluster.secret new");
    assertRefused(member, "cluster.old-secret ", "cluster.secret of shop-");
    configure(first, "cluster.secret new");
    configure(member, "cluster.old-secret ");

    assertFinds("shop-.* would restart with its former cluster.secret", doctor(member));
  }

  private static void assertRefused(OneNode member, String change, String reason)
      throws IOException {
    assertFinds("would lose gateway shop-\\w+: .*" + reason, ask(member, "CONFIG SET " + change));
  }
}
