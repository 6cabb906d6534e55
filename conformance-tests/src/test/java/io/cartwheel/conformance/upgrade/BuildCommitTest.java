package io.cartwheel.conformance.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code deploy/bin/build-commit} in a small repository, whose launcher only notes its calls. */
@Tag("slow")
class BuildCommitTest {
  private static final String REPOSITORY =
      """
      mkdir -p deploy/bin && cp "$BIN"/{build-commit,toolchain.sh,jvm.sh} deploy/bin
      echo 'echo call >>calls; [ ! -e broken ]' >deploy/bin/cartwheel
      chmod +x deploy/bin/cartwheel
      git init -q && git add . && git config user.name test && git config user.email test@example.com
      git commit -qm first && git commit -qm second --allow-empty
      """;

  @TempDir private Path directory;

  @BeforeEach
  void createRepository() throws Exception {
    run(0, REPOSITORY);
  }

  @Test
  void failedBuild_isRepeated_andACompleteOneIsReused() throws Exception {
    assertTrue(
        run(1, "touch broken; deploy/bin/build-commit HEAD~").contains("could not be built"));
    run(0, "rm broken; deploy/bin/build-commit HEAD~");

    Path build = Path.of(run(0, "deploy/bin/build-commit HEAD~"));

    assertEquals(run(0, "git rev-parse HEAD~"), build.getFileName().toString());
    assertEquals(2, Files.readAllLines(directory.resolve("calls")).size());
  }

  @Test
  void missingCommit_isExplained() throws Exception {
    assertEquals("cartwheel: unknown commit 'nope'", run(2, "deploy/bin/build-commit nope"));
    run(0, "git clone -q --no-local --depth 1 . shallow");
    assertTrue(run(3, "shallow/deploy/bin/build-commit HEAD~").endsWith("git fetch --unshallow"));
    assertTrue(run(3, "mv .git moved; deploy/bin/build-commit HEAD").contains("not a git clone"));
  }

  private String run(int exitCode, String script) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-ec", script).directory(directory.toFile());
    // Inside a git hook, these would point at the real repository.
    builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
    builder.environment().put("BIN", Path.of("../deploy/bin").toAbsolutePath().toString());
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    assertEquals(exitCode, process.waitFor(), output);
    return output;
  }
}
