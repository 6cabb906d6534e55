package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.cartwheel.server.client.FakeTlsNode;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.process.Server;
import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where the tools send their commands on a machine that has a folder of {@code init} installed. */
@Tag("slow")
@Timeout(180)
class InstalledSettingsTest {
  /** What a tool asks a node by itself, before it sends the typed command. */
  private static final String PRELIMINARY_READS = "RING NODES|RING PLAN|INFO server ring";

  private static final int GATEWAY = 3;
  private static final String SELF = "name=a reachable=yes self=yes owned=16\n";
  private static final String UP = "name=b reachable=yes self=no owned=16\n";
  private static final String DOWN = "name=c reachable=no self=no owned=16\n";

  private final List<Integer> ports =
      Stream.generate(OneNode::freePort).distinct().limit(4).toList();
  private final List<AutoCloseable> running = new ArrayList<>();

  @TempDir Path directory;

  @BeforeEach
  void init() throws Exception {
    init("shop");
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable node : running) {
      node.close();
    }
  }

  @Test
  void realCluster_withoutItsFirstMember_isCheckedBackedUpAndRestored() throws Exception {
    Server first = start(0);
    running.addAll(List.of(start(GATEWAY), start(1), start(2)));
    try (first) {
      while (on(0, "ring oktostop").code() != 0
          || HttpCall.get(ports.get(GATEWAY) + 2_000, "/health/ready").status() != 200) {
        Thread.sleep(200);
      }
      assertTrue(on(GATEWAY, "doctor").out().contains("3 of 3 nodes answered"));
      assertEquals("OK", atGateway("SET", "contract", "signed"));
    }
    Path backups = directory.resolve("backups");

    on(GATEWAY, "backup create", backups).text();
    assertEquals("1", atGateway("DEL", "contract"));
    on(0, "restore --prefix contract", backups).text();

    assertEquals("signed", atGateway("GET", "contract"));
    CliRun doctor = on(0, "doctor");
    assertTrue(doctor.out().contains("2 of 3 nodes answered"), doctor.out() + doctor.err());
    assertTrue(doctor.err().contains("instead of 127.0.0.1:" + ports.get(0)), doctor.err());
  }

  @Test
  void membersMachine_asksItsOwnMember() throws Exception {
    FakeTlsNode first = member(0, command -> "+OK");
    FakeTlsNode own = member(2, command -> "+OK");

    on(2, "ring drain").text();
    on(2, "ring commit").text();

    assertEquals(List.of("RING drain", "RING commit"), typedAt(own));
    assertEquals("AUTH " + password(), own.commands().get(0));
    assertEquals(List.of(), first.commands());
  }

  @Test
  void commandAboutOneNode_neverGoesToAnother() throws Exception {
    FakeTlsNode other = member(0, command -> "+OK");

    for (String words :
        "drain,UNDRAIN,oktostop,--wait oktostop,hints,sync,repair b,compact,scrub,future"
            .split(",", -1)) {
      CliRun atMember = on(1, "ring " + words);
      assertEquals(1, atMember.code(), words);
      assertTrue(atMember.err().contains("from 127.0.0.1:" + ports.get(1)), atMember.err());
      CliRun atGateway = on(GATEWAY, "ring " + words);
      assertEquals(2, atGateway.code(), words);
      assertTrue(atGateway.err().contains("has only a gateway"), atGateway.err());
    }

    assertEquals(List.of(), other.commands());
    on(1, "ring oktostop b").text();
    assertEquals(List.of("RING oktostop b"), typedAt(other));
  }

  @ParameterizedTest
  @ValueSource(strings = {"commit", "--wait commit", "keyspace del a:", "upgrade finalize"})
  void changeWithoutAnAnswer_isNotRepeated(String words) throws Exception {
    FakeTlsNode dying = member(0, command -> null);
    FakeTlsNode other = member(1, command -> "+OK");

    CliRun run = on(GATEWAY, "ring " + words);

    assertEquals(1, run.code());
    assertTrue(run.err().contains("may have taken effect"), run.err());
    assertEquals(1, typedAt(dying).size());
    assertEquals(List.of(), other.commands());
  }

  @Test
  void readWithoutAnAnswer_isRepeatedAtAnotherMember() throws Exception {
    FakeTlsNode dying = member(0, command -> null);
    member(1, command -> "+second");

    assertEquals("second", on(GATEWAY, "ring keyspace list").out().strip());
    assertEquals(List.of("RING keyspace list"), typedAt(dying));
  }

  @ParameterizedTest
  @ValueSource(strings = {SELF + DOWN + DOWN, UP + UP + UP, "name=a self=yes reachable=yes\n"})
  void nodeThatIsCutOffOrNoMember_isPassedOver(String ring) throws Exception {
    FakeTlsNode unfit = fake(0, folder("shop", 0), ring, command -> "+OK");
    FakeTlsNode fit = member(1, command -> "+OK");

    on(0, "ring commit").text();

    assertEquals(List.of(), typedAt(unfit));
    assertEquals(List.of("RING commit"), typedAt(fit));
  }

  @Test
  void installedPassword_goesToNoOtherServerOrUser() throws Exception {
    init("other");
    FakeTlsNode impostor = fake(0, folder("other", 0), SELF, command -> "+OK");
    FakeTlsNode named = member(1, command -> "+OK");
    Path ownCa = directory.resolve("shop/ca.crt");

    on(0, "ring drain --cacert", directory.resolve("other/ca.crt")).text();
    assertEquals(1, on(0, "ring drain").code());
    on(0, "ring drain --port " + ports.get(1) + " --cacert", ownCa).text();
    on(0, "ring drain --url rediss://127.0.0.1:" + ports.get(1) + " --cacert", ownCa).text();
    on(1, "ring drain --user ops").text();

    assertEquals(List.of("RING drain"), impostor.commands());
    assertEquals(List.of("RING drain", "RING drain", "AUTH ops ", "RING drain"), named.commands());
    assertFalse(on(2, "ring drain").err().contains(password()));
  }

  private void init(String name) throws Exception {
    String nodes = "--members 127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d --gateways 127.0.0.1:%d";
    CliRun.of("init " + nodes.formatted(ports.toArray()), "--out", directory.resolve(name)).text();
  }

  private Path folder(String cluster, int node) {
    return directory.resolve(cluster).resolve("127.0.0.1-" + ports.get(node));
  }

  /** Runs a tool on the machine of a node. */
  private CliRun on(int node, String words, Object... more) throws Exception {
    System.setProperty("cartwheel-settings-dir", folder("shop", node).toString());
    try {
      return CliRun.of(words, more);
    } finally {
      System.clearProperty("cartwheel-settings-dir");
    }
  }

  private FakeTlsNode member(int node, UnaryOperator<String> answers) throws IOException {
    return fake(node, folder("shop", node), SELF + UP + DOWN, answers);
  }

  private FakeTlsNode fake(int node, Path certificates, String ring, UnaryOperator<String> answers)
      throws IOException {
    FakeTlsNode fake =
        new FakeTlsNode(
            ports.get(node),
            certificates,
            command ->
                command.startsWith("AUTH ")
                    ? "+OK"
                    : command.matches(PRELIMINARY_READS)
                        ? "$" + ring.length() + "\r\n" + ring
                        : answers.apply(command));
    running.add(fake);
    return fake;
  }

  /** The commands without logins and probes. */
  private static List<String> typedAt(FakeTlsNode node) {
    return node.commands().stream()
        .filter(one -> !one.matches("AUTH .*|" + PRELIMINARY_READS))
        .toList();
  }

  private Map<String, String> texts(int node) {
    Path file = folder("shop", node).resolve(node == GATEWAY ? "gateway.conf" : "cartwheel.conf");
    return FileSettings.read(file, warning -> fail(warning));
  }

  private String password() {
    return texts(0).get("requirepass");
  }

  private Server start(int node) {
    Map<String, String> texts = texts(node);
    texts.putAll(Map.of("storage.engine", "memory", "node.loops", "1", "cluster.partitions", "16"));
    return Server.start(new Settings(texts), "");
  }

  private String atGateway(String... words) throws IOException {
    try (NodeClient client =
        NodeClient.connect(new ServerUrl("127.0.0.1", ports.get(GATEWAY), password()))) {
      return client.text(words);
    }
  }
}
