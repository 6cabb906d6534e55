package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.server.process.DryRun;
import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files that {@code cartwheel init} writes. No node runs, and no host is contacted. */
class InitCommandTest {
  private static final String MEMBERS = "--members 127.0.0.1,127.0.0.2,127.0.0.3";

  private Path out;

  @BeforeEach
  void chooseDirectory(@TempDir Path directory) {
    out = directory.resolve("my cluster");
  }

  @Test
  void recoveryPoints_areOnInANewCluster_andAnAddedMemberFollowsTheOthers() throws Exception {
    init("--members 10.0.0.1,10.0.0.2,10.0.0.3").text();
    init("--add --members 10.0.0.4").text();
    assertTrue(settings("10.0.0.4/cartwheel.conf").yes("recovery-points.enabled"));
    Path first = out.resolve("10.0.0.1/cartwheel.conf");
    assertTrue(Files.readString(first).contains("recovery-points.enabled = yes"));

    Files.writeString(first, Files.readString(first).replace("recovery-points.enabled = yes", ""));
    init("--add --members 10.0.0.5").text();

    assertFalse(settings("10.0.0.5/cartwheel.conf").yes("recovery-points.enabled"));
  }

  @Test
  void everyNode_hasTheRecommendedSetup_alsoInAnotherDirectory() throws Exception {
    init("--members 127.0.0.2,localhost:7001,[0:0::1]:7002 --racks a,b,c").text();
    out = Files.move(out, out.resolveSibling("moved"));

    Settings gateway = settings("any-gateway/gateway.conf");
    DryRun.check(gateway);
    assertEquals("127.0.0.1:6379", gateway.respAnnounce());
    assertEquals(48, gateway.text("requirepass").length());
    assertTrue(gateway.yes("tls-cluster"));
    assertEquals("cluster", gateway.text("resp.client-list-scope"));
    for (String folder : List.of("127.0.0.2", "localhost-7001", "__1-7002")) {
      Settings member = settings(folder + "/cartwheel.conf");
      DryRun.check(member);
      assertEquals(0, member.number("resp.port"));
      assertEquals(Consistency.TRANSACTIONAL, member.keyspaces().at(0, "").consistency());
      assertTrue(gateway.list("cluster.seeds").contains(member.peerAnnounce()), folder);
      for (String name :
          List.of("requirepass", "cluster.secret", "tls-cluster", "resp.pubsub-scope")) {
        assertEquals(gateway.text(name), member.text(name), name);
      }
    }
    assertEquals("b", settings("localhost-7001/cartwheel.conf").text("node.rack"));
  }

  @Test
  void machineWithAName_listensEverywhere_butItsGatewayOnLoopback() throws Exception {
    String steps =
        init("--members a.invalid,b.invalid,c.invalid --gateways a.invalid,d.invalid:7000 --gateway-racks x,y")
            .text();

    Map<String, String> member = texts("a.invalid/cartwheel.conf");
    assertEquals("0.0.0.0 -::", member.get("peer.bind"));
    assertEquals("a.invalid:16380", member.get("peer.announce"));
    assertEquals("/var/lib/cartwheel", member.get("node.data-dir"));
    assertEquals("127.0.0.1 -::1", texts("a.invalid/gateway.conf").get("resp.bind"));
    assertEquals("y", texts("d.invalid/gateway.conf").get("node.rack"));
    assertTrue(
        steps.contains("ssh -t d.invalid sudo cartwheel install --delete-folder d.invalid\n"),
        steps);
    // A copy and an installation for each of the four machines, and the doctor.
    assertEquals(9, steps.lines().filter(line -> line.startsWith("     ")).count(), steps);
    assertTrue(steps.contains("scp -rp '" + out + "/b.invalid' b.invalid:\n"), steps);
    assertTrue(steps.contains("redis://default:$REDISCLI_AUTH@127.0.0.1:6379\n"), steps);
  }

  @Test
  void scrapeConfig_listsTheNodesThatServeHttps_andNoOthers() throws Exception {
    init("--members 10.0.0.1,10.0.0.2,c.invalid --gateways 10.0.0.1,10.0.0.2:6380,127.0.0.1:7000")
        .text();
    init("--add --gateways d.invalid,[fd00::1]").text();

    String config = Files.readString(out.resolve("prometheus.yml"));
    assertEquals(
        List.of(
            "- targets: ['10.0.0.1:8380', '10.0.0.2:8380', 'c.invalid:8380', '10.0.0.1:8379',"
                + " 'd.invalid:8379', '[fd00::1]:8379']"),
        config
            .lines()
            .filter(line -> line.contains("targets:"))
            .map(line -> line.strip().replace('"', '\''))
            .toList());
    assertFalse(config.matches("(?s).*\\bhttp\\b.*"), config);
    Map.of("10.0.0.1", "127.0.0.1 -10.0.0.1", "d.invalid", "0.0.0.0 -::")
        .forEach((host, bind) -> {
          assertEquals(bind, texts(host + "/gateway.conf").get("http.bind"));
          assertTrue(settings(host + "/gateway.conf").yes("http.tls"));
        });
    for (String folder : List.of("10.0.0.2", "127.0.0.1-7000")) {
      assertFalse(settings(folder + "/gateway.conf").isGiven("http.bind"), folder);
    }
  }

  @Test
  void secrets_areNew_private_andNotPrinted() throws Exception {
    String steps = init(MEMBERS).text();

    Map<String, String> first = texts("127.0.0.1/cartwheel.conf");
    String caKey = Files.readString(out.resolve("ca.key"));
    for (Map.Entry<String, String> file : contents().entrySet()) {
      Path path = out.resolve(file.getKey());
      assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
      assertEquals(file.getKey().equals("ca.key"), file.getValue().contains(caKey), file.getKey());
    }
    out = out.resolveSibling("second");
    init(MEMBERS).text();
    for (String name : List.of("requirepass", "cluster.secret")) {
      assertFalse(steps.contains(first.get(name)), name);
      assertNotEquals(first.get(name), texts("127.0.0.1/cartwheel.conf").get(name));
    }
  }

  @Test
  void prefixes_stayText_alsoForAnAddedMember() throws Exception {
    String odd = "a.\"b\"=${HOME}#\n}\u2028%s";
    init(MEMBERS + " --consistency eventual --cache " + odd + "=2gb --linearizable lock:").text();
    init("--add --members 127.0.0.4").text();

    Keyspaces keyspaces = settings("127.0.0.4/cartwheel.conf").keyspaces();
    assertEquals(settings("127.0.0.1/cartwheel.conf").keyspaces(), keyspaces);
    assertEquals(2L << 30, keyspaces.at(Database.ALL, odd).options().maxSizeBytes());
    assertEquals(Consistency.LINEARIZABLE, keyspaces.at(0, "lock:").consistency());
    assertEquals(Consistency.EVENTUAL, keyspaces.at(0, "").consistency());
    for (Keyspace one : keyspaces.all()) {
      assertEquals(
          one.isLinearizable() ? Keyspace.Conflicts.NEWEST : Keyspace.Conflicts.TOKENS,
          one.conflicts());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"transactional", "linearizable"})
  void eventualPrefixes_stayText_throughLaterRuns(String level) throws Exception {
    List<String> prefixes = List.of("session:", "db1", "a.\"b\"=${HOME}#\n}\u2028%s");
    init(MEMBERS
            + " --consistency "
            + level
            + " --eventual "
            + String.join(" --eventual ", prefixes))
        .text();
    init("--add --gateways 127.0.0.2").text();
    init("--renew").text();
    init("--add --members 127.0.0.4").text();

    Keyspaces keyspaces = settings("127.0.0.4/cartwheel.conf").keyspaces();
    assertEquals(settings("127.0.0.1/cartwheel.conf").keyspaces(), keyspaces);
    assertEquals(Consistency.parse(level), keyspaces.at(1, "").consistency());
    for (String prefix : prefixes) {
      Keyspace keyspace = keyspaces.at(0, prefix);
      assertEquals(Consistency.EVENTUAL, keyspace.consistency(), prefix);
      assertEquals(Keyspace.Conflicts.TOKENS, keyspace.conflicts(), prefix);
      assertEquals(Keyspace.Fsync.EVERYSEC, keyspace.fsync(), prefix);
      assertFalse(keyspace.isCache(), prefix);
    }
  }

  @Test
  void planOfAnEarlierRelease_hasNoEventualPrefixes() throws Exception {
    init(MEMBERS).text();
    Path plan = out.resolve("cluster.conf");
    String present = Files.readString(plan);
    assertTrue(present.contains("eventual = []\n"));
    Files.writeString(plan, present.replace("eventual = []\n", ""));

    init("--add --members 127.0.0.4").text();

    assertEquals(1, settings("127.0.0.4/cartwheel.conf").keyspaces().all().size());
  }

  @Test
  void eventualKeyspace_thatIsAddedByHand_showsNoSiblingsOfPlainWrites() throws Exception {
    init(MEMBERS).text();
    Map<String, String> texts = texts("127.0.0.1/cartwheel.conf");

    texts.put("keyspaces.page.consistency", "eventual");

    Keyspace added = new Settings(texts).keyspaces().at(0, "page");
    assertEquals(Consistency.EVENTUAL, added.consistency());
    assertEquals(Keyspace.Conflicts.TOKENS, added.conflicts());
  }

  @ParameterizedTest
  @CsvSource({"'', ALWAYS", "--fsync everysec, EVERYSEC"})
  void fsync_holdsForAllButCachesAndEventualPrefixes_alsoAtAnAddedMember(
      String option, Keyspace.Fsync fsync) throws Exception {
    init((MEMBERS + " --cache page:=2gb --eventual seen: " + option).strip()).text();
    init("--add --members 127.0.0.4").text();

    Keyspaces keyspaces = settings("127.0.0.4/cartwheel.conf").keyspaces();
    assertEquals(fsync, keyspaces.at(0, "").fsync());
    assertEquals(Keyspace.Fsync.EVERYSEC, keyspaces.at(0, "page:").fsync());
    assertEquals(Keyspace.Fsync.EVERYSEC, keyspaces.at(0, "seen:").fsync());
  }

  @Test
  void planOfAnEarlierRelease_givesAnAddedMemberTheKeyspacesOfTheOthers() throws Exception {
    init(MEMBERS).text();
    Path plan = out.resolve("cluster.conf");
    Files.writeString(plan, Files.readString(plan).replace("fsync = \"always\"\n", ""));

    init("--add --members 127.0.0.4").text();

    Keyspace old =
        settings("127.0.0.4/cartwheel.conf").fileKeyspaces().withEventualDefaults().at(0, "");
    assertEquals(Keyspace.Conflicts.NEWEST, old.conflicts());
    assertEquals(Keyspace.Fsync.EVERYSEC, old.fsync());
  }

  @Test
  void deadMember_canLeaveThePlan_beforeItsReplacementIsAdded() throws Exception {
    init(MEMBERS).text();
    Path plan = out.resolve("cluster.conf");
    Files.writeString(plan, Files.readString(plan).replace("{ member = \"127.0.0.3:6380\" }", ""));

    String steps = init("--add --members 127.0.0.4").text();

    assertTrue(steps.contains("ring replace"), steps);
    assertEquals(
        List.of("127.0.0.1:16380", "127.0.0.2:16380"),
        settings("127.0.0.4/cartwheel.conf").list("cluster.seeds"));
  }

  @Test
  void addAndRenew_changeOnlyTheirOwnFiles() throws Exception {
    init(MEMBERS).text();

    assertEquals(
        List.of("127.0.0.2/gateway.conf", "cluster.conf", "prometheus.yml"),
        changedBy("--add --gateways 127.0.0.2"));
    assertEquals(
        List.of(
            "127.0.0.1/node.pem",
            "127.0.0.2/node.pem",
            "127.0.0.3/node.pem",
            "any-gateway/node.pem"),
        changedBy("--renew"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --name a                                  | at least 3 members
          --members 127.0.0.1,127.0.0.2             | at least 3 members
          MEMBERS,                                  | allowed: HOST or HOST:PORT
          MEMBERS,../x                              | allowed: HOST or HOST:PORT
          MEMBERS,..                                | allowed: HOST or HOST:PORT
          MEMBERS,::1                               | allowed: HOST or HOST:PORT
          MEMBERS,127.0.0.256                       | allowed: HOST or HOST:PORT
          MEMBERS,redis://u:sesame@localhost        | allowed: HOST or HOST:PORT
          MEMBERS,0.0.0.0                           | the address of one machine
          MEMBERS,127.0.0.4:55536                   | a port from 1 to 55535
          MEMBERS,127.0.0.3                         | would have the same files
          MEMBERS,localhost:7380                    | would use the same port
          MEMBERS --gateways 127.0.0.2:8380         | would use the same port
          MEMBERS --gateways a.invalid              | could not connect
          MEMBERS --racks a,b                       | one rack for each host
          MEMBERS --racks a,b,c=d                   | a rack is
          MEMBERS --name a/b                        | allowed: 1 to 48 letters
          MEMBERS --consistency strong              | allowed: eventual, transactional
          MEMBERS --cache c:                        | allowed: PREFIX=SIZE
          MEMBERS --cache c:=200                    | allowed: PREFIX=SIZE
          MEMBERS --cache =1gb                      | allowed: a key prefix
          MEMBERS --linearizable lock:*             | it is no pattern
          MEMBERS --cache c:=1gb --linearizable c:  | each prefix only once
          MEMBERS --linearizable lock:,id:          | repeat the option
          MEMBERS --cache a:=1gb,b:=2gb             | repeat the option
          MEMBERS --eventual=                       | allowed: a key prefix
          MEMBERS --eventual default                | --consistency sets the level of all keys
          MEMBERS --eventual session:*              | it is no pattern
          MEMBERS --eventual session:,page:         | repeat the option
          MEMBERS --eventual s: --eventual s:       | each prefix only once
          MEMBERS --eventual s: --linearizable s:   | each prefix only once
          MEMBERS --eventual c: --cache c:=1gb      | each prefix only once
          MEMBERS --days 0                          | from 1 to 3650
          --renew                                   | has no cluster.conf
          """)
  void badOption_isOneLine_andWritesNothing(String options, String reason) throws Exception {
    assertRefused(options, 2, reason);
    assertFalse(Files.exists(out));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          MEMBERS                                   | 2 | holds a cluster already
          --add                                     | 2 | no machine given
          --add --renew                             | 2 | --add does not apply to init --renew
          --add --members 127.0.0.3                 | 2 | would have the same files
          --add --members 127.0.0.4 --racks a       | 2 | for all or none
          --add --members 127.0.0.4 --cache c:=1gb  | 2 | --cache does not apply to init --add
          --add --members 127.0.0.4 --eventual s:   | 2 | --eventual does not apply to init --add
          --add --gateways 127.0.0.2                | 2 | gateway.conf exists
          --add --members 127.0.0.4,127.0.0.5       | 1 | 127.0.0.5 exists, and is no directory
          """)
  void refusedChange_leavesTheDirectoryAsItWas(String options, int code, String reason)
      throws Exception {
    init(MEMBERS).text();
    Files.writeString(out.resolve("127.0.0.2/gateway.conf"), "the operator's own");
    Files.writeString(out.resolve("127.0.0.5"), "a file in a folder's place");
    Map<String, String> before = contents();

    assertRefused(options, code, reason);

    assertEquals(before, contents());
    assertFalse(Files.exists(out.resolve("127.0.0.4")));
  }

  @Test
  void damagedDirectory_isRefusedWithoutShowingASecret() throws Exception {
    init(MEMBERS).text();

    Files.writeString(out.resolve("ca.key"), Files.readString(out.resolve("127.0.0.1/node.pem")));
    assertRefused("--renew", 2, "is not the key of");
    Files.writeString(out.resolve("cluster.conf"), "name = a\npassword = sesame!\n");
    assertRefused("--renew", 2, "is malformed at line 2");
    Files.delete(out.resolve("cluster.conf"));
    assertRefused(MEMBERS, 2, "is not empty");
  }

  private void assertRefused(String options, int code, String reason) throws Exception {
    CliRun run = init(options.replace("MEMBERS", MEMBERS));
    assertEquals(code, run.code(), run.err());
    assertEquals(1, run.err().lines().count(), run.err());
    assertTrue(run.err().contains(reason) && !run.err().contains("sesame"), run.err());
  }

  private CliRun init(String options) throws Exception {
    return CliRun.of("init " + options, "--out", out);
  }

  private List<String> changedBy(String options) throws Exception {
    Map<String, String> before = contents();
    init(options).text();
    Map<String, String> after = contents();
    assertTrue(after.keySet().containsAll(before.keySet()));
    before.forEach(after::remove);
    return List.copyOf(after.keySet());
  }

  private Map<String, String> contents() throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(out)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        contents.put(out.relativize(file).toString(), Files.readString(file));
      }
    }
    return contents;
  }

  private Map<String, String> texts(String file) {
    return FileSettings.read(out.resolve(file), warning -> fail(warning));
  }

  private Settings settings(String file) {
    return new Settings(texts(file));
  }
}
