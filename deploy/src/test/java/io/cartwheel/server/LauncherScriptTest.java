package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A copy of deploy/bin/cartwheel, with a java that prints its arguments and a Maven that fails. */
@EnabledOnOs(OS.LINUX)
class LauncherScriptTest {
  private static final String MAIN = Main.class.getName();

  @TempDir Path home;

  private Path launcher;
  private Path stamp;

  private record Ended(int code, List<String> lines) {}

  @BeforeEach
  void makeCheckout() throws IOException {
    Path bin = Files.createDirectories(home.resolve("deploy/bin"));
    for (String name : List.of("cartwheel", "toolchain.sh", "jvm.sh")) {
      Files.copy(Path.of("bin", name), bin.resolve(name), StandardCopyOption.COPY_ATTRIBUTES);
    }
    launcher = bin.resolve("cartwheel");
    Files.createDirectories(home.resolve("deploy/src/main"));
    stamp = Files.createDirectories(home.resolve("deploy/target/lib")).resolve(".built");
    Files.createFile(stamp);
    program(
        "java",
        """
        printf '%s\\n' 'version "25"' "java.home = ${0%/bin/java}" "$@" "LC_ALL=$LC_ALL"
        """);
    program("javac", "");
    program("mvn", "exit 1");
  }

  @Test
  void chainOfRelativeLinks_leadsToTheCheckout() throws Exception {
    Files.createSymbolicLink(home.resolve("first"), home.relativize(launcher));
    launcher = Files.createSymbolicLink(home.resolve("jdk/bin/second"), Path.of("../../first"));
    Ended ended = launch("server", Map.of());
    Path expected = home.toRealPath().resolve(".cartwheel/local");
    assertTrue(ended.lines.contains("-Dcartwheel-local-dir=" + expected), ended.toString());
  }

  @ParameterizedTest
  @CsvSource({
    "server, CARTWHEEL_JAVA_OPTS, -Xmx1g -XX:+UseG1GC, -XX:+UseG1GC",
    "ring, CARTWHEEL_JAVA_OPTS, -XX:+UseZGC, -XX:+UseZGC",
    "server, CARTWHEEL_JAVA_OPTS, -XX:+UseMaximumCompactionOnSystemGC, -XX:+UseParallelGC",
    "server, CARTWHEEL_JAVA_OPTS, @options, ''",
    "server, JAVA_TOOL_OPTIONS, -XX:+UseG1GC, ''",
    "server, JAVA_TOOL_OPTIONS, \"-XX:+UseG1GC\", ''",
    "local, JDK_JAVA_OPTIONS, -XX:+UseG1GC, ''"
  })
  void collectorOfTheUser_replacesTheDefault(
      String command, String variable, String options, String expected) throws Exception {
    Files.writeString(home.resolve("options"), "-Xmx1g\n-XX:+UseG1GC\n");
    assertEquals(expected, collectorsOf(launch(command, Map.of(variable, options))));
  }

  @ParameterizedTest
  @CsvSource({
    "-Xmx1g, -XX:+UseParallelGC",
    "-Xmx2g, -XX:+UseG1GC",
    "-Xmx8g, -XX:+UseG1GC",
    "-Xmx8g -Xmx512m, -XX:+UseParallelGC",
    "-XX:MaxRAM=8g -XX:MaxRAMPercentage=50, -XX:+UseG1GC",
    "@options, -XX:+UseG1GC",
    "-Xmx2g -XX:-UseG1GC, -XX:+UseParallelGC -XX:-UseG1GC",
    "-Xmx4g, -XX:+UseG1GC",
    "-Xmx4g -XX:+UseZGC, -XX:+UseZGC"
  })
  void collectorOfAServer_dependsOnTheHeap(String options, String expected) throws Exception {
    Files.writeString(home.resolve("options"), "-Xmx3g # not -Xmx1g\n");
    javaThatKnowsItsHeap();
    assertEquals(expected, collectorsOf(launch("server", Map.of("CARTWHEEL_JAVA_OPTS", options))));
  }

  @ParameterizedTest
  @CsvSource({
    "local, -Dnone, true",
    "server, -Xmx1g, true",
    "server, -Xmx1g -Xmn100m, false",
    "server, -Xmx1g -XX:+UseG1GC, false",
    "server, -Xmx2g, false"
  })
  void oldGeneration_isEnlargedForFullCaches_unlessTheUserOrG1SizesIt(
      String command, String options, boolean isEnlarged) throws Exception {
    javaThatKnowsItsHeap();

    Ended ended = launch(command, Map.of("CARTWHEEL_JAVA_OPTS", options));

    assertEquals(isEnlarged, ended.lines.contains("-XX:NewRatio=3"), ended.toString());
  }

  /** The JVM reads this variable before its command line, where the launcher's option would win. */
  @Test
  void pauseGoalOfTheUser_isNotOverridden() throws Exception {
    javaThatKnowsItsHeap();
    Ended ended = launch("server", Map.of("JAVA_TOOL_OPTIONS", "-Xmx2g -XX:MaxGCPauseMillis=20"));
    assertEquals("-XX:+UseG1GC", collectorsOf(ended));
    assertTrue(
        ended.lines.stream().noneMatch(flag -> flag.startsWith("-XX:MaxGCPauseMillis")),
        ended.toString());
  }

  private void javaThatKnowsItsHeap() throws Exception {
    program(
        "java",
        "case \"$*\" in *PrintFlagsFinal*) exec '%s/bin/java' \"$@\";; esac\n"
                .formatted(System.getProperty("java.home"))
            + "echo 'version \"25\"'; printf '%s\\n' \"$@\"");
  }

  private static String collectorsOf(Ended ended) {
    assertTrue(ended.lines.contains(MAIN), ended.toString());
    return String.join(
        " ", ended.lines.stream().filter(flag -> flag.matches("-XX:.Use\\w{1,10}GC")).toList());
  }

  @Test
  void initialHeapOfTheUser_liftsTheSmallMaximum() throws Exception {
    assertTrue(launch("ring", Map.of()).lines.contains("-Xmx128m"));
    assertFalse(launch("ring", Map.of("CARTWHEEL_JAVA_OPTS", "-Xms1g")).lines.contains("-Xmx128m"));
  }

  @Test
  void help_doesNotStartTheFirstBuild() throws Exception {
    Files.delete(stamp);
    Ended ended = launch("--help", Map.of());
    assertEquals(0, ended.code, ended.toString());
    assertTrue(ended.lines.get(0).startsWith("usage:"), ended.toString());
  }

  @Test
  void withoutALocale_theJvmGetsUtf8() throws Exception {
    assertTrue(launch("server", Map.of()).lines.contains("LC_ALL=C.UTF-8"));
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, C.UTF-8 C.UTF-8 C.UTF-8", "ISO-8859-9, tr_TR C C"})
  void ofTheUsersLocale_onlyTheEncodingIsKept(String encoding, String expected) throws Exception {
    program("locale", "[ \"$LC_ALL\" = C.UTF-8 ] && echo UTF-8 || echo " + encoding);
    program(
        "java",
        """
        echo 'version "25"'
        echo ${LC_ALL:-$LC_CTYPE} ${LC_ALL:-${LC_NUMERIC:-$LANG}} ${LANGUAGE:-${LC_ALL:-$LANG}}
        """);

    Ended ended = launch("ring", Map.of("LANG", "tr_TR", "LC_NUMERIC", "de_DE", "LANGUAGE", "ja"));

    assertTrue(ended.lines.contains(expected), ended.toString());
  }

  @Test
  void changedSourcesThatCannotBeBuilt_doNotRunTheOldBuild() throws Exception {
    Files.setLastModifiedTime(stamp, FileTime.fromMillis(0));
    Ended failedBuild = launch("server", Map.of());
    assertEquals(1, failedBuild.code, failedBuild.toString());

    // Stands for a read-only checkout, also if the test runs as root.
    Path log = home.resolve(".cartwheel/build.log");
    Files.delete(log);
    Files.createDirectory(log);
    Ended noLog = launch("server", Map.of());
    assertEquals(3, noLog.code, noLog.toString());
    assertFalse(failedBuild.lines.contains(MAIN) || noLog.lines.contains(MAIN));
  }

  @ParameterizedTest
  @CsvSource({"server", "gateway", "local"})
  void classArchive_isUsedWhileCurrent_butNeverMadeBeforeAStart(String command) throws Exception {
    program(
        "java",
        """
        for option; do
          case $option in -XX:ArchiveClassesAtExit=*) echo classes >"${option#*=}"; echo >>trials;; esac
        done
        printf '%s\\n' 'version "25"' "$@"
        """);
    assertFalse(usesArchive(command));
    assertFalse(Files.exists(home.resolve("trials")));

    assertEquals(new Ended(0, List.of()), launch("class-archive", Map.of()));
    assertTrue(usesArchive(command));

    Files.setLastModifiedTime(stamp, FileTime.fromMillis(System.currentTimeMillis() + 60_000));
    assertFalse(usesArchive(command));
    assertEquals(1, Files.readAllLines(home.resolve("trials")).size());
  }

  @ParameterizedTest
  @CsvSource({"doctor, CARTWHEEL_NODE_NAME", "restore, CARTWHEEL_CLUSTER_SEEDS"})
  void toolBesideANode_takesItsPropertiesButNeitherHeapNorAgents(String tool, String variable)
      throws Exception {
    program("java", "printf '%s\\n' 'version \"25\"' \"$@\" $JAVA_TOOL_OPTIONS");
    List<String> ofNode =
        List.of("-Xms3g", "-Dcom.sun.management.jmxremote.port=9010", "-javaagent:metrics.jar");
    Map<String, String> pod =
        Map.of(
            variable,
            "db-0",
            "CARTWHEEL_JAVA_OPTS",
            ofNode.get(0) + " -Dhttps.proxyHost=proxy " + ofNode.get(1),
            "JAVA_TOOL_OPTIONS",
            ofNode.get(2),
            "CARTWHEEL_CLI_JAVA_OPTS",
            "-Xmx200m");

    List<String> ofTool = launch(tool, pod).lines;
    List<String> ofGateway = launch("gateway", pod).lines;

    assertTrue(ofTool.containsAll(List.of("-Dhttps.proxyHost=proxy", "-Xmx200m")), "" + ofTool);
    assertEquals(List.of(), ofTool.stream().filter(ofNode::contains).toList());
    assertTrue(ofGateway.containsAll(ofNode), "" + ofGateway);
    assertFalse(ofGateway.contains("-Xmx200m"));
  }

  private boolean usesArchive(String command) throws Exception {
    Ended ended = launch(command, Map.of());
    assertTrue(ended.lines.contains(MAIN), ended.toString());
    return ended.lines.stream().anyMatch(flag -> flag.startsWith("-XX:SharedArchiveFile="));
  }

  private void program(String name, String body) throws IOException {
    Path file = Files.createDirectories(home.resolve("jdk/bin")).resolve(name);
    Files.writeString(file, "#!/bin/sh\n" + body + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private Ended launch(String command, Map<String, String> variables) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(launcher.toString(), command)
            .directory(home.toFile())
            .redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().put("PATH", home.resolve("jdk/bin") + ":" + System.getenv("PATH"));
    builder.environment().putAll(variables);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Ended(process.waitFor(), output.lines().toList());
  }
}
