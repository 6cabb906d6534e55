package io.cartwheel.server.migration.sink;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.client.Backoff;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Writes keys to a Cartwheel node or a Redis. A small key is one atomic command, SET or RESTORE,
 * and many are pipelined. A large one goes to {@link LargeKeyWriter}.
 */
public final class ServerSink implements KeySink {
  /** Enough to keep a cluster busy, and little enough for one client's share of its memory. */
  private static final int WINDOW_KEYS = 2_048;

  private static final long WINDOW_BYTES = 8 << 20;

  /** A key with more is large. Cartwheel restores up to 30,000 elements atomically. */
  private static final int SMALL_ELEMENTS = 16_384;

  private static final int SMALL_BYTES = 1 << 20;

  /** What a part may take in a payload beside its data. */
  private static final int PART_OVERHEAD_BYTES = 24;

  /** Redis 8.8 and Valkey 9.1 misread a stream's string of this length in Redis 7.0's encoding. */
  private static final int MISREAD_BYTES = 16_378;

  private record SmallKey(RdbRecord.Key key, List<Part> parts, long bytes, OnConflict onConflict) {}

  private final RedisConnection connection;
  private final Report report;
  private final long smallBytes;
  private final Queue<SmallKey> unanswered = new ArrayDeque<>();
  private long unansweredBytes;

  private ServerSink(RedisConnection connection, int maxValueBytes, Report report) {
    this.connection = connection;
    this.report = report;
    this.smallBytes = Math.min(SMALL_BYTES, maxValueBytes / 2);
  }

  public static ServerSink open(ServerUrl url, Report report) throws IOException {
    RedisConnection connection = RedisConnection.open(url);
    try {
      ServerInfo info = new ServerInfo(connection);
      if (info.isRedisCluster()) {
        throw new IOException(url + " is a node of a Redis Cluster, which cannot be a target");
      }
      return new ServerSink(connection, info.maxValueBytes(), report);
    } catch (IOException e) {
      connection.close();
      throw e;
    }
  }

  @Override
  public void write(RdbRecord.Key key, OnConflict onConflict) throws IOException {
    List<Part> parts = new ArrayList<>();
    long bytes = 0;
    int elements = 0;
    for (Part part = key.value().next(); part != null; part = key.value().next()) {
      parts.add(part);
      bytes += part.sizeBytes() + PART_OVERHEAD_BYTES;
      elements += part instanceof Part.Entries node ? node.entries().size() : 1;
      if (key.kind() != ValueKind.STRING
          && (elements > SMALL_ELEMENTS || bytes > smallBytes || isMisread(part))) {
        flush();
        connection.select(key.database());
        writeLarge(key, Parts.of(parts).followedBy(key.value()), onConflict);
        return;
      }
    }
    if (!parts.isEmpty() || onConflict == OnConflict.MIRROR) {
      writeSmall(new SmallKey(key, parts, bytes + key.name().length, onConflict));
    }
  }

  private static boolean isMisread(Part part) {
    return part instanceof Part.Entries node
        && node.entries().stream()
            .flatMap(entry -> entry.fields().stream())
            .anyMatch(field -> field.length == MISREAD_BYTES);
  }

  private void writeLarge(RdbRecord.Key key, Parts value, OnConflict onConflict)
      throws IOException {
    report.add(new LargeKeyWriter(connection, key, report).write(value, onConflict));
  }

  private void writeSmall(SmallKey small) throws IOException {
    if (small.key.database() != connection.database()) {
      flush();
      connection.select(small.key.database());
    }
    connection.send(commandOf(small));
    unanswered.add(small);
    unansweredBytes += small.bytes;
    if (unanswered.size() >= WINDOW_KEYS || unansweredBytes >= WINDOW_BYTES) {
      // The other half keeps the server busy while the next keys are read.
      settle(unanswered.size() / 2);
    }
  }

  private static List<Object> commandOf(SmallKey small) {
    RdbRecord.Key key = small.key;
    boolean keeps = small.onConflict == OnConflict.KEEP;
    List<Object> words = new ArrayList<>();
    if (small.parts.isEmpty()) {
      Collections.addAll(words, "DEL", key.name());
    } else if (key.kind() == ValueKind.STRING) {
      Collections.addAll(words, "SET", key.name(), ((Part.Text) small.parts.get(0)).bytes());
      words.addAll(keeps ? List.of("NX") : List.of());
      if (key.expiryMillis() != Part.NO_EXPIRY) {
        Collections.addAll(words, "PXAT", key.expiryMillis());
      }
    } else {
      byte[] payload = DumpPayload.encode(key.kind(), small.parts);
      Collections.addAll(words, "RESTORE", key.name(), key.expiryMillis(), payload, "ABSTTL");
      words.addAll(keeps ? List.of() : List.of("REPLACE"));
    }
    return words;
  }

  @Override
  public void flush() throws IOException {
    settle(0);
  }

  /** Reads replies until so many are left. After an error it reads all, to be free to retry. */
  private void settle(int left) throws IOException {
    List<Map.Entry<SmallKey, ErrorReplyException>> failed = new ArrayList<>();
    while (unanswered.size() > (failed.isEmpty() ? left : 0)) {
      SmallKey small = unanswered.remove();
      unansweredBytes -= small.bytes;
      try {
        count(small, connection.receive());
      } catch (ErrorReplyException e) {
        failed.add(Map.entry(small, e));
      }
    }
    for (Map.Entry<SmallKey, ErrorReplyException> failure : failed) {
      RdbRecord.Key key = failure.getKey().key;
      try {
        recover(failure.getKey(), failure.getValue());
      } catch (IOException e) {
        report.add(Transfer.problemOf(key, e));
      }
    }
  }

  private void count(SmallKey small, Reply reply) throws ErrorReplyException {
    if (Replies.isNull(reply)
        || (reply instanceof Reply.Error error && error.text().startsWith("BUSYKEY"))) {
      report.add(Report.Outcome.KEPT);
    } else if (!Replies.checked(reply).equals(Reply.ZERO)) {
      report.add(small.parts.isEmpty() ? Report.Outcome.DELETED : Report.Outcome.WRITTEN);
    }
  }

  private void recover(SmallKey small, ErrorReplyException first) throws IOException {
    ErrorReplyException error = first;
    for (Backoff backoff = new Backoff(); error.isTransient(); ) {
      try {
        connection.send(commandOf(small));
        count(small, connection.receive());
        return;
      } catch (ErrorReplyException again) {
        error = again;
        backoff.awaitRetry(again);
      }
    }
    if (!error.concernsOneKey() || small.parts.isEmpty() || small.key.kind() == ValueKind.STRING) {
      throw error;
    }
    // Some services have no RESTORE, and Valkey does not read Redis's expiring fields.
    writeLarge(small.key, Parts.of(small.parts), small.onConflict);
  }

  @Override
  public void write(RdbRecord.Library library, OnConflict onConflict) throws IOException {
    flush();
    Reply reply =
        onConflict == OnConflict.KEEP
            ? connection.ask("FUNCTION", "LOAD", library.code())
            : connection.ask("FUNCTION", "LOAD", "REPLACE", library.code());
    if (reply instanceof Reply.Error error && !error.text().endsWith("already exists")) {
      String header = new String(library.code(), UTF_8).lines().findFirst().orElse("");
      String why = new ErrorReplyException(error.text()).withoutArguments();
      report.add(Problem.general(Problem.Reason.REFUSED, "the library " + header + ": " + why));
    }
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
