package io.cartwheel.resp.server.control;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.protocol.QuotedWords;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;

/**
 * The clients that watch what this node is asked (MONITOR), and the lines that they get. Safe for
 * use by all threads.
 */
public final class Monitors {
  /** Of a longer word the rest is only counted: watching must not take more than serving does. */
  private static final int MAX_WORD_BYTES = 64 * 1024;

  private final Clock clock;
  private final Set<Consumer<String>> watching = new CopyOnWriteArraySet<>();

  public Monitors(Clock clock) {
    this.clock = clock;
  }

  /**
   * @param one gets a line for each command, on any thread
   */
  public void add(Consumer<String> one) {
    watching.add(one);
  }

  public void remove(Consumer<String> one) {
    watching.remove(one);
  }

  /**
   * A command begins. Those of administrators are not shown, as in Redis.
   *
   * @param address of the client
   */
  public void onCommand(CommandSpec command, Call call, String address) {
    if (isWatched() && command.isShownToMonitors()) {
      show(lineOf(command.name(), call.argv(), call.database(), address));
    }
  }

  public boolean isWatched() {
    return !watching.isEmpty();
  }

  String lineOf(String command, byte[][] argv, int database, String source) {
    return line(RedactedArgs.of(command, argv), database, source);
  }

  void show(String line) {
    watching.forEach(one -> one.accept(line));
  }

  private String line(byte[][] words, int database, String address) {
    long millis = clock.wallMillis();
    StringBuilder line = new StringBuilder();
    line.append(millis / 1000).append(String.format(Locale.ROOT, ".%03d000", millis % 1000));
    line.append(" [").append(database).append(' ').append(address).append(']');
    for (byte[] word : words) {
      line.append(' ');
      QuotedWords.append(word, MAX_WORD_BYTES, line);
    }
    return line.toString();
  }
}
