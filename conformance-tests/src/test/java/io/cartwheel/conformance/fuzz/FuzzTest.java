package io.cartwheel.conformance.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A short run of each Jazzer target from a fixed seed. */
@Timeout(900)
@Tag("long")
@Tag("security")
class FuzzTest {
  @ParameterizedTest
  @ValueSource(strings = {"resp", "peer", "handshake", "http", "json"})
  void seededRun_findsNothing(String target, @TempDir Path directory) throws Exception {
    ProcessBuilder fuzz =
        new ProcessBuilder(
            "../deploy/bin/fuzz",
            "--runs",
            "3000",
            "--seed",
            "1",
            "--dir",
            directory.toString(),
            target);
    fuzz.environment().put("TEST_CLASS_PATH", System.getProperty("java.class.path"));
    Process process = fuzz.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);

    assertEquals(0, process.waitFor(), output);
    assertTrue(output.contains(target + ": nothing found in "), output);
  }
}
