package io.cartwheel.server.migration.sink;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.EntryId;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.client.Backoff;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.SkippedKeyException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes one key of any size with ordinary commands, a batch of elements at a time.
 *
 * <p>That is not atomic. So a marker key exists while the key is incomplete: if this process dies,
 * the next migration finds the marker and replaces the key, instead of keeping half of it. The
 * expiry is set last, or later batches could re-create an expired key without one.
 */
final class LargeKeyWriter {
  private static final byte[] MARKER_PREFIX = "cartwheel:incomplete:".getBytes(US_ASCII);

  private static final int BATCH_ELEMENTS = 1_024;
  private static final int BATCH_BYTES = 512 << 10;
  private static final int ELEMENT_OVERHEAD_BYTES = 64;

  private final RedisConnection connection;
  private final RdbRecord.Key key;
  private final Report report;
  private final byte[] marker;

  /** The arguments of the batch's RPUSH, SADD, ZADD or HSET, and its other commands. */
  private final List<Object> elements = new ArrayList<>();

  private final List<List<?>> commands = new ArrayList<>();
  private int batchElements;
  private long batchBytes;

  private long streamLength;
  private EntryId topId = EntryId.ZERO;
  private long unclaimed;

  /** The connection is in the key's database, and has no outstanding replies. */
  LargeKeyWriter(RedisConnection connection, RdbRecord.Key key, Report report) {
    this.connection = connection;
    this.key = key;
    this.report = report;
    this.marker =
        ByteBuffer.allocate(MARKER_PREFIX.length + key.name().length)
            .put(MARKER_PREFIX)
            .put(key.name())
            .array();
  }

  Report.Outcome write(Parts value, OnConflict onConflict) throws IOException {
    if (onConflict == OnConflict.KEEP && exists(key.name()) && !exists(marker)) {
      return Report.Outcome.KEPT;
    }
    Backoff.call(connection, "SET", marker, "1");
    try {
      Backoff.call(connection, "UNLINK", key.name());
      for (Part part = value.next(); part != null; part = value.next()) {
        add(part);
      }
      sendBatch();
      if (key.expiryMillis() != Part.NO_EXPIRY) {
        Backoff.call(connection, "PEXPIREAT", key.name(), key.expiryMillis());
      }
    } catch (IOException e) {
      removeIncomplete(e);
      throw e;
    }
    Backoff.call(connection, "DEL", marker);
    if (unclaimed > 0) {
      String detail =
          unclaimed + " pending entries are left out, because their entries are deleted";
      report.add(new Problem(Problem.Reason.INCOMPLETE, key.database(), key.name(), detail));
    }
    return Report.Outcome.WRITTEN;
  }

  private boolean exists(byte[] name) throws IOException {
    return Replies.number(Backoff.call(connection, "EXISTS", name)) > 0;
  }

  private void removeIncomplete(IOException cause) throws IOException {
    try {
      Backoff.call(connection, "UNLINK", key.name());
      Backoff.call(connection, "DEL", marker);
    } catch (IOException e) {
      // The marker stays. Both failures concern more than this key, so either ends the migration.
      e.addSuppressed(cause);
      throw e;
    }
  }

  private void add(Part part) throws IOException {
    if (part instanceof Part.Entries node) {
      for (Part.StreamEntry entry : node.entries()) {
        List<Object> words = new ArrayList<>(List.of("XADD", key.name(), entry.id()));
        words.addAll(entry.fields());
        commands.add(words);
        streamLength++;
        topId = entry.id();
        onAdded(entry.sizeBytes());
      }
      return;
    } else if (part instanceof Part.Text text) {
      elements.add(text.bytes());
    } else if (part instanceof Part.Scored scored) {
      Collections.addAll(elements, RedisNumbers.format(scored.score()), scored.member());
    } else if (part instanceof Part.Field field) {
      Collections.addAll(elements, field.name(), field.value());
      if (field.expiryMillis() != Part.NO_EXPIRY) {
        command("HPEXPIREAT", key.name(), field.expiryMillis(), "FIELDS", 1, field.name());
      }
    } else {
      addStreamState(part);
    }
    onAdded(part.sizeBytes());
  }

  private void addStreamState(Part part) {
    byte[] name = key.name();
    if (part instanceof Part.StreamTotals totals) {
      if (streamLength == 0) {
        // No command just creates an empty stream.
        command("XGROUP", "CREATE", name, "group", "0", "MKSTREAM");
        command("XGROUP", "DESTROY", name, "group");
      }
      EntryId lastId = Collections.max(List.of(totals.lastId(), topId));
      long added = Math.max(streamLength, totals.entriesAdded());
      command("XSETID", name, lastId, "ENTRIESADDED", added, "MAXDELETEDID", totals.maxDeletedId());
    } else if (part instanceof Part.Group group) {
      long read = group.entriesRead();
      command("XGROUP", "CREATE", name, group.name(), group.lastId(), "ENTRIESREAD", read);
    } else if (part instanceof Part.GroupConsumer consumer) {
      command("XGROUP", "CREATECONSUMER", name, consumer.group(), consumer.name());
    } else if (part instanceof Part.Pending one) {
      List<Object> words = new ArrayList<>(List.of("XCLAIM", name, one.group(), one.consumer(), 0));
      Collections.addAll(words, one.id(), "TIME", one.deliveredMillis());
      Collections.addAll(words, "RETRYCOUNT", one.deliveries(), "FORCE", "JUSTID");
      commands.add(words);
    }
  }

  private void command(Object... words) {
    commands.add(List.of(words));
  }

  private void onAdded(long bytes) throws IOException {
    batchBytes += bytes + ELEMENT_OVERHEAD_BYTES;
    if (++batchElements >= BATCH_ELEMENTS || batchBytes >= BATCH_BYTES) {
      sendBatch();
    }
  }

  private void sendBatch() throws IOException {
    if (!elements.isEmpty()) {
      List<Object> words = new ArrayList<>(List.of(addCommand(), key.name()));
      words.addAll(elements);
      commands.add(0, words);
    }
    Backoff backoff = new Backoff();
    for (ErrorReplyException error = tryBatch(); error != null; error = tryBatch()) {
      if (!error.isTransient()) {
        throw error;
      } else if (!isRepeatable(error)) {
        throw new SkippedKeyException(Problem.Reason.REFUSED, error.text());
      }
      backoff.awaitRetry(error);
    }
    elements.clear();
    commands.clear();
    batchElements = 0;
    batchBytes = 0;
  }

  /** Returns the first error, if any. */
  private @Nullable ErrorReplyException tryBatch() throws IOException {
    for (List<?> command : commands) {
      connection.send(command);
    }
    ErrorReplyException first = null;
    for (int i = 0; i < commands.size(); i++) {
      Reply reply = connection.receive();
      if (first == null && reply instanceof Reply.Error error) {
        first = new ErrorReplyException(error.text());
      }
      // Only XCLAIM answers like this.
      unclaimed += reply.equals(Reply.EMPTY_ARRAY) ? 1 : 0;
    }
    return first;
  }

  /** Items and entries would be appended twice, unless the error says that nothing was done. */
  private boolean isRepeatable(ErrorReplyException error) {
    return switch (key.kind()) {
      case LIST -> !error.code().equals("NOQUORUM");
      case STREAM -> false;
      default -> true;
    };
  }

  private String addCommand() {
    return switch (key.kind()) {
      case LIST -> "RPUSH";
      case SET -> "SADD";
      case ZSET -> "ZADD";
      default -> "HSET";
    };
  }
}
