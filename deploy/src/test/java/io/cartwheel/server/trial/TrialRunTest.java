package io.cartwheel.server.trial;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrialRunTest {
  @TempDir Path directory;

  @Test
  void nodesServe_andNothingOfThemIsLeft() throws IOException {
    TrialRun.serveIn(directory);
    assertArrayEquals(new String[0], directory.toFile().list());
  }
}
