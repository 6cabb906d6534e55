package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.command.type.ValueType;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerClock;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.SkippedKeyException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Writes keys to a Cartwheel node or a Redis. A small key is one atomic command, SET or RESTORE,
 * and many are pipelined. A large one goes to {@link AtomicKeyWriter} in an export to a Redis.
 * Cartwheel's RENAME copies the key, so there {@link LargeKeyWriter} fills it in place.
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
  private final @Nullable TemporaryKeys temporaryKeys;
  private final Report report;
  private final int maxValueBytes;
  private final Queue<SmallKey> unanswered = new ArrayDeque<>();
  private long unansweredBytes;
  private @Nullable ServerClock clock;
  private KeptKeys kept = KeptKeys.IGNORED;

  private ServerSink(
      RedisConnection connection,
      int maxValueBytes,
      @Nullable SortSpace sortSpace,
      @Nullable TemporaryKeys temporaryKeys,
      Report report) {
    this.connection = connection;
    this.sortSpace = sortSpace;
    this.temporaryKeys = temporaryKeys;
    this.report = report;
    this.maxValueBytes = maxValueBytes;
  }

  /**
   * Opens the sink of an import.
   *
   * @param sortSpace null to write elements in the source's order
   */
  public static ServerSink open(ServerUrl url, @Nullable SortSpace sortSpace, Report report)
      throws IOException {
    return connect(url, sortSpace, false, report);
  }

  /** A Redis takes elements equally fast in any order, so they are not sorted. */
  public static ServerSink openForExport(ServerUrl url, Report report) throws IOException {
    return connect(url, null, true, report);
  }

  private static ServerSink connect(
      ServerUrl url, @Nullable SortSpace sortSpace, boolean isExport, Report report)
      throws IOException {
    RedisConnection connection = RedisConnection.openKeptAlive(url);
    try {
      ServerInfo info = new ServerInfo(connection);
      if (info.isRedisCluster() && !isExport) {
        throw new IOException(url + " is a node of a Redis Cluster, which cannot be a target");
      }
      TemporaryKeys temporaryKeys = isExport && !info.isCartwheel() ? new TemporaryKeys() : null;
      return new ServerSink(connection, info.maxValueBytes(), sortSpace, temporaryKeys, report);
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
    byte[] name = head.key().name();
    IncompleteMarker marker = new IncompleteMarker(connection, name, isExportToRedis());
    boolean overwrites = onConflict != OnConflict.KEEP;
    if (!overwrites && Replies.number(Retries.call(connection, "EXISTS", name)) > 0) {
      if (!marker.exists()) {
        report.add(Report.Outcome.KEPT);
        kept.add(head.wholeKey());
        return;
      }
      overwrites = true;
    }
    try {
      if (writeAtomically(head, overwrites)) {
        marker.remove();
      } else {
        try (ElementCommands value =
            isExportToRedis()
                ? ElementCommands.forRedis(head, name, report)
                : new ElementCommands(head, sortSpace, report)) {
          new LargeKeyWriter(connection, head.key(), value, marker).write();
        }
      }
    } catch (ErrorReplyException e) {
      throw failureOf(e);
    }
    report.add(Report.Outcome.WRITTEN);
  }

  /** Returns false, with the value unread, if the key has to be written in place. */
  private boolean writeAtomically(ValueHead head, boolean overwrites) throws IOException {
    if (temporaryKeys == null) {
      return false;
    }
    AtomicKeyWriter writer =
        new AtomicKeyWriter(connection, head, temporaryKeys.nameFor(head.key().name()), report);
    if (!writer.isAllowed(overwrites)) {
      report.warn(
          "the Redis allows no temporary key, so a large key is incomplete there while it is copied,"
              + " and lost if that fails; give its user +@write ~"
              + TemporaryKeys.PATTERN);
      return false;
    }
    writer.write(overwrites);
    return true;
  }

  private boolean isExportToRedis() {
    return temporaryKeys != null;
  }

  /** An export goes on at a full Redis, where its deletions can make room again. */
  private IOException failureOf(ErrorReplyException error) {
    return isExportToRedis() && error.code().equals("OOM")
        ? new SkippedKeyException(Problem.Reason.REFUSED, error.text())
        : error;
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
  public long nowMillis() throws IOException {
    if (clock == null) {
      flush();
      clock = ServerClock.of(connection);
    }
    return clock.nowMillis();
  }

  @Override
  public boolean lacks(RdbRecord.Key key) throws IOException {
    flush();
    connection.select(key.database());
    try {
      return Retries.call(connection, "EXISTS", key.name()).equals(Reply.ZERO);
    } catch (ErrorReplyException e) {
      if (!e.concernsOneKey()) {
        throw e;
      }
      return false;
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
        || DataTypes.of(small.head.key().kind()) instanceof ValueType) {
      throw failureOf(error);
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
