package io.cartwheel.server.cli;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** What the options of {@code cartwheel local} come to. */
@NullMarked
class LocalCommandTest {
  @ParameterizedTest
  @CsvSource({
    "--recommended, 7010, transactional, .cartwheel/app",
    "--recommended --gateway 7020, 7020, transactional, .cartwheel/app",
    "--gateway 7020 --recommended, 7020, transactional, .cartwheel/app",
    "--recommended --consistency eventual, 7010, eventual, .cartwheel/app",
    "--consistency eventual --recommended, 7010, eventual, .cartwheel/app",
    "--recommended --dir .cartwheel/local, 7010, transactional, .cartwheel/local",
    "--dir other --recommended, 7010, transactional, other",
    "--consistency transactional, 0, transactional, .cartwheel/local"
  })
  void recommended_fillsInWhatNoOptionSays(
      String words, int gateway, String level, Path directory) {
    LocalCommand local = parse(words.split(" ", -1));

    assertEquals(gateway, local.gatewayPort());
    assertEquals(level, requireNonNull(local.wish()).level().word());
    assertEquals(directory.toAbsolutePath(), local.directory());
  }

  @Test
  void noOptions_askForNoGatewayAndNoLevel() {
    LocalCommand local = parse();

    assertEquals(0, local.gatewayPort());
    assertNull(local.wish());
    assertEquals(Path.of(".cartwheel/local").toAbsolutePath(), local.directory());
  }

  @Test
  void recommendedDirectory_isBesideTheLaunchersDefault() {
    System.setProperty("cartwheel-local-dir", "/home/ada/.local/share/cartwheel/local");
    try {
      assertEquals(
          Path.of("/home/ada/.local/share/cartwheel/app"), parse("--recommended").directory());
    } finally {
      System.clearProperty("cartwheel-local-dir");
    }
  }

  private static LocalCommand parse(String... words) {
    return CommandLine.populateCommand(new LocalCommand(LocalCommandTest.class), words);
  }
}
