package io.cartwheel.conformance.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.LocalCluster;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * One bash in the checkout, in which variables and jobs live on. redis-cli prints as on a terminal
 * unless the command has a pipe.
 */
@NullMarked
final class Terminal implements AutoCloseable {
  private static final String END = "--exit-code=";
  private static final Pattern ENDED = Pattern.compile("(?s)(.*)" + END + "(\\d+)\n");

  /** Examples wait for states in loops, which a defect would make endless. */
  private static final int COMMAND_MILLIS = 120_000;

  private final Process bash;
  private final Writer keyboard;
  private final Path screen;
  private int charsSeen;

  record Result(List<String> lines, int exitCode) {}

  /** Starts the shell, which writes all its output to the file {@code screen}. */
  Terminal(Path screen) throws IOException {
    this.screen = screen;
    bash =
        new ProcessBuilder("bash")
            .directory(LocalCluster.CHECKOUT.toFile())
            .redirectErrorStream(true)
            .redirectOutput(screen.toFile())
            .start();
    keyboard = bash.outputWriter(UTF_8);
  }

  Result type(String command) throws IOException {
    String mode = command.contains(" | ") ? "unset FAKETTY" : "export FAKETTY=1";
    keyboard.write(mode + "\n" + command + "\necho " + END + "$?\n");
    keyboard.flush();
    Matcher ended = ENDED.matcher("");
    Await.quietly(
        "the end of: " + command, COMMAND_MILLIS, () -> ended.reset(unseen()).lookingAt());
    charsSeen += ended.end();
    return new Result(ended.group(1).lines().toList(), Integer.parseInt(ended.group(2)));
  }

  private String unseen() throws IOException {
    return new String(Files.readAllBytes(screen), UTF_8).substring(charsSeen);
  }

  /** Kills the shell with its jobs. */
  @Override
  public void close() {
    killWithDescendants(bash);
  }

  /** Uses SIGKILL, which also ends a process that a failed example has left frozen. */
  static void killWithDescendants(Process parent) {
    List<ProcessHandle> descendants = parent.descendants().toList();
    descendants.forEach(ProcessHandle::destroyForcibly);
    descendants.forEach(process -> process.onExit().completeOnTimeout(process, 10, SECONDS).join());
    parent.destroyForcibly();
  }
}
