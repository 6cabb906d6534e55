package io.cartwheel.server.migration.file;

import io.cartwheel.cluster.ring.Position;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.RdbException;
import io.cartwheel.resp.rdb.TooLargeException;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LoggedCommand;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.migration.dialect.Dialect;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/** Sends the commands of an append-only file to a scratch node, and reports those that fail. */
final class Replay {
  private static final int WINDOW_COMMANDS = 1_024;
  private static final long WINDOW_BYTES = 4 << 20;

  /** The node has no other client, so a transaction's commands can run one by one. */
  private static final Set<String> WITHOUT_EFFECT = Set.of("MULTI", "EXEC", "PUBLISH", "SPUBLISH");

  private final RedisConnection node;
  private final String redisVersion;
  private final Report outcome;
  private final Queue<LoggedCommand> unanswered = new ArrayDeque<>();
  private long unansweredBytes;

  /** Redis loads each file from database 0 on. */
  private int database;

  /**
   * @param redisVersion of the server that has written the file; empty if it is unknown
   * @param outcome takes the problems and warnings
   */
  Replay(RedisConnection node, String redisVersion, Report outcome) {
    this.node = node;
    this.redisVersion = redisVersion;
    this.outcome = outcome;
  }

  void run(SavedFile file, int maxValueBytes, Report report) throws IOException {
    try (CommandLog log = new CommandLog(file.path(), file.snapshotBytes(), maxValueBytes)) {
      while (log.offset() < file.soundBytes()) {
        Retries.checkCancelled();
        long before = log.offset();
        LoggedCommand command = log.next();
        if (command == null) {
          throw new IOException(file.path() + " has changed while it was imported");
        }
        send(command, log.offset() - before, maxValueBytes);
        report.advance(0, log.offset() - before);
      }
    }
    settle();
  }

  private void send(LoggedCommand command, long bytes, int maxValueBytes) throws IOException {
    Problem omission = Dialect.omission(database, command);
    if (omission != null) {
      outcome.add(omission);
    }
    BitSet emptied = Dialect.emptiedSlots(command);
    if (command.name().equals("SELECT") && command.words().size() == 2) {
      settle();
      database = (int) command.number(1);
    } else if (command.isTooLarge()) {
      fail(command, Problem.Reason.TOO_LARGE, "it exceeds a limit; see max-value-size");
    } else if (emptied != null) {
      deleteSlots(emptied);
    } else if (!WITHOUT_EFFECT.contains(command.name()) && !Dialect.hasNoEffect(command)) {
      try {
        node.select(database);
        node.send(ExpiryShift.forward(Dialect.translate(command, redisVersion), maxValueBytes));
      } catch (ErrorReplyException | RdbException | TooLargeException e) {
        fail(command, Problem.Reason.COMMAND, FailureText.of(e));
        return;
      }
      unanswered.add(command);
      unansweredBytes += bytes;
      if (unanswered.size() >= WINDOW_COMMANDS || unansweredBytes >= WINDOW_BYTES) {
        settle();
      }
    }
  }

  private void deleteSlots(BitSet slots) throws IOException {
    settle();
    for (int each : new ServerInfo(node).keyCounts().keySet()) {
      node.select(each);
      String cursor = "0";
      do {
        List<Reply> page =
            Replies.items(Retries.call(node, "SCAN", cursor, "COUNT", WINDOW_COMMANDS), 2);
        for (byte[] name : Replies.strings(page.get(1))) {
          if (slots.get(Position.slotOf(name))) {
            Retries.call(node, "DEL", name);
          }
        }
        cursor = Replies.text(page.get(0));
      } while (!cursor.equals("0"));
    }
  }

  private void settle() throws IOException {
    while (!unanswered.isEmpty()) {
      LoggedCommand command = unanswered.remove();
      Reply reply = node.receive();
      if (reply instanceof Reply.Error error) {
        ErrorReplyException failure = new ErrorReplyException(error.text());
        if (!failure.concernsOneKey() && !failure.isTransient()) {
          throw new IOException(
              "the temporary node that replays the commands answers: " + error.text());
        }
        fail(command, Problem.Reason.COMMAND, failure.withoutArguments());
      } else if (redisVersion.isEmpty()
          && Dialect.mayEmptyDocument(command)
          && reply.equals(Reply.ONE)) {
        outcome.warn(
            "JSON.DEL has emptied documents, which are kept, as Redis 7 does; Redis 8 deletes them,"
                + " but the file does not tell which has written it");
      }
    }
    unansweredBytes = 0;
  }

  private void fail(LoggedCommand command, Problem.Reason reason, String why) {
    outcome.add(new Problem(reason, database, command.firstKey(), command.name() + ": " + why));
  }
}
