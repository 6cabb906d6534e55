package io.cartwheel.conformance.packaging;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.cartwheel.conformance.kit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive, unpacked outside the checkout under a name with a space. */
@Tag("long")
@Tag("packaging")
class ArchiveTest {
  private static final String NOBODY = "65534";

  @TempDir static Path directory;

  private static Path unpacked;

  @BeforeAll
  static void unpack() throws Exception {
    unpacked = Files.createDirectory(directory.resolve("my programs"));
    Job.run(
        "tar",
        "-xf",
        Distribution.archive().toString(),
        "--strip-components=1",
        "-C",
        unpacked.toString());
  }

  @Test
  void manual_hasEveryPageThatItLinksTo() throws Exception {
    Pattern link = Pattern.compile("]\\(([^):#]+\\.md)[#)]");
    List<Path> targets = new ArrayList<>();
    try (Stream<Path> files = Files.walk(unpacked)) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        link.matcher(Files.readString(page))
            .results()
            .forEach(found -> targets.add(page.resolveSibling(found.group(1)).normalize()));
      }
    }

    assertTrue(targets.stream().anyMatch(page -> page.startsWith(unpacked.resolve("cluster"))));
    assertEquals(List.of(), targets.stream().filter(Files::notExists).toList());
  }

  @Test
  void localAndServer_runAsAUserWhoCannotWriteToIt() throws Exception {
    assumeTrue(Job.run("id", "-u").equals("0"), "needs root to become another user");
    Path home = Files.createDirectory(directory.resolve("user's home"));
    Job.run("chown", NOBODY, home.toString());
    Job.run("chmod", "755", directory.toString());
    try (Network network = new Network()) {
      try (Job local = new Job(network.enter(asNobody(home, "local")))) {
        local.awaitOutput("Ctrl-C stops all nodes.");
        SiblingsExample.run(network, "-p 7001", "-p 7002", "-p 7003");
        assertTrue(local.output().contains("again  '" + unpacked + "/bin/cartwheel' server"));
        assertTrue(Files.isDirectory(home.resolve(".local/share/cartwheel/local/node-1/data")));
      }
      try (Job server = new Job(network.enter(asNobody(home, "server")))) {
        server.awaitOutput("serving");
        String info = network.shell("redis-cli INFO server | tr -d '\\r' | grep ^cartwheel_");
        String version = Job.run(asNobody(home, "--version"));
        assertEquals(
            version.replaceAll(
                "cartwheel (\\S+) \\(commit (\\S+)\\)",
                "cartwheel_version:$1\ncartwheel_commit:$2"),
            info);
        assertFalse(
            Files.exists(Distribution.CHECKOUT.resolve(".git")) && info.contains("unknown"));
      }
    }
  }

  @Test
  void stepsThatInitPrints_giveAClusterWithTlsAndAPassword() throws Exception {
    assumeTrue(Job.run("id", "-u").equals("0"), "needs root to become another user");
    Path home = Files.createDirectory(directory.resolve("operator's home"));
    Job.run("chown", NOBODY, home.toString());
    Job.run("chmod", "755", directory.toString());
    String printed =
        Job.run(
            asNobody(home, "init", "--members", "127.0.0.1,127.0.0.2,127.0.0.3", "--out", "shop"));
    List<String> steps =
        Pattern.compile("(?m)(^ {5}.*\n)+")
            .matcher(printed)
            .results()
            .map(MatchResult::group)
            .toList();
    assertEquals(2, steps.size(), printed);
    String url = printed.replaceFirst("(?s).*(redis://\\S+).*", "$1");

    try (Network network = new Network();
        Job nodes = new Job(network.enter(shellAsNobody(home, steps.get(0) + "wait")))) {
      Await.until(
          "the cluster serves",
          Job.TIMEOUT_MILLIS,
          () -> {
            // Each try starts a JVM, which would starve the nodes that it waits for.
            Thread.sleep(3_000);
            try (Job doctor = new Job(network.enter(shellAsNobody(home, steps.get(1))))) {
              return doctor.exitCode() == 0
                  && doctor.output().contains("3 of 3 nodes answered; gateways: 1")
                  && !doctor.output().contains("out of contact");
            }
          });
      String use = "redis-cli --no-auth-warning -u " + url + " INCR visits";
      String report = Job.run(network.enter(shellAsNobody(home, steps.get(1) + use)));

      System.out.println(report);
      for (String check : List.of("settings", "racks", "security", "keyspaces")) {
        assertTrue(report.lines().anyMatch(line -> line.matches(check + " +ok")), report);
      }
      assertTrue(report.endsWith("\n1"), report);
      assertTrue(network.shell("redis-cli GET visits").startsWith("NOAUTH"));
      assertEquals("", nodes.output());
    }
  }

  @Test
  void everyLibrary_isInTheBillOfMaterials_withLicenceAndNotice() throws Exception {
    JsonObject bom =
        JsonParser.parseString(Files.readString(unpacked.resolve("bom.cdx.json")))
            .getAsJsonObject();
    Set<String> hashes = new HashSet<>();
    for (JsonElement component : bom.getAsJsonArray("components")) {
      component
          .getAsJsonObject()
          .getAsJsonArray("hashes")
          .forEach(hash -> hashes.add(hash.getAsJsonObject().get("content").getAsString()));
    }
    String notice = Files.readString(unpacked.resolve("NOTICE"));
    Set<String> libraries;
    try (Stream<Path> files = Files.list(unpacked.resolve("lib"))) {
      libraries =
          files
              .map(file -> file.getFileName().toString())
              .filter(name -> name.matches("(?!(storage|cluster|protocol-resp|deploy)-).*\\.jar"))
              .collect(toSet());
    }

    assertEquals("CycloneDX", bom.get("bomFormat").getAsString());
    assertTrue(libraries.size() > 20, libraries.toString());
    for (String jar : libraries) {
      String name = jar.replace(".jar", "");
      String hash =
          Job.run("sha256sum", unpacked.resolve("lib/" + jar).toString()).substring(0, 64);
      assertTrue(hashes.contains(hash), jar);
      assertTrue(notice.contains("\n" + name + "\n"), jar);
      String grant = "permission|redistribution|grant|public domain";
      Job.run("grep", "-rqiE", grant, unpacked.resolve("licenses/" + name).toString());
    }
  }

  @Test
  void jarWithoutALicence_failsThePackaging(@TempDir Path tree) throws Exception {
    Path jar = Files.createDirectory(tree.resolve("lib")).resolve("stray.jar");
    new ZipOutputStream(Files.newOutputStream(jar)).close();
    String hash = Job.run("sha256sum", jar.toString()).substring(0, 64);
    Path bom =
        Files.writeString(
            tree.resolve("bom.xml"), "<bom><component><hash>" + hash + "</hash></component></bom>");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();

    try (Job job =
        new Job(
            List.of(java, "../deploy/packaging/Licences.java", bom.toString(), tree.toString()))) {
      assertEquals(1, job.exitCode());
      assertTrue(job.output().contains("no licence text was found for stray"), job.output());
    }
  }

  private static List<String> asNobody(Path home, String... arguments) {
    List<String> command = becomeNobody(home);
    command.add(unpacked.resolve("bin/cartwheel").toString());
    command.addAll(List.of(arguments));
    return command;
  }

  private static List<String> shellAsNobody(Path home, String script) {
    List<String> command = becomeNobody(home);
    command.addAll(List.of("sh", "-ec", script));
    return command;
  }

  private static List<String> becomeNobody(Path home) {
    List<String> command = new ArrayList<>(List.of("setpriv", "--clear-groups"));
    command.addAll(
        List.of("--reuid", NOBODY, "--regid", NOBODY, "env", "-i", "-C", home.toString()));
    command.addAll(
        List.of(
            "PATH=/usr/bin:/bin", "HOME=" + home, "JAVA_HOME=" + System.getProperty("java.home")));
    return command;
  }
}
