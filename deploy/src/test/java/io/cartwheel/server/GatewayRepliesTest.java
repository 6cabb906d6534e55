package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.doctor.Doctor;
import io.cartwheel.server.doctor.Finding;
import io.cartwheel.server.doctor.Survey;
import io.cartwheel.server.settings.SettingTable;
import io.cartwheel.server.support.Address;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A gateway without settings of its own answers as its members do. */
@NullMarked
@Tag("slow")
@Timeout(120)
class GatewayRepliesTest extends GatewayFixture {
  @Test
  void limitsAndEncodings_areTheMembers() throws Exception {
    OneNode member = member("databases=32", "max-value-size=18MB", "hash-max-listpack-entries=1");
    OneNode gateway = gateway(member);
    String large = "x".repeat(17 << 20);

    try (OneNode.Connection client = gateway.connect()) {
      assertEquals("+OK", client.line("SELECT 31"));
      assertEquals("+OK", client.ask("SET", "large", large));
      assertEquals(":2", client.line("HSET h a 1 b 2"));
      assertEquals("$9 hashtable", client.line("OBJECT ENCODING h"));
    }
    assertFalse(ask(gateway, "INFO ring").contains("differs"));
    assertEquals("", doctor(member));
  }

  @Test
  void lastSave_isTheTimeOfTheMembersCheckpoint() throws Exception {
    OneNode member = member();
    OneNode gateway = gateway(member);
    long started = Long.parseLong(ask(gateway, "LASTSAVE"));

    while (Long.parseLong(ask(member, "LASTSAVE")) <= started) {
      assertEquals("OK", ask(member, "SAVE"));
    }

    assertEquals(ask(member, "LASTSAVE"), ask(gateway, "LASTSAVE"));
  }

  @Test
  void clientThatCameBeforeTheMembers_getsTheirLimits() throws Exception {
    int port = OneNode.freePort();
    OneNode gateway =
        start(
            List.of(
                "node.role=gateway",
                "cluster.seeds=127.0.0.1:" + (port + 10_000),
                "resp.port=" + otherFreePort(port)));
    try (OneNode.Connection early = gateway.connect()) {
      assertEquals("+PONG", early.line("PING"));

      OneNode member = member("resp.port=" + port, "max-value-size=1024");
      await(() -> early.line("SET k v"), "OK");

      assertFinds("longer than max-value-size, 1024", early.ask("SET", "k", "x".repeat(1025)));
      String largeUser =
          IntStream.range(0, 100)
              .mapToObj(i -> " ~" + i + "x".repeat(1_000))
              .collect(Collectors.joining("", "ACL SETUSER large", ""));
      assertNotEquals("OK", ask(member, largeUser));
      assertEquals(ask(member, largeUser), ask(gateway, largeUser));
    }
  }

  private static int otherFreePort(int taken) {
    return IntStream.generate(OneNode::freePort)
        .filter(port -> port != taken)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void events_followTheMembers_andTheDoctorNamesUnsavedOnes() throws Exception {
    OneNode member = member("notify-keyspace-events=Ex");
    OneNode gateway = gateway(member);
    assertEquals("", findings(member, null));

    configure(member, "notify-keyspace-events Ex$");
    try (OneNode.Connection subscriber = gateway.connect()) {
      subscriber.send("SUBSCRIBE", "__keyevent@0__:set");
      await(() -> ask(member, "SET session 1") + subscriber.arrivedLines(), "session");
    }

    assertFinds(
        "^127\\S+ has notify-keyspace-events '\\$xE' only by CONFIG SET.*$",
        findings(member, null));
    configure(gateway, "notify-keyspace-events Egx");
    assertFinds("shop-\\S+ has notify-keyspace-events 'gxE'", doctor(member));
  }

  @Test
  void gatewaysPassword_staysItsOwn() throws Exception {
    OneNode member = member("requirepass=admin", "cluster.secret=shared");
    OneNode gateway = gateway(member, "cluster.secret=shared");
    assertEquals("", findings(member, "admin"));

    try (OneNode.Connection client = gateway.connect()) {
      assertEquals("+OK", client.line("AUTH admin"));
      assertEquals("+OK", client.line("CONFIG SET requirepass own"));
      assertFinds("NOAUTH", ask(gateway, "GET k"));
      assertEquals("", findings(member, "admin"));

      assertEquals("+OK", client.line("ACL SETUSER default >added"));
      assertFinds("^-ERR .* this is a gateway", client.line("CONFIG SET requirepass own"));
    }
    assertFinds("WRONGPASS", ask(member, "AUTH own"));
    assertEquals("OK", ask(member, "AUTH admin"));
  }

  @ParameterizedTest
  @CsvSource({"rocksdb, \\*2 :1 :0", "memory, -ERR WAITAOF cannot be used"})
  void waitAof_goesByTheMembersEngine(String engine, String reply) throws Exception {
    OneNode member = member("storage.engine=" + engine);

    for (OneNode node : List.of(member, gateway(member))) {
      try (OneNode.Connection client = node.connect()) {
        assertEquals("+OK", client.line("SET order paid"));
        assertEquals(":0", client.line("WAIT 0 0"));
        client.send("WAITAOF", "1", "0", "0");
        await(client::arrivedLines, reply);
      }
    }
  }

  /** The doctor's findings about settings and gateways. */
  private static String findings(OneNode node, @Nullable String password) throws Exception {
    Survey survey =
        Survey.take(
            new Address("127.0.0.1", node.port()),
            address -> {
              NodeClient client =
                  NodeClient.connect(new ServerUrl(address.host(), address.port(), null));
              if (password != null) {
                assertEquals("OK", client.text("AUTH", password));
              }
              return client;
            });
    Map<String, List<Finding>> checks = Doctor.examine(survey, SettingTable.clusterWideNames());
    return Stream.of("settings", "gateways")
        .flatMap(check -> checks.get(check).stream())
        .map(Finding::problem)
        .collect(Collectors.joining("\n"));
  }
}
