package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.FakeSystem.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What deploy/bin/test asks of Maven, and what it makes of the reports. */
class TestScriptTest {
  private static final String MAVEN =
      """
      echo "$*" >>calls
      reports=cluster/target/lane-0-reports
      mkdir -p $reports
      [ -n "$NO_TEST" ] || cat >$reports/TEST-$$.xml <<END
      <testsuite name="a.DrainTest" time="1" tests="3" errors="0" skipped="0" failures="${FAILURES:-0}">
      <testcase name="pipes" classname="a.DrainTest">
      ${SKIP:+<skipped message=$SKIP/>}
      $([ -z "$FAILURES" ] || echo '<failure message="no reply" type="AssertionError"/>')
      END
      """;
  private static final String WITH_SKIP = "SKIP='\"no redis-cli\"' ";

  private FakeSystem system;

  @BeforeEach
  void makeCheckout(@TempDir Path root) throws IOException {
    system = FakeSystem.in(root);
    system.installJdk();
    system.program("bin/mvn", MAVEN);
    system.write("cluster/src/test/java/a/DrainTest.java", "");
    system.write("conformance-tests/src/test/java/b/KillTest.java", "");
  }

  @Test
  void ci_runsTheChecks_andEveryTestThatIsNotLongExactlyOnce() throws Exception {
    installToolsOfCi();

    expect(0, ".ci/run", "0 failed");

    assertTrue(calls().get(0).contains("-Pchecks"));
    for (String modules : List.of("-pl !conformance-tests", "-Dtest=io/cartwheel/conformance")) {
      for (String tags : List.of("", "slow", "faults", "slow faults", "long slow safety")) {
        long runs =
            calls().stream().filter(call -> call.contains(modules) && selects(call, tags)).count();
        assertEquals(1, runs, modules + " with the tags " + tags);
      }
    }
  }

  @Test
  void ci_failsOnASkip_andOnALintersFinding() throws Exception {
    installToolsOfCi();
    expect(1, WITH_SKIP + ".ci/run", "NOT PASSED: skips");
    expect(1, WITH_SKIP + "deploy/bin/test --only quick --no-skips", "NOT PASSED: skips");

    system.program("bin/shellcheck", "exit 1");
    expect(1, ".ci/run", "a linter has failed");
  }

  @Test
  void quickTier_runsWithoutOptionalTools_andNamesTheSkips() throws Exception {
    expect(
        0, WITH_SKIP + "deploy/bin/test", "redis-cli (optional)", "DrainTest#pipes: no redis-cli");

    assertTrue(
        calls().stream().noneMatch(call -> call.contains("-Pchecks") || selects(call, "slow")));
  }

  @ParameterizedTest
  @CsvSource({
    "DrainTest, a/DrainTest.java, cluster -am test",
    "a.DrainTest#drained*, a/DrainTest.java#drained*, cluster -am test",
    "cluster/src/test/java/a/DrainTest.java, a/DrainTest.java, cluster -am test",
    "cluster/, a/DrainTest.java, cluster -am test",
    "Kill*, b/KillTest.java, conformance-tests -am package"
  })
  void name_buildsOnlyWhatItsTestsNeed(String name, String tests, String build) throws Exception {
    expect(0, "deploy/bin/test '" + name + "' -Dk=v", "3 passed");

    assertEquals(1, calls().size());
    String call = calls().get(0);
    assertTrue(
        call.contains(" -Dtest=" + tests + " ") && call.endsWith("-Dk=v -pl " + build), call);
  }

  @Test
  void name_usesTheNodeThatAStageHasInstalled() throws Exception {
    system.program("bin/node", "echo v18");
    system.program(".cartwheel/tools/node/node_modules/.bin/node", "echo v26");
    system.program("bin/mvn", "node --version\n" + MAVEN);

    expect(0, "deploy/bin/test KillTest", "v26");
  }

  @ParameterizedTest
  @CsvSource({
    "1, FAILURES=1 deploy/bin/test, FAILED: a.DrainTest",
    "1, FAILURES=1 deploy/bin/test DrainTest, FAILED: a.DrainTest",
    "1, FAILURES=1 deploy/bin/test, DrainTest#pipes: no reply",
    "1, NO_TEST=1 deploy/bin/test DrainTest#typo, no test has run",
    "2, deploy/bin/test rainTest, no test class or module",
    "2, deploy/bin/test DrainTest KillTest, give one name",
    "2, deploy/bin/test DrainTest --ci, cannot be combined",
    "2, deploy/bin/test -Dk=v, needs the name of a test"
  })
  void failuresAndMistakes_areReported(int code, String command, String message) throws Exception {
    expect(code, command, message);
  }

  private void installToolsOfCi() throws IOException {
    for (String tool :
        List.of("redis-cli", "redis-server", "npm", "git", "openssl", "kill", "shellcheck")) {
      system.program("bin/" + tool, "");
    }
    system.program("bin/node", "echo 26");
    system.write("deploy/src/test/browser/package-lock.json", "");
    system.write("conformance-tests/src/test/node/package-lock.json", "");
    system.write("conformance-tests/src/test/apps/node/package-lock.json", "");
  }

  /** Evaluates the call's tag expression, which is a conjunction. */
  private static boolean selects(String call, String tags) {
    Set<String> present = Set.of(tags.split(" ", -1));
    return Stream.of(call.replaceAll(".*-Dgroups=(.*?) -D.*", "$1").split(" & ", -1))
        .allMatch(term -> term.startsWith("!") != present.contains(term.replace("!", "")));
  }

  private List<String> calls() throws IOException {
    return Files.readAllLines(system.root().resolve("calls"));
  }

  private void expect(int code, String command, String... messages) throws Exception {
    Result result = system.run(command);
    assertEquals(code, result.code(), result.output());
    assertTrue(Stream.of(messages).allMatch(result.output()::contains), result.output());
  }
}
