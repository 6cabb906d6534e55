package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No process gets around a password by connecting as a node. */
@Tag("slow")
class PeerProtectionTest extends GatewayFixture {
  private static final String SECRET = "cluster.secret=of-the-nodes";

  @Test
  void gateway_demandsTheMembersPassword() throws Exception {
    OneNode gateway = gateway(member(SECRET, "requirepass=open-sesame"), SECRET);

    try (OneNode.Connection client = gateway.connect()) {
      assertFinds("^-NOAUTH", client.line("GET k"));
      assertFinds("^-WRONGPASS", client.line("AUTH default guessed"));
      assertEquals("+OK", client.line("AUTH open-sesame"));
      assertEquals("+OK", client.line("SET k v"));
    }
  }

  @Test
  void nodeWithAPasswordAndNoSecret_admitsNoGateway_untilItHasOne() throws Exception {
    OneNode member = member("requirepass=open-sesame");
    OneNode stranger = start(List.of("node.role=gateway", seedsOf(member)));

    await(() -> ask(stranger, "INFO ring"), "admits no node without a secret");
    assertFinds("^(CLUSTERDOWN|LOADING)", ask(stranger, "GET k"));

    try (OneNode.Connection operator = member.connect()) {
      operator.line("AUTH open-sesame");
      assertEquals("+OK", operator.line("CONFIG SET " + SECRET.replace('=', ' ')));
    }
    assertFinds("^NOAUTH", ask(gateway(member, SECRET), "GET k"));
    assertFinds("^(CLUSTERDOWN|LOADING)", ask(stranger, "GET k"));
  }

  @Test
  void gatewayThatHasReachedNoMember_letsNoClientChooseItsLogin() throws Exception {
    OneNode gateway =
        start(
            List.of(
                "node.role=gateway",
                SECRET,
                "cluster.seeds=127.0.0.1:" + (OneNode.freePort() + 10_000)));

    for (String setting : List.of("requirepass", "cluster.secret", "cluster.old-secret")) {
      assertFinds(
          "does not know the members' logins", ask(gateway, "CONFIG SET " + setting + " mine"));
    }
  }

  @Test
  void secret_staysWhileThereIsAPassword() throws Exception {
    try (OneNode.Connection operator = member(SECRET, "requirepass=open-sesame").connect()) {
      operator.line("AUTH open-sesame");

      assertFinds(
          "remove that password first", operator.ask("CONFIG", "SET", "cluster.secret", ""));
    }
  }

  @Test
  void firstPassword_isRefused_whilePeersNeedNoSecret() throws Exception {
    OneNode member = member();
    OneNode gateway = gateway(member);
    List<String> changes =
        List.of(
            "CONFIG SET requirepass open-sesame",
            "ACL SETUSER default resetpass >open-sesame",
            "ACL SETUSER default off");

    for (String change : changes) {
      assertFinds("the nodes have no secret; first send", ask(member, change));
    }
    for (String step : List.of("cluster.secret of-the-nodes", "cluster.old-secret ")) {
      configure(member, step);
      configure(gateway, step);
    }

    configure(member, "requirepass open-sesame");
    await(() -> ask(gateway, "GET k"), "^NOAUTH");
  }
}
