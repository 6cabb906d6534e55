package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.cartwheel.server.cli.Cli;
import io.cartwheel.server.settings.SettingTable;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The result of a command of {@code cartwheel} that starts no node, run in this process.
 *
 * @param log what the nodes in this process, which share its standard output, have logged meanwhile
 */
record CliRun(int code, String out, String err, String log) {
  private static final Pattern LOG_LINE =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\S+ (INFO|WARN|ERROR) .*\\R");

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
      Matcher logged = LOG_LINE.matcher(out.toString(UTF_8));
      String log = logged.results().map(MatchResult::group).collect(joining());
      return new CliRun(code, logged.replaceAll(""), err.toString(UTF_8), log);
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
