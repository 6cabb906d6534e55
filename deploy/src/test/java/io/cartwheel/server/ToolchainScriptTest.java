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
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(strings = {"openjdk-17", "openjdk-21", "openjdk-25", "default"})
  void root_getsAJdkThatAptHas(String jdk) throws Exception {
    system.installJdk();
    system.program("bin/java", "exit 127");
    system.program("bin/id", "echo 0");
    system.program(
        "bin/apt-get",
        """
        case "$*" in
          install*%1$s-jdk*) cp jdk/bin/java bin ;;
          update* | *%1$s-jdk*) ;;
          *) exit 100 ;;
        esac
        """
            .formatted(jdk));

    assertEquals(
        new Result(0, "cartwheel: installing " + jdk + "-jdk-headless maven\n"),
        system.run(". deploy/bin/toolchain.sh; need_jdk"));
  }

  @Test
  void ordinaryUser_getsOneListForAllStages() throws Exception {
    system.program("bin/apt-get", "[ \"$1\" = --simulate ]");

    Result result = system.run("deploy/bin/test --ci --only console");

    assertEquals(3, result.code(), result.output());
    List<String> commands = result.output().lines().filter(line -> line.contains("sudo")).toList();
    assertEquals(1, commands.size(), result.output());
    assertTrue(
        commands.get(0).matches(".* openjdk-21.* shellcheck npm redis-tools .* chromium .*"),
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
