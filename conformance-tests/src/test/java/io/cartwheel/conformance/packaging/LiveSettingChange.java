package io.cartwheel.conformance.packaging;

import static io.cartwheel.conformance.packaging.Operator.manual;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jspecify.annotations.NullMarked;

/** The manual's change of a live setting, which must outlast all later routines. */
@NullMarked
final class LiveSettingChange {
  private static final String GET = "CONFIG GET slowlog-max-len";
  private static final String CHANGED = "slowlog-max-len\n256";

  private final Hosts hosts;
  private final Operator operator;

  LiveSettingChange(Hosts hosts, Operator operator) {
    this.hosts = hosts;
    this.operator = operator;
  }

  void changeWithAMemberDown_thenAgain() throws Exception {
    String section = manual("upgrading", "cartwheel config set");
    operator.stopMember(3);

    String partial = hosts.failureOn(2, section);

    assertTrue(
        partial.lines().anyMatch(line -> line.matches("10.0.0.3.*: not reached.*")), partial);
    operator.startMember(3);
    operator.awaitWholeCluster();
    String whole = hosts.on(2, section);
    assertTrue(whole.matches("(?s).*slowlog-max-len +256 +all members, all gateways"), whole);
    assertHoldsEverywhere();
  }

  void assertHoldsEverywhere() throws Exception {
    for (int host : operator.members) {
      assertEquals(CHANGED, operator.atMember(host, GET), "at host " + host);
    }
    assertEquals(CHANGED, operator.atFirstGateway(GET));
  }
}
