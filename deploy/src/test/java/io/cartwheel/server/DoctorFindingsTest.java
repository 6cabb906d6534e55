package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.live.ClusterMode;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Faults that no client notices at once, found in real nodes. */
@NullMarked
@Tag("slow")
class DoctorFindingsTest extends GatewayFixture {
  @Test
  void backup_isNamedWhileItIsTooOld() throws Exception {
    OneNode member = member();
    assertFinds("backup_age_seconds:-1", ask(member, "INFO ring"));
    long nowMillis = System.currentTimeMillis();

    long oldMillis = nowMillis - Duration.ofMinutes(31 * 60 + 1).toMillis();
    assertEquals("OK", ask(member, "SNAPSHOT COMPLETED " + oldMillis));
    assertEquals("the latest complete backup is 31 hours old", doctor(member, "backup"));

    assertEquals("OK", ask(member, "SNAPSHOT COMPLETED " + nowMillis));
    assertEquals("", doctor(member, "backup"));
  }

  @Test
  void importersAdviceToGetAGateway_endsWhenThereIsOne() throws Exception {
    OneNode member = member();
    ServerUrl url = new ServerUrl("127.0.0.1", member.port(), null);
    assertTrue(ClusterMode.needsAdvice(url));

    gateway(member);

    await(() -> "" + ClusterMode.needsAdvice(url), "false");
  }

  @Test
  void gatewayWithAFormerSecret_isNamedUntilItIsMended() throws Exception {
    OneNode member = member("cluster.secret=new", "node.name=a");
    OneNode stale =
        start(
            List.of("node.role=gateway", "node.name=shop", "cluster.secret=old", seedsOf(member)));

    await(() -> doctor(member), "gateway shop-\\w+ at 127.0.0.1 is locked out: .* with a fail");

    stale.close();
    gateway(member, "cluster.secret=new");
    await(() -> doctor(member), "(?s)^(?!.*locked out)");
  }

  @Test
  void gatewayWithACertificateOfAnotherCa_isNamedByItsAddress() throws Exception {
    OneNode member = member(peerTls("ours"));
    List<String> settings = new ArrayList<>(List.of(peerTls("theirs")));
    settings.addAll(List.of("node.role=gateway", seedsOf(member)));
    start(settings);

    await(() -> doctor(member), "a gateway or other node at 127.0.0.1 is locked out");
  }

  @Test
  void consoleOfEveryNode_hasTheFindingsOfTheCommand() throws Exception {
    OneNode member = member();
    OneNode plain = gateway(member, "node.name=plain");
    OneNode odd = gateway(member, "max-value-size=1MB");
    configure(odd, certificate(authority("ca"), "127.0.0.1", 1));
    start(List.of("node.name=new", seedsOf(member)));
    await(() -> ask(member, "RING NODES"), "status=waiting");
    assertEquals("OK", ask(member, "SNAPSHOT COMPLETED 1"));
    await(() -> doctor(member), "(?s)certificate of shop.*max-value-size");

    for (OneNode asked : List.of(member, plain, odd)) {
      for (String check : List.of("members", "backup", "gateways", "settings")) {
        await(
            () -> "expected:" + doctor(asked, check) + "\nshown:" + console(asked, check),
            "(?s)^expected:(.*)\nshown:\\1$");
      }
    }
  }

  private static String console(OneNode node, String check) throws IOException {
    JsonElement checkup = HttpCall.get(node.httpPort(), "/api/doctor").json().get("checkup");
    if (checkup.isJsonNull()) {
      return "no result yet";
    }
    return checkup.getAsJsonObject().getAsJsonArray("findings").asList().stream()
        .map(JsonElement::getAsJsonObject)
        .filter(finding -> finding.get("check").getAsString().equals(check))
        .map(finding -> finding.get("problem").getAsString())
        .collect(Collectors.joining("\n"));
  }

  private String[] peerTls(String authority) throws Exception {
    X509Bundle ca = authority(authority);
    String words = certificate(ca, "127.0.0.1", 100) + " " + trusting(ca) + " tls-cluster yes";
    return words.replaceAll("(\\S+) (\\S+)", "$1=$2").split(" ", -1);
  }

  @Test
  void member_isNamedOnceItsSeedsHaveLeft_butNotForASeedUnderAnotherName() throws Exception {
    OneNode old = member("node.name=old");
    OneNode fresh =
        start(List.of("node.name=fresh", seedsOf(old).replace("127.0.0.1", "localhost")));
    await(() -> ask(old, "RING JOIN fresh"), "^OK");
    assertEquals("OK", ask(old, "RING COMMIT"));
    await(() -> ask(fresh, "INFO ring"), "(?s)members:2.*seed_nodes:old");
    String findings = doctor(serving(fresh), "members");
    assertFinds("old has no other member among its seeds", findings);
    assertFalse(findings.contains("at the seeds"), findings);

    await(() -> ask(old, "RING LEAVE old"), "^OK");
    await(() -> ask(old, "RING COMMIT"), "^OK");

    await(() -> doctor(fresh, "members"), "no member stays at the seeds of fresh: localhost:");
  }
}
