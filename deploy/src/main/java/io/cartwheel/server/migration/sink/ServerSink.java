package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Writes keys to a Cartwheel node or a Redis. A small key is one atomic command, SET or RESTORE,
 * and many are pipelined. A large one goes to {@link LargeKeyWriter}.
 */
public final class ServerSink implements KeySink {
  /** Enough to keep a cluster busy, and little enough for one client's share of its memory. */
  private static final int WINDOW_KEYS = 2_048;

  private static final long WINDOW_BYTES = 8 << 20;

  /** Redis 8.8 and Valkey 9.1 misread a stream's string of this length in Redis 7.0's encoding. */
  private static final int MISREAD_BYTES = 16_378;

  private record SmallKey(ValueHead head, OnConflict onConflict) {
    List<Object> command() {
      return head.command(onConflict != OnConflict.KEEP);
    }
  }

  private final RedisConnection connection;
  private final @Nullable SortSpace sortSpace;
  private final Report report;
  private final int maxValueBytes;
  private final Queue<SmallKey> unanswered = new ArrayDeque<>();
  private long unansweredBytes;
  private KeptKeys kept = KeptKeys.IGNORED;

  private ServerSink(
      RedisConnection connection, int maxValueBytes, @Nullable SortSpace sortSpace, Report report) {
    this.connection = connection;
    this.sortSpace = sortSpace;
    this.report = report;
    this.maxValueBytes = maxValueBytes;
  }

  /**
   * @param sortSpace null for a Redis, which takes elements equally fast in any order
   */
  public static ServerSink open(ServerUrl url, @Nullable SortSpace sortSpace, Report report)
      throws IOException {
    RedisConnection connection = RedisConnection.openKeptAlive(url);
    try {
      ServerInfo info = new ServerInfo(connection);
      if (info.isRedisCluster()) {
        throw new IOException(url + " is a node of a Redis Cluster, which cannot be a target");
      }
      return new ServerSink(connection, info.maxValueBytes(), sortSpace, report);
    } catch (IOException e) {
      connection.close();
      throw e;
    }
  }

  /** Sets who is told of kept keys; by default nobody is. */
  public ServerSink reportingTo(KeptKeys listener) {
    kept = listener;
    return this;
  }

  @Override
  public void write(RdbRecord.Key key, OnConflict onConflict) throws IOException {
    ValueHead head = ValueHead.read(key, maxValueBytes);
    if (!head.isWhole() || head.parts().stream().anyMatch(ServerSink::isMisread)) {
      flush();
      connection.select(key.database());
      writeLarge(head, onConflict);
    } else if (!head.parts().isEmpty() || onConflict == OnConflict.MIRROR) {
      writeSmall(new SmallKey(head, onConflict));
    }
  }

  private static boolean isMisread(Part part) {
    return part instanceof Part.Entries node
        && node.entries().stream()
            .flatMap(entry -> entry.fields().stream())
            .anyMatch(field -> field.length == MISREAD_BYTES);
  }

  private void writeLarge(ValueHead head, OnConflict onConflict) throws IOException {
    try (ElementCommands value = new ElementCommands(head, sortSpace, report)) {
      Report.Outcome outcome = new LargeKeyWriter(connection, head.key(), value).write(onConflict);
      report.add(outcome);
      if (outcome == Report.Outcome.KEPT) {
        kept.add(head.wholeKey());
      }
    }
  }

  private void writeSmall(SmallKey small) throws IOException {
    if (small.head.key().database() != connection.database()) {
      flush();
      connection.select(small.head.key().database());
    }
    connection.send(small.command());
    unanswered.add(small);
    unansweredBytes += small.head.bytes();
    if (unanswered.size() >= WINDOW_KEYS || unansweredBytes >= WINDOW_BYTES) {
      // The other half keeps the server busy while the next keys are read.
      settle(unanswered.size() / 2);
    }
  }

  @Override
  public void flush() throws IOException {
    settle(0);
    kept.flush();
  }

  /** Reads replies until so many are left. After an error it reads all, to be free to retry. */
  private void settle(int left) throws IOException {
    List<Map.Entry<SmallKey, ErrorReplyException>> failed = new ArrayList<>();
    while (unanswered.size() > (failed.isEmpty() ? left : 0)) {
      SmallKey small = unanswered.remove();
      unansweredBytes -= small.head.bytes();
      try {
        count(small, connection.receive());
      } catch (ErrorReplyException e) {
        failed.add(Map.entry(small, e));
      }
    }
    for (Map.Entry<SmallKey, ErrorReplyException> failure : failed) {
      RdbRecord.Key key = failure.getKey().head.key();
      try {
        recover(failure.getKey(), failure.getValue());
      } catch (IOException e) {
        report.add(Transfer.problemOf(key, e));
      }
    }
  }

  private void count(SmallKey small, Reply reply) throws IOException {
    if (Replies.isNull(reply)
        || (reply instanceof Reply.Error error && error.text().startsWith("BUSYKEY"))) {
      report.add(Report.Outcome.KEPT);
      kept.add(small.head.wholeKey());
    } else if (!Replies.checked(reply).equals(Reply.ZERO)) {
      report.add(small.head.parts().isEmpty() ? Report.Outcome.DELETED : Report.Outcome.WRITTEN);
    }
  }

  private void recover(SmallKey small, ErrorReplyException first) throws IOException {
    ErrorReplyException error = first;
    for (Retries retries = new Retries(); error.isTransient(); ) {
      try {
        connection.send(small.command());
        count(small, connection.receive());
        return;
      } catch (ErrorReplyException again) {
        error = again;
        retries.awaitRetry(again);
      }
    }
    if (!error.concernsOneKey()
        || small.head.parts().isEmpty()
        || small.head.key().kind().isSingleText()) {
      throw error;
    }
    // Some services have no RESTORE, and Valkey does not read Redis's expiring fields.
    writeLarge(small.head, small.onConflict);
  }

  @Override
  public void write(RdbRecord.Library library, OnConflict onConflict) throws IOException {
    flush();
    Reply reply =
        onConflict == OnConflict.KEEP
            ? connection.ask("FUNCTION", "LOAD", library.code())
            : connection.ask("FUNCTION", "LOAD", "REPLACE", library.code());
    if (reply instanceof Reply.Error error
        && onConflict == OnConflict.KEEP
        && error.text().endsWith("already exists")) {
      kept.add(library);
    } else if (reply instanceof Reply.Error error) {
      report.add(Transfer.problemOf(library, error.text()));
    }
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
