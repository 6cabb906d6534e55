package io.cartwheel.server.migration.replica;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.LoggedCommand;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Corrects the expiries that a source before Redis 7 replicates as durations. Applied late, they
 * would end late by as much.
 *
 * <p>So the source is asked for the true times of such keys, and then for its replication offset.
 * An answer is applied at that offset, unless its key has been written on the way there.
 */
final class RelativeExpiries {
  private static final int MAX_BYTES = 8 << 20;

  private static final int KEY_OVERHEAD_BYTES = 128;
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int PAGE_KEYS = 1_000;
  private static final int REPLY_MILLIS = 5_000;

  record Expiry(int database, byte[] key, long atMillis) {}

  private final Supplier<ServerUrl> master;
  private final Report report;
  private final Set<KeyName> inexact = new LinkedHashSet<>();
  private long bytes;

  /** The source's answers, which are valid at {@link #answerOffset}. */
  private final Map<KeyName, Long> answers = new LinkedHashMap<>();

  private long answerOffset = -1;
  private long askedOffset;
  private long exactOffset = -1;
  private long dueNanos = System.nanoTime();

  RelativeExpiries(Supplier<ServerUrl> master, Report report) {
    this.master = master;
    this.report = report;
  }

  /** Up to which offset all expiries are exact, given how far all is applied. */
  long exactOffset(long appliedOffset) {
    if (inexact.isEmpty() && answerOffset < 0) {
      exactOffset = appliedOffset;
    }
    return exactOffset;
  }

  void onWrite(int database, LoggedCommand command) {
    for (int i = 1; !answers.isEmpty() && i < command.words().size(); i++) {
      KeyName key = keyOf(database, command, i);
      if (answers.remove(key) != null) {
        add(key);
      }
    }
    switch (command.name()) {
      case "EXPIRE", "PEXPIRE", "SETEX", "PSETEX" -> add(keyOf(database, command, 1));
      case "SET" -> {
        if (hasOption(command, 3, "EX") || hasOption(command, 3, "PX")) {
          add(keyOf(database, command, 1));
        }
      }
      case "RESTORE" -> {
        if (command.number(2) > 0 && !hasOption(command, 4, "ABSTTL")) {
          add(keyOf(database, command, 1));
        }
      }
      case "RENAME", "RENAMENX" -> {
        if (inexact.contains(keyOf(database, command, 1))) {
          add(keyOf(database, command, 2));
        }
      }
      default -> {}
    }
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

  /**
   * Asks the source about all keys noted so far, at most once a second.
   *
   * @param applied how far the stream is applied
   */
  void askIfDue(StreamOffset applied) throws IOException {
    if (inexact.isEmpty() || answerOffset >= 0 || System.nanoTime() - dueNanos < 0) {
      return;
    }
    try (RedisConnection source = RedisConnection.open(master.get(), REPLY_MILLIS)) {
      List<KeyName> keys = List.copyOf(inexact);
      for (int from = 0; from < keys.size(); from += PAGE_KEYS) {
        ask(source, keys.subList(from, Math.min(keys.size(), from + PAGE_KEYS)));
      }
      StreamOffset now = SourceLocator.offsetOf(new ServerInfo(source));
      if (now.replicationId().equals(applied.replicationId())) {
        answerOffset = now.offset();
        askedOffset = applied.offset();
        forgetKeys();
      }
    } catch (LinkException e) {
      // The replication link shows that too. The keys stay noted.
    } catch (ErrorReplyException e) {
      if (!e.isTransient()) {
        warn("it refuses to tell the true times: " + e.withoutArguments());
        forgetKeys();
      }
    }
    if (answerOffset < 0) {
      answers.clear();
    }
    dueNanos = System.nanoTime() + INTERVAL_NANOS;
  }

  private void ask(RedisConnection source, List<KeyName> keys) throws IOException {
    for (KeyName key : keys) {
      source.send("SELECT", key.database());
      source.send("PTTL", key.bytes());
    }
    List<Reply> durations = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      Replies.checked(source.receive());
      durations.add(source.receive());
    }
    // Taken afterwards, so that no key expires early.
    long nowMillis = Replies.timeMillis(source.call("TIME"));
    for (int i = 0; i < keys.size(); i++) {
      if (durations.get(i) instanceof Reply.Int left && left.value() >= 0) {
        answers.put(keys.get(i), nowMillis + left.value());
      }
    }
  }

  /** The expiries to set once the stream has reached an offset; each is returned once. */
  List<Expiry> takeDue(long offset) {
    if (answerOffset < 0 || offset < answerOffset) {
      return List.of();
    }
    List<Expiry> due = new ArrayList<>();
    answers.forEach((key, at) -> due.add(new Expiry(key.database(), key.bytes(), at)));
    answers.clear();
    answerOffset = -1;
    exactOffset = askedOffset;
    return due;
  }

  private void forgetKeys() {
    inexact.clear();
    bytes = 0;
  }

  private void warn(String why) {
    report.warn("some keys expire later than at the source, which sends durations: " + why);
  }
}
