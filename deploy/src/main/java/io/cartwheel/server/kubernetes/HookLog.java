package io.cartwheel.server.kubernetes;

import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;

/** The hook's lines, which stand between those of the node. A lasting wait is repeated. */
public final class HookLog {
  private static final Duration REPEAT = Duration.ofSeconds(30);

  private final PrintStream out;
  private final InstantSource clock;
  private String subject = "";
  private Instant written = Instant.MIN;

  public HookLog(PrintStream out, InstantSource clock) {
    this.out = out;
    this.clock = clock;
  }

  void say(String text) {
    say(text, "");
  }

  /**
   * @param detail changes too often to be worth a line by itself
   */
  void say(String text, String detail) {
    Instant now = clock.instant();
    if (!text.equals(subject) || !now.isBefore(written.plus(REPEAT))) {
      subject = text;
      written = now;
      String line = now.truncatedTo(ChronoUnit.MILLIS) + " INFO  prestop: " + text + detail;
      // One write, so that a line of the node cannot split it.
      out.print(line.replaceAll("\\p{Cntrl}", " ") + "\n");
      out.flush();
    }
  }
}
