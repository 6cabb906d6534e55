package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.FakeSystem.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the scripts find or install a JDK and other tools, on stand-ins for several systems. */
class ToolchainScriptTest {
  /** Builtins, variables, expansions and operators that bash has gained since version 3.2. */
  private static final Pattern NEWER_BASH =
      Pattern.compile(
          String.join(
              "|",
              "\\b(mapfile|readarray|coproc|globstar|lastpipe|BASHPID|EPOCH(SECONDS|REALTIME))\\b",
              "\\b(declare|local) -\\w*[Aglnu]|\\bwait -n|\\[ -v ",
              "\\$\\{\\w+(\\^|,|@[A-Z]|\\[-)",
              "&>>|\\|&|;&"));

  private FakeSystem system;

  @BeforeEach
  void makeSystem(@TempDir Path root) throws IOException {
    system = FakeSystem.in(root);
  }

  @Test
  void javaHome_isTheJdkBehindAWrapper() throws Exception {
    system.installJdk();

    assertEquals(
        new Result(0, system.root() + "/jdk\n"),
        system.run(". deploy/bin/toolchain.sh; need_jdk; echo \"$JAVA_HOME\""));
  }

  @Test
  void root_withAnOlderJdk_getsJdk25() throws Exception {
    system.installJdk();
    system.program("bin/java", "echo 'version \"21\"'");
    system.program("bin/id", "echo 0");
    // As in a new container, apt knows of no package before an update.
    system.program("bin/apt-cache", "[ -f lists ]");
    system.program(
        "bin/apt-get",
        """
        case $1 in
          update) touch lists ;;
          indextargets) echo main ;;
          install) cp jdk/bin/java bin ;;
        esac
        """);

    assertEquals(
        new Result(0, "cartwheel: installing openjdk-25-jdk-headless\n"),
        system.run(". deploy/bin/toolchain.sh; need_jdk"));
  }

  @Test
  void root_whoseAptLacksJdk25_isToldToInstallOne() throws Exception {
    system.program("bin/id", "echo 0");
    system.program("bin/apt-get", "echo main");
    system.program("bin/apt-cache", "exit 100");

    Result result = system.run(". deploy/bin/toolchain.sh; need_jdk");

    assertEquals(3, result.code(), result.output());
    assertTrue(result.output().contains("apt has no openjdk-25-jdk-headless"), result.output());
  }

  @ParameterizedTest
  @CsvSource({"3.9.16, .cartwheel/tools", "3.x, .cartwheel/tools", "3.10.3, bin", "4.0.0, bin"})
  void maven_isTheSystemsOnlyIfRecent(String version, String directory) throws Exception {
    system.installJdk();
    system.program("bin/mvn", "");
    system.write("lib/maven-core-" + version + ".jar", "");

    Result result = system.run(". deploy/bin/toolchain.sh; need_maven; echo \"$mvn\"");

    assertTrue(result.output().contains(system.root() + "/" + directory + "/"), result.output());
  }

  @Test
  void ordinaryUser_getsOneListForAllStages() throws Exception {
    system.program("bin/apt-get", "");

    Result result = system.run("deploy/bin/test --ci --only console");

    assertEquals(3, result.code(), result.output());
    List<String> commands = result.output().lines().filter(line -> line.contains("sudo")).toList();
    assertEquals(1, commands.size(), result.output());
    assertTrue(
        commands.get(0).matches(".* openjdk-25.* shellcheck npm redis-tools .* chromium .*"),
        result.output());
  }

  @Test
  void scripts_useNothingThatTheBashOfMacOsLacks() throws IOException {
    List<String> found = new ArrayList<>();
    try (Stream<Path> files = Files.list(Path.of("bin"))) {
      for (Path file : files.toList()) {
        Files.readAllLines(file).stream()
            .filter(NEWER_BASH.asPredicate())
            .forEach(line -> found.add(file + ": " + line));
      }
    }
    assertEquals(List.of(), found);
  }
}
