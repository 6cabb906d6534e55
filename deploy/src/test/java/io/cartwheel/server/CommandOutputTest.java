package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import io.cartwheel.resp.command.ring.RingCommands;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerUrl;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** What the commands that connect to a cluster print, for people and under {@code --json}. */
@Tag("slow")
class CommandOutputTest extends GatewayFixture {
  /** The words after {@code ring}, in the order in which they run, and a pattern for the output. */
  private static final String RING_OUTPUTS =
      """
      status          => ^NODE +STATUS +REACHABLE .* REQUESTS/S\\na +member +yes +8 .*\\nb +waiting .*\\nshop\\S* +gateway +yes .* \\d+\\nnothing moves\\n$
      nodes           => ^name=a resp=\\S+ .* status=member reachable=yes .*\\nname=b .* status=waiting\\n$
      gateways        => ^GATEWAY +RELEASE +CLIENTS +HEALTH +STATE\\nshop\\S* +\\d\\S+ +\\d+ +\\w+ +ok\\n$
      slowlog count 200 => ^TIME +MS +NODE +CLIENT +COMMAND\\n(.*\\n)*\\S+Z +[\\d.]+ +shop\\S* +127\\S+ +SET "two words" "\\\\x1b\\[2J"\\n
      commandstats    => ^COMMAND +CALLS +TOTAL-MS +MS/CALL +REJECTED +FAILED\\n(.*\\n)*incr +40 +[\\d.]+ +[\\d.]+ +0 +0\\n
      hotkeys         => ^KEY +DB +READS +WRITES\\nhits +0 +0 +\\d+\\n
      partitions      => ^partition +slots +epoch +holder +owners +unreachable\\n0 +0-2047 +\\d+ +a +a\\n
      where hits      => ^slot=\\d+ partition=\\d .* owners=a\\(up\\) .* keyspace=default
      policy hits     => ^keyspace=default .*fsync=always
      explain cart    => ^type=string hidden-types= versions=2\\ndot +time +is +bytes\\n(\\S+ +\\S+Z +value +1\\n){2}$
      conflicts       => ^KEY\\ncart\\n$
      transfers       => ^partitions-to-move=0 nodes-to-leave=0\\n$
      keyspace list   => ^keyspace=default db=all n=3
      keyspace status => step=done
      flush status    => ^name +answered +running +last-ended +up-since\\na +yes +\\d+\\nshop
      import status   => ^state=none
      site status     => ^cartwheel: the node answers: ERR this node has no site port
      readonly        => ^DB +PREFIX +WRITES\\nall +"" +allowed\\n$
      upgrade status  => ^name=a reachable=yes .*\\nversion=\\d+ state=finalized
      hints           => ^note: the list is empty\\n$
      sync            => partitions-not-current=0
      repair          => ^OK\\n$
      scrub           => ^OK\\n$
      compact         => ^OK\\n$
      unblock         => ^0\\n$
      help            => ^RING <subcommand> .*\\n(.*\\n)*WHERE <key>\\n +Show the place of a key
      dismiss nobody  => ^cartwheel: the node answers: ERR .*gateway
      oktostop        => ^cartwheel: the node answers: UNSAFE .*no second copy
      retire          => ^cartwheel: the node answers: ERR 0 members would remain
      remove a        => ^cartwheel: the node answers: ERR node a can be reached
      leave a         => ^cartwheel: the node answers: ERR node a is the last one
      commit          => ^OK\\nnote: nothing is planned, so nothing changes
      replace a b     => ^OK\\n
      plan            => ^name +status +then +weight +owned +to-own\\na +member +leaving .*\\nb +waiting +member .*\\ncopies-to-move=8
      clear           => ^OK\\n$
      weight a 2      => ^OK\\n$
      commit          => ^OK\\n$
      join b          => ^OK\\n
      commit --wait   => ^OK\\n(?!note)(.*\\n)*partitions-to-move=0 nodes-to-leave=0\\n$
      drain           => ^OK\\n$
      undrain         => ^OK\\n$
      """;

  private OneNode member;
  private OneNode gateway;

  @BeforeEach
  void startCluster() throws Exception {
    member = member("node.name=a");
    gateway = gateway(member, "slowlog-log-slower-than=0");
    try (RedisConnection app =
        RedisConnection.open(new ServerUrl("127.0.0.1", gateway.port(), null))) {
      for (int i = 0; i < 40; i++) {
        app.call("INCR", "hits");
      }
      app.call("SET", "two words", "\u001b[2J");
    }
  }

  @Test
  void everyActionOfRing_printsItsAnswerWhole() throws Exception {
    String token = ask(member, "GET cart CONTEXT");
    ask(member, "SET cart x CONTEXT " + token);
    ask(member, "SET cart y CONTEXT " + token);
    start(List.of("node.name=b", seedsOf(member)));
    await(() -> tool("ring status").out(), "b +waiting");
    await(() -> tool("ring hotkeys").out(), "hits");
    await(() -> tool("ring conflicts").out(), "cart");

    List<Executable> checks = new ArrayList<>();
    Set<String> untested = new TreeSet<>();
    RingCommands.specs()
        .getFirst()
        .subcommands()
        .forEach(one -> untested.add(one.name().replace("ring|", "")));
    for (String line : RING_OUTPUTS.lines().toList()) {
      String[] parts = line.split(" +=> ", 2);
      CliRun run = tool("ring " + parts[0]);
      checks.add(() -> assertFinds(parts[1], run.out() + run.err()));
      untested.remove(parts[0].split(" ", 2)[0]);
    }

    assertAll(checks);
    assertEquals(Set.of(), untested);
  }

  @Test
  void reportsOfRing_haveAllTheirFieldsInJson() throws Exception {
    await(() -> tool("ring hotkeys").out(), "hits");

    assertEquals(40, find("ring commandstats", "name", "incr").getLong("calls"));
    assertTrue(find("ring hotkeys", "key", "hits").getLong("writes") > 0);
    assertEquals("yes", find("ring status", "status", "gateway").getString("reachable"));
    assertEquals("ok", array("ring gateways").getFirst().getString("info.state"));
    assertEquals("0", array("ring conflicts").getLast().getString("cursor"));
    assertTrue(
        array("ring slowlog count 200").stream()
            .anyMatch(one ->
                one.getStringList("words").equals(List.of("SET", "two words", "\u001b[2J"))));
    assertEquals(
        ask(member, "RING HELP").lines().toList(),
        array("ring help").stream().map(line -> line.getString("text")).toList());
  }

  @Test
  void status_showsTheRequestsOfAGateway() throws Exception {
    await(
        () -> {
          ask(gateway, "GET hits");
          return tool("ring status").out();
        },
        "(?m)^shop\\S* +gateway .* [1-9]\\d*$");
  }

  @Test
  void backupAndRestore_printTextOrJson() throws Exception {
    Path place = directory.resolve("backups");

    assertFinds(
        "^backup: \\w+\nkeys: 2\nsize: .*, of which new: .*\npause ",
        tool("backup create " + place).text());
    Config made = object("backup create " + place + " -p " + member.port());
    String id = made.getString("id");
    assertEquals(2, made.getLong("keys"));

    assertFinds(
        "^id +state +cluster +keys .*\n(\\w+ +finished +\\S+ +2 .*\n){2}$",
        CliRun.of("backup list " + place).text());
    assertEquals(
        made, json(CliRun.of("backup list --json " + place)).getConfigList("value").getLast());
    assertEquals(id + ": ok\n", CliRun.of("backup verify", place, id).out());
    assertEquals(
        "[{\"id\":\"" + id + "\",\"ok\":true}]\n",
        CliRun.of("backup verify --json", place, id).out());
    assertEquals(1, object("backup prune --keep 1 " + place).getStringList("deleted").size());
    assertEquals("backups kept: 1\nfreed: 0 B\n", CliRun.of("backup prune", place).out());

    assertEquals(
        "backup: " + id + "\nkeys restored: 2\n", tool("restore --replace " + place).out());
    assertEquals(2, object("restore --merge " + place + " -p " + member.port()).getLong("kept"));
  }

  @Test
  void exportAndImport_printTextOrJson() throws Exception {
    Path file = directory.resolve("keys.rdb");
    String port = " -p " + member.port();

    assertEquals("keys written: 2\nproblems: none\n", tool("export " + file).out());
    assertEquals(2, object("export --force " + file + port).getLong("written"));
    ask(member, "FLUSHALL");

    assertFinds(
        "^type +keys +size +largest\nstring +2 .*\nkeys to copy: 2\n",
        tool("import --dry-run " + file).out());
    assertEquals(
        2,
        object("import --dry-run " + file + port)
            .getConfigList("types")
            .getFirst()
            .getLong("keys"));
    Config imported = object("import " + file + port);
    assertEquals(2, imported.getLong("written"));
    assertFalse(imported.getBoolean("dry-run"));
    assertEquals("the cluster has run no import\n", tool("import status").text());
    assertEquals("none", object("import status" + port).getString("state"));
  }

  @Test
  void importFromARunningSource_printsJsonAtEachStep() throws Exception {
    OneNode target = member("node.name=target", "cluster.name=other");
    String port = " -p " + target.port();
    String source = "redis://127.0.0.1:" + member.port();

    assertEquals(
        source, object("import --mode scan --detach " + source + port).getString("source"));
    await(() -> object("import status" + port).getString("state"), "following");
    Config ended = object("import stop --wait" + port);

    assertTrue(ended.getBoolean("cut-over"));
    assertEquals(2, ended.getLong("written"));
    assertEquals(2, object("import verify" + port).getLong("compared"));
  }

  @Test
  void wrongArgumentsOfAnAction_areAnsweredWithItsUsage() throws Exception {
    assertFinds(
        "syntax error; usage: cartwheel ring slowlog \\[count N]",
        tool("ring slowlog get 50").err());
    assertFinds("; usage: cartwheel ring dismiss GATEWAY", tool("ring dismiss").err());
  }

  @Test
  void doctorAndConfig_printTextOrJson() throws Exception {
    assertFinds(
        "^cluster \\S+: 1 of 1 nodes answered; gateways: 1\n\n(.*\n)+failures: 0, warnings: \\d+\n$",
        tool("doctor").text());
    assertEquals("warning", find("doctor", "check", "members").getString("severity"));
    assertFinds(
        "^a: set, but not saved .*\ngateway shop", tool("config set slowlog-max-len 256").out());
    assertFinds("slowlog-max-len +256", tool("config get slowlog-max*").text());
    assertEquals("256", array("config get slowlog-max-len").getFirst().getString("value"));
    assertFinds("did you mean 'slowlog-max-len'", tool("config set slowlog-maxlen 1").err());
  }

  private CliRun tool(String words) throws Exception {
    return CliRun.of(words, "-p", member.port());
  }

  private Config find(String words, String field, String value) throws Exception {
    return array(words).stream()
        .filter(one -> one.getString(field).equals(value))
        .findFirst()
        .orElseThrow();
  }

  private List<? extends Config> array(String words) throws Exception {
    return json(tool(words + " --json")).getConfigList("value");
  }

  private static Config object(String words) throws Exception {
    return json(CliRun.of(words + " --json")).getConfig("value");
  }

  /** All of standard output must be one value of strict JSON. */
  private static Config json(CliRun run) {
    assertEquals(0, run.code(), run.err());
    return ConfigFactory.parseString(
        "{\"value\":" + run.out() + "}",
        ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON));
  }
}
