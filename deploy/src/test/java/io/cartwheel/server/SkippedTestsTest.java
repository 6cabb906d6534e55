package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** CI fails on a skipped test unless {@code .ci/allowed-skips} lists it with that reason. */
class SkippedTestsTest {
  @TempDir Path directory;

  private record Verdict(int exitCode, List<String> skips) {}

  @Test
  void listedSkip_passes() throws Exception {
    assertEquals(new Verdict(0, List.of()), check(aborted("not in this library")));
  }

  @Test
  void listedTest_skippedForAnotherReason_fails() throws Exception {
    assertEquals(
        new Verdict(1, List.of("ClientMatrixTest#subscriber_hears: Redis 7.4 is missing")),
        check(aborted("Redis 7.4 is missing")));
  }

  @Test
  void disabledTest_fails() throws Exception {
    assertEquals(
        new Verdict(1, List.of("ClientMatrixTest#subscriber_hears: flaky")),
        check("<skipped message=\"flaky\"/>"));
  }

  private static String aborted(String reason) {
    return "<skipped><![CDATA[org.opentest4j.TestAbortedException: Assumption failed: "
        + reason
        + "\n]]></skipped>";
  }

  private Verdict check(String skipped) throws Exception {
    Path report = directory.resolve("report.xml");
    Files.write(
        report,
        List.of(
            "<testcase name=\"passes\" classname=\"a.ClientMatrixTest\" time=\"0.1\"/>",
            "<testcase name=\"subscriber_hears(Topic)[3]\" classname=\"a.ClientMatrixTest\">",
            skipped,
            "</testcase>"));
    String script =
        ". deploy/bin/test-skips.sh; check_skips <(list_skips \"$0\") .ci/allowed-skips";
    Process bash =
        new ProcessBuilder("bash", "-c", script, report.toString())
            .directory(new File(".."))
            .redirectErrorStream(true)
            .start();
    String output = new String(bash.getInputStream().readAllBytes(), UTF_8);
    return new Verdict(bash.waitFor(), output.lines().skip(1).toList());
  }
}
