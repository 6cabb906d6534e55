package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.cartwheel.server.cli.Cli;
import io.cartwheel.server.settings.SettingTable;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.stream.Stream;

/** The result of a command of {@code cartwheel} that starts no node, run in this process. */
record CliRun(int code, String out, String err) {
  /**
   * @param words separated by spaces
   * @param more further words, which may hold spaces
   */
  static CliRun of(String words, Object... more) throws Exception {
    String[] all =
        Stream.concat(Stream.of(words.split(" ")), Stream.of(more).map(Object::toString))
            .toArray(String[]::new);
    Cli.NodeActions none =
        new Cli.NodeActions(
            (file, overrides) -> fail(),
            (file, overrides, isStopped) -> fail(),
            (file, overrides, mode, isDryRun) -> fail());
    PrintStream stdout = System.out;
    PrintStream stderr = System.err;
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    System.setOut(new PrintStream(out, true, UTF_8));
    System.setErr(new PrintStream(err, true, UTF_8));
    try {
      int code =
          new Cli(Main.class, none, settings -> fail(), SettingTable::clusterWideNames).run(all);
      return new CliRun(code, out.toString(UTF_8), err.toString(UTF_8));
    } finally {
      System.setOut(stdout);
      System.setErr(stderr);
    }
  }

  /** All that the command has printed; it must have succeeded. */
  String text() {
    assertEquals(0, code, out + err);
    return out + err;
  }
}
