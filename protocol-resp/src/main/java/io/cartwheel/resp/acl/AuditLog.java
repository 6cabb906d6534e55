package io.cartwheel.resp.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.protocol.QuotedWords;
import java.util.function.Consumer;

/**
 * The record of administrative commands and failed logins. Each line has a sequence number, and
 * whatever a client has chosen stands in quotes as printable ASCII, so it can neither end the line
 * nor pose as another field. Safe for use by all threads.
 */
public final class AuditLog {
  /** Any stranger can cause refusals, and must not fill the disk. Further ones are only counted. */
  static final int MAX_REFUSALS_PER_SECOND = 20;

  private static final int MAX_WORD_BYTES = 256;
  private static final int MAX_LINE_CHARS = 16 << 10;

  private final Consumer<String> out;
  private long sequence;
  private int refusals;

  AuditLog(Consumer<String> out) {
    this.out = out;
  }

  /**
   * A command begins.
   *
   * @param words without passwords
   * @return the line's number, for {@link #onFailed}
   */
  public synchronized long onCommand(Account account, Origin origin, byte[][] words) {
    write("command", who(account.name(), origin) + command(words));
    return sequence;
  }

  /** Only the error's code is kept, because its text may quote a password. */
  public synchronized void onFailed(long commandSequence, String error) {
    write("command-failed", "command-seq=" + commandSequence + " error=" + quoted(codeOf(error)));
  }

  /**
   * A user lacks the right to an administrative command.
   *
   * @param words without passwords
   */
  public synchronized void onDenied(Account account, Origin origin, byte[][] words) {
    if (++refusals <= MAX_REFUSALS_PER_SECOND) {
      write("command-denied", who(account.name(), origin) + command(words));
    }
  }

  synchronized void onLoginFailed(String name, Origin origin) {
    if (++refusals <= MAX_REFUSALS_PER_SECOND) {
      write("login-failed", who(name, origin));
    }
  }

  synchronized void onRecoveryLogin(Origin origin) {
    write("recovery-login", who(Account.RECOVERY.name(), origin));
  }

  public synchronized void onSecond() {
    if (refusals > MAX_REFUSALS_PER_SECOND) {
      write("refusals-omitted", "count=" + (refusals - MAX_REFUSALS_PER_SECOND));
    }
    refusals = 0;
  }

  private void write(String event, String fields) {
    out.accept("seq=" + ++sequence + " event=" + event + " " + fields);
  }

  private static String who(String name, Origin origin) {
    return "client=" + origin.address() + " user=" + quoted(name);
  }

  private static String command(byte[][] words) {
    StringBuilder text = new StringBuilder(" command=");
    int count = 0;
    while (count < words.length && text.length() < MAX_LINE_CHARS) {
      QuotedWords.append(words[count], MAX_WORD_BYTES, text.append(count++ == 0 ? "" : " "));
    }
    return count == words.length
        ? text.toString()
        : text + " ... (" + (words.length - count) + " more words)";
  }

  private static String codeOf(String error) {
    int space = error.indexOf(' ');
    return space < 0 ? error : error.substring(0, space);
  }

  private static String quoted(String text) {
    StringBuilder quoted = new StringBuilder();
    QuotedWords.append(text.getBytes(ISO_8859_1), MAX_WORD_BYTES, quoted);
    return quoted.toString();
  }
}
