package io.cartwheel.server.migration.file;

import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.Backoff;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;

/** Sends the commands of an append-only file to a scratch node, and reports those that fail. */
final class Replay {
  private static final int WINDOW_COMMANDS = 1_024;
  private static final long WINDOW_BYTES = 4 << 20;

  /** The node has no other client, so a transaction's commands can run one by one. */
  private static final Set<String> WITHOUT_EFFECT = Set.of("MULTI", "EXEC", "PUBLISH", "SPUBLISH");

  private static final int MAX_SHOWN_NAME = 32;

  private final RedisConnection node;
  private final Consumer<Problem> problems;
  private final Queue<CommandLog.Logged> unanswered = new ArrayDeque<>();
  private long unansweredBytes;

  /** Redis loads each file from database 0 on. */
  private int database;

  Replay(RedisConnection node, Consumer<Problem> problems) {
    this.node = node;
    this.problems = problems;
  }

  void run(SavedFile file, int maxValueBytes, Report report) throws IOException {
    try (CommandLog log = new CommandLog(file.path(), file.snapshotBytes(), maxValueBytes)) {
      while (log.offset() < file.soundBytes()) {
        Backoff.checkCancelled();
        long before = log.offset();
        CommandLog.Logged command = log.next();
        if (command == null) {
          throw new IOException(file.path() + " has changed while it was imported");
        }
        send(command, log.offset() - before);
        report.advance(0, log.offset() - before);
      }
    }
    settle();
  }

  private void send(CommandLog.Logged command, long bytes) throws IOException {
    if (command.name().equals("SELECT") && command.words().size() == 2) {
      settle();
      database = (int) RedisNumbers.parseLong(command.words().get(1)).orElse(-1);
    } else if (command.isTooLarge()) {
      fail(command, Problem.Reason.TOO_LARGE, "an argument exceeds max-value-size");
    } else if (!WITHOUT_EFFECT.contains(command.name())) {
      try {
        node.select(database);
      } catch (ErrorReplyException e) {
        fail(command, Problem.Reason.COMMAND, e.text());
        return;
      }
      node.send(ExpiryShift.forward(command));
      unanswered.add(command);
      unansweredBytes += bytes;
      if (unanswered.size() >= WINDOW_COMMANDS || unansweredBytes >= WINDOW_BYTES) {
        settle();
      }
    }
  }

  private void settle() throws IOException {
    while (!unanswered.isEmpty()) {
      CommandLog.Logged command = unanswered.remove();
      if (node.receive() instanceof Reply.Error error) {
        ErrorReplyException failure = new ErrorReplyException(error.text());
        if (!failure.concernsOneKey() && !failure.isTransient()) {
          throw new IOException(
              "the temporary node that replays the commands answers: " + error.text());
        }
        fail(command, Problem.Reason.COMMAND, failure.withoutArguments());
      }
    }
    unansweredBytes = 0;
  }

  private void fail(CommandLog.Logged command, Problem.Reason reason, String why) {
    String name = command.name();
    int keyIndex =
        switch (name) {
          case "FUNCTION", "SCRIPT", "SWAPDB", "FLUSHALL", "FLUSHDB" -> Integer.MAX_VALUE;
          case "EVAL", "EVALSHA" -> 3;
          case "XGROUP", "BITOP", "MSETEX" -> 2;
          default -> 1;
        };
    byte[] key = keyIndex < command.words().size() ? command.words().get(keyIndex) : null;
    String shown = name.substring(0, Math.min(MAX_SHOWN_NAME, name.length()));
    problems.accept(new Problem(reason, database, key, shown + ": " + why));
  }
}
