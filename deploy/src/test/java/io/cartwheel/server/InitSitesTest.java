package io.cartwheel.server;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.setup.PlannedNode;
import io.cartwheel.server.setup.RecoveredPlan;
import io.cartwheel.server.setup.SetupDirectory;
import io.cartwheel.server.tls.CaBundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files that {@code cartwheel init} writes for linked sites. No node runs. */
class InitSitesTest {
  @TempDir Path root;

  @BeforeEach
  void writeTwoClusters() throws Exception {
    init("east", "--members 192.0.2.1,192.0.2.2,192.0.2.3");
    init("west", "--members a.invalid,b.invalid,c.invalid");
  }

  private String init(String directory, String options) throws Exception {
    return CliRun.of("init " + options, "--out", root.resolve(directory)).text();
  }

  private CliRun link(String sites) throws Exception {
    return CliRun.of(
        "init",
        (Object[])
            ("--link " + sites.replace(" ", " --link "))
                .replace("=", "=" + root + "/")
                .split(" ", -1));
  }

  private Settings member(String folder) {
    return new Settings(
        FileSettings.read(
            root.resolve(folder).resolve("cartwheel.conf"), warning -> fail(warning)));
  }

  private int authoritiesIn(String folder) throws Exception {
    return CaBundle.parse(Files.readString(root.resolve(folder).resolve("ca.crt")))
        .certificates()
        .size();
  }

  @Test
  void linkedDirectories_shareASecretAndTheirCas_alsoWithLaterMembersAndSites() throws Exception {
    String steps = link("east=east west=west").text();
    String secret = member("east/192.0.2.1").text("site.secret");
    String added = init("west", "--add --members d.invalid:7000");
    init("north", "--members 192.0.2.11,192.0.2.12,192.0.2.13");
    link("north=north east=east west=west").text();

    assertTrue(steps.contains("seeds of site east are 192.0.2.1:17380,192.0.2.2:17380"), steps);
    assertFalse(steps.contains(secret));
    assertTrue(added.contains("members   18000  members of other sites"), added);
    assertEquals("d.invalid:18000", member("west/d.invalid").text("site.announce"));
    for (String folder : List.of("east/192.0.2.3", "west/d.invalid", "north/192.0.2.11")) {
      assertEquals(secret, member(folder).text("site.secret"));
      assertEquals(folder.replaceFirst("/.*", ""), member(folder).text("site.name"));
      assertTrue(member(folder).yes("site.tls"));
      assertEquals(3, authoritiesIn(folder));
    }
  }

  @Test
  void settingsWrittenByHand_reachAddedMembers_andLostFolders() throws Exception {
    Path folder = root.resolve("east/192.0.2.2");
    Files.writeString(
        folder.resolve("cartwheel.conf"),
        "cartwheel.site { name = east, bind = 192.0.2.2, port = 17000, secret = 0123456789abcdef }\n",
        APPEND);
    Files.writeString(
        folder.resolve("ca.crt"), Files.readString(root.resolve("west/ca.crt")), APPEND);
    Files.delete(root.resolve("east/192.0.2.1/cartwheel.conf"));

    init("east", "--add --members 192.0.2.4");

    for (String host : List.of("192.0.2.1", "192.0.2.4")) {
      Settings member = member("east/" + host);
      assertEquals(List.of(host), member.hosts("site"));
      assertEquals(17_000, member.number("site.port"));
      assertEquals("0123456789abcdef", member.text("site.secret"));
      assertEquals(2, authoritiesIn("east/" + host));
    }
  }

  @Test
  void aRecoveredDirectory_isTheSameSite() throws Exception {
    link("east=east west=west").text();
    RecoveredPlan installed = RecoveredPlan.read(root.resolve("east/192.0.2.1"));
    PlannedNode other = PlannedNode.parse(PlannedNode.Role.MEMBER, "192.0.2.2", "");

    new SetupDirectory(root.resolve("again"), Duration.ofDays(1))
        .recover(installed.toPlan(List.of(other), List.of()), installed);

    assertEquals(
        member("east/192.0.2.2").text("site.secret"),
        member("again/192.0.2.2").text("site.secret"));
    assertEquals(List.of("192.0.2.2"), member("again/192.0.2.2").hosts("site"));
    assertEquals(2, authoritiesIn("again/192.0.2.2"));
  }

  @ParameterizedTest
  @CsvSource({
    "east=east, 2 to 8 sites",
    "east=east west, NAME=DIR",
    "east=east east=west, a site twice",
    "East=east west=west, lower-case",
    "east=east west=east, named twice",
    "south=east west=west, keeps its name"
  })
  void wrongLinks_areRefused_andChangeNothing(String sites, String reason) throws Exception {
    link("east=east west=west").text();
    String before = Files.readString(root.resolve("east/192.0.2.1/cartwheel.conf"));

    CliRun run = link(sites);

    assertTrue(run.code() != 0 && run.err().contains(reason), run.err());
    assertEquals(before, Files.readString(root.resolve("east/192.0.2.1/cartwheel.conf")));
  }
}
