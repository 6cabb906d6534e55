package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.client.FakeTlsNode;
import io.cartwheel.server.process.DryRun;
import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.setup.OpenDirectory;
import io.cartwheel.server.setup.SetupDirectory;
import io.cartwheel.server.tls.CaBundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the routines do to a directory of {@code init}. No node runs at its ports on loopback. */
class RotateCommandTest {
  @TempDir Path home;

  private Path shop;
  private List<String> members;
  private String gateway;

  @BeforeEach
  void writeDirectory() throws Exception {
    List<Integer> ports = Stream.generate(OneNode::freePort).distinct().limit(4).toList();
    members = ports.subList(0, 3).stream().map(port -> "127.0.0.1-" + port).toList();
    gateway = "127.0.0.1-" + ports.get(3);
    shop = init("shop");
  }

  /** The files are renamed one by one, so a run can die with any number of them in place. */
  @ParameterizedTest
  @CsvSource({
    "'', secret",
    "secret, secret --finish",
    "'', password",
    "password, password --finish",
    "'', ca",
    "ca, ca --switch",
    "ca;ca --switch, ca --finish"
  })
  void stepThatDiesAfterThePlan_isCompletedByTheSameCommand(String earlier, String step)
      throws Exception {
    for (String words : earlier.isEmpty() ? List.<String>of() : List.of(earlier.split(";"))) {
      rotate(words + " --force").text();
    }
    Map<String, String> torn = FileTree.read(shop);
    rotate(step + " --force").text();
    Map<String, String> whole = FileTree.read(shop);
    assertNotEquals(torn, whole);
    for (String file : whole.keySet()) {
      assertEquals(
          "rw-------",
          PosixFilePermissions.toString(Files.getPosixFilePermissions(shop.resolve(file))));
    }
    Stream.of("ca.key", "next-ca.pem", "cluster.conf")
        .filter(whole::containsKey)
        .forEach(file -> torn.put(file, whole.get(file)));

    for (String file : whole.keySet()) {
      if (!whole.get(file).equals(torn.get(file))) {
        Path copy = FileTree.write(Files.createTempDirectory(home, "torn"), torn);
        CliRun.of("rotate " + step + " --force", copy).text();
        assertEquals(comparable(whole), comparable(FileTree.read(copy)), file);
        torn.put(file, whole.get(file));
      }
    }
  }

  /** A certificate that is issued again has another key, and admin.env names its directory. */
  private static Map<String, String> comparable(Map<String, String> files) {
    CaBundle trusted = CaBundle.parse(files.getOrDefault("ca.crt", ""));
    Map<String, String> texts = new HashMap<>(files);
    texts.replaceAll((name, text) ->
        name.endsWith("node.pem")
            ? trusted.issuerOf(text).orElseThrow()
            : text.replaceAll("CACERT=.*", ""));
    return texts;
  }

  @Test
  void handEditsOfAnEarlierRelease_stay_andTheirSecretReachesTheFolders() throws Exception {
    Map<String, String> old = settings(shop, members.get(0) + "/cartwheel.conf");
    Files.delete(shop.resolve(".lock"));
    for (String file : List.of("cluster.conf", "admin.env")) {
      edit(file, old.get("cluster.secret"), "a secret \u00e9 by hand");
      edit(file, old.get("requirepass"), "by-hand");
    }
    edit(members.get(0) + "/cartwheel.conf", "resp.port = 0", "resp.port = 0 # mine\n timeout = 7");
    edit(gateway + "/gateway.conf", old.get("requirepass"), "the gateway's own");
    Files.writeString(shop.resolve("admin.env"), "export MINE=1\n", StandardOpenOption.APPEND);

    CliRun.of("init --renew", "--out", shop).text();

    Map<String, String> member = settings(shop, members.get(0) + "/cartwheel.conf");
    assertEquals("a secret \u00e9 by hand", member.get("cluster.secret"));
    assertEquals("by-hand", member.get("requirepass"));
    assertEquals("the gateway's own", settings(shop, gateway + "/gateway.conf").get("requirepass"));
    for (String words : List.of("secret", "password", "secret --finish", "password --finish")) {
      rotate(words + " --force").text();
    }
    String all = FileTree.read(shop).toString();
    assertTrue(all.contains("# mine\n timeout = 7") && all.contains("export MINE=1\n"), all);
    assertFalse(all.matches("(?s).*(by hand\"|by-hand|gateway's own).*"), all);
    DryRun.check(new Settings(settings(shop, members.get(0) + "/cartwheel.conf")));
  }

  @Test
  void memberOfAnEarlierRelease_isToBeUpgraded_andNotToGetItsFolder() throws Exception {
    String folder = members.get(0);
    int port = Integer.parseInt(folder.replaceFirst(".*-", ""));
    Map<String, String> replies =
        Map.of(
            "INFO ring",
            "+state:ok",
            "ACL GETUSER default",
            "*2\r\n+passwords\r\n*0",
            "INFO gateways",
            "+",
            "RING NODES",
            "+",
            "RING SITE STATUS",
            "+");
    try (FakeTlsNode old =
        new FakeTlsNode(port, shop.resolve(folder), words -> replies.getOrDefault(words, "+OK"))) {
      CliRun status = rotate("status");

      assertEquals(1, status.code(), old.commands().toString());
      assertFalse(status.out().contains(shop.resolve(folder).toString()), status.out());
      assertTrue(
          status.out().contains(folder + " runs a release before 1.7.0; upgrade it"), status.out());
    }
  }

  @Test
  void linkedSites_getOnePassword_andTrustEachOthersNewCaOnly() throws Exception {
    Path west = init("west");
    String eastCa = Files.readString(shop.resolve("ca.crt"));
    Files.writeString(west.resolve("ca.crt"), eastCa, StandardOpenOption.APPEND);

    for (String words : List.of("password", "ca", "ca --switch", "ca --finish")) {
      CliRun.of("rotate " + words + " --force", shop, west).text();
    }

    String member = members.get(0) + "/cartwheel.conf";
    assertEquals(
        settings(shop, member).get("requirepass"), settings(west, member).get("requirepass"));
    for (Path site : List.of(shop, west)) {
      CaBundle trusted = CaBundle.parse(Files.readString(site.resolve(gateway + "/ca.crt")));
      assertEquals(2, trusted.certificates().size());
      for (Path other : List.of(shop, west)) {
        assertTrue(
            trusted.issuerOf(Files.readString(other.resolve(gateway + "/node.pem"))).isPresent());
      }
    }
  }

  @Test
  void removedMember_leavesNoTrace_andTheSeedsAreCurrent() throws Exception {
    String first = members.get(0).replace('-', ':');
    CliRun.of("init --add --members 127.0.0.2", "--out", shop).text();

    CliRun.of("init --remove " + first, "--out", shop).text();

    assertFalse(Files.exists(shop.resolve(members.get(0))));
    assertFalse(FileTree.read(shop).toString().contains(first + "\""));
    assertFalse(Files.readString(shop.resolve("admin.env")).contains(first));
    for (String file : List.of(gateway + "/gateway.conf", "127.0.0.2/cartwheel.conf")) {
      List<?> seeds = new Settings(settings(shop, file)).list("cluster.seeds");
      assertEquals(3, seeds.size());
      assertTrue(seeds.contains("127.0.0.2:16380"), seeds::toString);
    }
    assertTrue(CliRun.of("init --remove " + first, "--out", shop).err().contains("lacks; allowed"));
  }

  /** Up to release 1.6.0, the manual had an operator take a machine out of cluster.conf. */
  @Test
  void memberThatWasRemovedByHand_canStillBeTakenOutOfTheSeeds() throws Exception {
    String first = members.get(0).replace('-', ':');
    edit("cluster.conf", "  { member = \"" + first + "\" }\n", "");

    CliRun.of("init --remove " + first, "--out", shop).text();

    assertFalse(Files.exists(shop.resolve(members.get(0))));
    assertEquals(
        2, new Settings(settings(shop, gateway + "/gateway.conf")).list("cluster.seeds").size());
  }

  @Test
  void movedDirectory_getsItsNewPathIntoTheVariables_unlessTheyNameAnotherFile() throws Exception {
    shop = Files.move(shop, home.resolve("moved"));
    rotate("ca").text();
    String own = shop.resolve("ca.crt").toString();
    assertTrue(Files.readString(shop.resolve("admin.env")).contains("CACERT=" + own));

    Path other = Files.copy(shop.resolve("ca.crt"), home.resolve("ca.crt"));
    edit("admin.env", own, other.toString());
    rotate("ca").text();
    assertTrue(Files.readString(shop.resolve("admin.env")).contains("CACERT=" + other));
  }

  @ParameterizedTest
  @CsvSource({
    "'', sesame, 2, what is to change",
    "'', password DIR sesame, 2, makes the new value itself",
    "'', secret --switch, 2, applies only to rotate ca",
    "'', ca --days 9, 2, applies only to rotate ca --switch",
    "'', ca --switch, 2, there is no new CA",
    "ca, ca --finish, 2, still use the old CA",
    "ca, ca --switch, 1, would lock out nodes",
    "secret, secret --finish, 1, would lock out nodes",
    "password, password --finish, 1, would lock out nodes"
  })
  void refusedStep_changesNothing(String earlier, String words, int code, String reason)
      throws Exception {
    if (!earlier.isEmpty()) {
      rotate(earlier).text();
    }
    Map<String, String> before = FileTree.read(shop);

    CliRun run =
        words.contains("DIR") ? CliRun.of("rotate password", shop, "sesame") : rotate(words);

    assertEquals(code, run.code(), run.err());
    assertTrue(run.err().contains(reason) && !run.err().contains("sesame"), run.err());
    assertEquals(before, FileTree.read(shop));
  }

  @Test
  void directoryThatIsInUse_isRefused() throws Exception {
    try (OpenDirectory open = new SetupDirectory(shop, Duration.ofDays(1)).open()) {
      assertTrue(CliRun.of("rotate secret", open.root()).err().contains("is in use"));
    }
  }

  private Path init(String name) throws Exception {
    String hosts = String.join(",", members) + " --gateways=" + gateway;
    CliRun.of("init --members=" + hosts.replace("1-", "1:"), "--out", home.resolve(name)).text();
    return home.resolve(name);
  }

  private CliRun rotate(String words) throws Exception {
    return CliRun.of("rotate " + words, shop);
  }

  private void edit(String name, String old, String next) throws IOException {
    Files.writeString(shop.resolve(name), Files.readString(shop.resolve(name)).replace(old, next));
  }

  private static Map<String, String> settings(Path directory, String file) {
    return FileSettings.read(directory.resolve(file), warning -> {});
  }
}
