package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.process.Server;
import io.cartwheel.server.settings.SettingSources;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code cartwheel config}, with nodes in this process that have settings files. */
@NullMarked
@Tag("slow")
class ConfigToolTest {
  @TempDir Path directory;

  private final Map<String, Server> running = new HashMap<>();
  private final Map<String, Integer> ports = new HashMap<>();

  @AfterEach
  void stopNodes() {
    running.values().forEach(Server::close);
  }

  @Test
  void set_reachesMembersAndGateways_andNamesThoseWithTheirOwnValue() throws Exception {
    start("a", "");
    join("b");
    start("plain", seeds() + "node.role = gateway");
    start("own", seeds() + "node.role = gateway\nslowlog-max-len = 7");
    GatewayFixture.await(() -> tool("config get node.role").out(), "gateway +all gateways");
    GatewayFixture.await(() -> tool("config get --json node.role").out(), "own-.*plain-");

    String said = tool("config set slowlog-max-len 256 slowlog-log-slower-than -1").text();

    GatewayFixture.assertFinds(
        """
        ^a: set and saved
        b: set and saved
        gateway own-\\S+: keeps its own slowlog-max-len 7; .* -p %d slowlog-max-len 256
        gateway plain-\\S+: has the same value
        $\
        """
            .formatted(ports.get("own")),
        said);
    restart("b");
    GatewayFixture.await(
        () -> tool("config get slowlog*").out(),
        """
        slowlog-log-slower-than +-1 +all members, all gateways
        slowlog-max-len +256 +all members, gateway plain-\\S+
        slowlog-max-len +7 +gateway own-\
        """);

    CliRun.of(said.replaceFirst("(?s).*: cartwheel ([^\n]*).*", "$1")).text();
    assertTrue(Files.readString(file("own")).contains("slowlog-max-len = \"256\""));
    GatewayFixture.assertFinds(
        "gateway plain-\\S+: keeps its own timeout 0", tool("config set timeout 300").text());
  }

  @Test
  void memberThatIsDown_isNamed_andASecondRunCompletesTheChange() throws Exception {
    start("a", "");
    join("b");
    stop("b");

    CliRun first = tool("config set timeout 300");

    assertEquals(1, first.code());
    GatewayFixture.assertFinds("^a: set and saved\nb: not reached", first.out());
    CliRun partial = tool("config get timeout");
    assertEquals(1, partial.code());
    GatewayFixture.assertFinds("timeout +300 +a\nb: not reached", partial.out() + partial.err());
    launch("b");
    GatewayFixture.await(() -> tool("config get timeout").out(), "300 +a\ntimeout +0 +b");
    assertEquals("a: set and saved\nb: set and saved\n", tool("config set timeout 300").text());
  }

  @Test
  void nodeThatJoinsLater_isNamedWithTheCommandThatMendsIt() throws Exception {
    start("a", "");
    tool("config set notify-keyspace-events Ex proto-max-bulk-len 2mb").text();

    String said = join("b");

    assertTrue(said.contains("b has other live settings"), said);
    tool(said.replaceFirst("(?s).*  cartwheel ([^\n]*).*", "$1")).text();
    GatewayFixture.assertFinds(
        "xE +all members\n.*2097152 +all members",
        tool("config get notify-* proto-max-bulk-len").text());
  }

  @Test
  void valueThatARestartWouldLose_failsTheCommand() throws Exception {
    start("a", "");
    stop("a");
    launch("a", "timeout=5");

    CliRun overridden = tool("config set timeout 300");
    Files.delete(file("a"));
    CliRun unsaved = tool("config set tcp-keepalive 60");

    assertEquals(List.of(1, 1), List.of(overridden.code(), unsaved.code()));
    assertTrue(overridden.out().contains("option gives it its own timeout"), overridden.out());
    assertTrue(unsaved.out().startsWith("a: set, but not saved"), unsaved.out());
  }

  @Test
  void wrongValueOrSetting_isOneError_andChangesNothing() throws Exception {
    start("a", "");
    String before = Files.readString(file("a"));

    assertRefused("set timeout 300 maxclients many", "maxclients: argument couldn't be parsed");
    assertRefused("set timeout 300 scrub.interval 1d", "read at the start; change cartwheel.scrub");
    assertRefused("set databases 4", "must be the same on all nodes");
    assertRefused("set timeoutt 1", "unknown setting 'timeoutt'");
    assertRefused("get timeoutt", "no setting matches 'timeoutt'");

    assertEquals(before, Files.readString(file("a")));
    GatewayFixture.assertFinds("timeout +0 ", tool("config get timeout").text());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          set requirepass hunter2             | cartwheel rotate password
          set timeout 1 Cluster.Secret hunter2 | cartwheel rotate secret
          set --one-node site.secret hunter2  | in each node's settings file
          set requirepass=hunter2             | allowed: NAME VALUE
          set requirepass=hunter2 x           | word 1 is not a setting's name
          get requirepass                     | no node shows
          set tls-cert-file node.pem          | config set --one-node tls-cert-file FILE
          set node.weight 2                   | cartwheel ring weight
          set resp.port 7000                  | belongs to one node
          set keyspaces.default.n 5           | cartwheel ring keyspace set
          set timeout 1 timeout 2             | given twice
          rewrite                             | allowed: get PATTERN
          """)
  void secretsAndSettingsOfOneNode_areRefusedBeforeAnyConnection(String words, String advice)
      throws Exception {
    ports.put("a", OneNode.freePort());

    assertRefused(words, advice);
  }

  private void assertRefused(String words, String part) throws Exception {
    CliRun run = tool("config " + words);
    assertEquals(2, run.code(), run.err());
    assertTrue(run.err().contains(part), run.err());
    assertEquals(1, (run.out() + run.err()).lines().count());
    assertFalse(run.err().contains("hunter2"));
  }

  private CliRun tool(String words) throws Exception {
    return CliRun.of(words + " --port " + ports.get("a"));
  }

  private String seeds() {
    return "cluster.seeds = \"127.0.0.1:" + (ports.getOrDefault("a", 0) + 10_000) + "\"\n";
  }

  /** Returns what {@code ring join} has printed. */
  private String join(String name) throws Exception {
    start(name, seeds());
    GatewayFixture.await(() -> tool("ring status").out(), name + " +waiting");
    String said = tool("ring join " + name).text();
    tool("ring commit --wait").text();
    return said;
  }

  private void start(String name, String more) throws Exception {
    ports.put(name, OneNode.freePort());
    Files.writeString(
        file(name),
        """
        cartwheel {
        node { name = %s, loops = 1, data-dir = "%s" }
        resp.port = %d
        cluster.partitions = 8
        heartbeat.timeout = 10s
        storage.engine = memory-log
        %s
        }
        """
            .formatted(name, directory.resolve(name), ports.get(name), more));
    launch(name);
    if (more.isEmpty()) {
      int http = ports.getOrDefault(name, 0) + 2_000;
      GatewayFixture.await(() -> HttpCall.get(http, "/health/ready").body(), "^ok");
    }
  }

  private void launch(String name, String... overrides) {
    SettingSources sources = new SettingSources();
    sources.addFile(file(name));
    List.of(overrides).forEach(sources::addOverride);
    running.put(name, Server.start(sources.toSettings(), file(name).toString()));
  }

  private void stop(String name) {
    Objects.requireNonNull(running.remove(name)).close();
  }

  private void restart(String name) {
    stop(name);
    launch(name);
  }

  private Path file(String name) {
    return directory.resolve(name + ".conf");
  }
}
