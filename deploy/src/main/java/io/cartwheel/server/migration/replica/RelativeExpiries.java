package io.cartwheel.server.migration.replica;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.LoggedCommand;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.live.KeyName;
import io.cartwheel.server.migration.report.Report;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Corrects the expiries that a source before Redis 7 replicates as durations. Applied late, they
 * would end late by as much.
 *
 * <p>So each batch ends with the expiries that the source has for such keys at that moment, and a
 * successor has nothing to catch up on. An answer may be ahead of the stream. That does no harm:
 * imported expiries are held, and the command that has changed the expiry is still to come.
 */
final class RelativeExpiries implements Closeable {
  private static final int MAX_BYTES = 8 << 20;

  private static final int KEY_OVERHEAD_BYTES = 128;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int PAGE_KEYS = 1_000;
  private static final int REPLY_MILLIS = 5_000;

  record Expiry(int database, byte[] key, long atMillis) {}

  private final Supplier<ServerUrl> master;
  private final Report report;
  private final Set<KeyName> inexact = new LinkedHashSet<>();
  private long bytes;

  private @Nullable RedisConnection connection;
  private boolean hasSeenDuration;

  /** Assumed until the source has told its version. */
  private boolean isBeforeRedis7 = true;

  private long exactOffset = -1;
  private long dueNanos = System.nanoTime();

  RelativeExpiries(Supplier<ServerUrl> master, Report report) {
    this.master = master;
    this.report = report;
  }

  /** Whether no key waits for its correction. */
  boolean isExact() {
    return inexact.isEmpty();
  }

  /** Up to which offset all expiries are exact, given how far all is applied. */
  long exactOffset(long appliedOffset) {
    if (isExact()) {
      exactOffset = appliedOffset;
    }
    return exactOffset;
  }

  void onWrite(int database, LoggedCommand command) {
    if (hasDuration(command)) {
      hasSeenDuration = true;
      add(keyOf(database, command, 1));
    } else if (sendsDurations()) {
      // The source may have been asked about the old name when the key had already left it.
      switch (command.name()) {
        case "RENAME", "RENAMENX", "COPY" ->
            add(keyOf(Translator.destinationDatabase(database, command), command, 2));
        case "MOVE" -> add(keyOf(Translator.destinationDatabase(database, command), command, 1));
        default -> {}
      }
    }
  }

  /** A newer server passes on the durations of an older master. */
  private boolean sendsDurations() {
    return isBeforeRedis7 || hasSeenDuration;
  }

  private static boolean hasDuration(LoggedCommand command) {
    return switch (command.name()) {
      case "EXPIRE", "PEXPIRE", "SETEX", "PSETEX" -> true;
      case "SET" -> hasOption(command, 3, "EX") || hasOption(command, 3, "PX");
      case "RESTORE" -> command.number(2) > 0 && !hasOption(command, 4, "ABSTTL");
      default -> false;
    };
  }

  private static boolean hasOption(LoggedCommand command, int from, String option) {
    return IntStream.range(from, command.words().size()).anyMatch(i -> command.has(i, option));
  }

  private static KeyName keyOf(int database, LoggedCommand command, int index) {
    return KeyName.of(database, command.words().get(index));
  }

  private void add(KeyName key) {
    if (bytes >= MAX_BYTES) {
      warn("too many of them wait to be corrected");
    } else if (inexact.add(key)) {
      bytes += key.name().length() + KEY_OVERHEAD_BYTES;
    }
  }

  /** The true expiries of all noted keys. If the source does not answer, the keys stay noted. */
  List<Expiry> ask() throws IOException {
    if (isExact() || System.nanoTime() - dueNanos < 0) {
      return List.of();
    }
    try {
      RedisConnection source = connect();
      List<KeyName> keys = sendsDurations() ? List.copyOf(inexact) : List.of();
      List<Expiry> answers = new ArrayList<>();
      for (int from = 0; from < keys.size(); from += PAGE_KEYS) {
        answers.addAll(
            askPage(source, keys.subList(from, Math.min(keys.size(), from + PAGE_KEYS))));
      }
      forgetKeys();
      return answers;
    } catch (LinkException e) {
      // The replication link reports that too.
    } catch (ErrorReplyException e) {
      if (!e.isTransient()) {
        warn("it refuses to tell the true times: " + e.withoutArguments());
        forgetKeys();
      }
    }
    close();
    dueNanos = System.nanoTime() + (isExact() ? 0 : RETRY_NANOS);
    return List.of();
  }

  private RedisConnection connect() throws IOException {
    ServerUrl url = master.get();
    if (connection == null || !connection.url().equals(url)) {
      close();
      connection = RedisConnection.open(url, REPLY_MILLIS);
      isBeforeRedis7 = new ServerInfo(connection).field("redis_version").matches("[1-6]\\..*");
    }
    return connection;
  }

  private static List<Expiry> askPage(RedisConnection source, List<KeyName> keys)
      throws IOException {
    for (KeyName key : keys) {
      source.send("SELECT", key.database());
      source.send("PTTL", key.bytes());
    }
    // Taken afterwards, so that no key expires early.
    source.send("TIME");
    List<Reply> durations = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      Replies.checked(source.receive());
      durations.add(source.receive());
    }
    long nowMillis = Replies.timeMillis(Replies.checked(source.receive()));
    List<Expiry> answers = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      if (durations.get(i) instanceof Reply.Int left && left.value() >= 0) {
        answers.add(
            new Expiry(keys.get(i).database(), keys.get(i).bytes(), nowMillis + left.value()));
      } else if (durations.get(i) instanceof Reply.Error error) {
        ErrorReplyException refusal = new ErrorReplyException(error.text());
        // A key whose slot is moving arrives with the snapshots that follow the move.
        if (!refusal.isRedirection()) {
          throw refusal;
        }
      }
    }
    return answers;
  }

  /** Closes the connection to the source; the next question opens another. */
  @Override
  public void close() throws IOException {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }

  private void forgetKeys() {
    inexact.clear();
    bytes = 0;
  }

  private void warn(String why) {
    report.warn("some keys expire later than at the source, which sends durations: " + why);
  }
}
