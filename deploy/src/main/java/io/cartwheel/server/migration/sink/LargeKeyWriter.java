package io.cartwheel.server.migration.sink;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.SkippedKeyException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes one key of any size to any server, as {@link ElementCommands}.
 *
 * <p>That is not atomic. So a marker key exists while the key is incomplete: if this process dies,
 * the next migration finds the marker and replaces the key, instead of keeping half of it.
 */
final class LargeKeyWriter {
  private static final byte[] MARKER_PREFIX = "cartwheel:incomplete:".getBytes(US_ASCII);

  private final RedisConnection connection;
  private final RdbRecord.Key key;
  private final ElementCommands value;
  private final byte[] marker;

  /** The connection is in the key's database, and has no outstanding replies. */
  LargeKeyWriter(RedisConnection connection, RdbRecord.Key key, ElementCommands value) {
    this.connection = connection;
    this.key = key;
    this.value = value;
    this.marker =
        ByteBuffer.allocate(MARKER_PREFIX.length + key.name().length)
            .put(MARKER_PREFIX)
            .put(key.name())
            .array();
  }

  Report.Outcome write(OnConflict onConflict) throws IOException {
    if (onConflict == OnConflict.KEEP && exists(key.name()) && !exists(marker)) {
      return Report.Outcome.KEPT;
    }
    Retries.call(connection, "SET", marker, "1");
    try {
      Retries.call(connection, "UNLINK", key.name());
      for (List<List<?>> batch = value.nextBatch(); !batch.isEmpty(); batch = value.nextBatch()) {
        send(batch);
      }
    } catch (IOException e) {
      removeIncomplete(e);
      throw e;
    }
    Retries.call(connection, "DEL", marker);
    if (value.hasPendingEntries()) {
      value.checkPendingEntries(connection.ask("XINFO", "GROUPS", key.name()));
    }
    return Report.Outcome.WRITTEN;
  }

  private boolean exists(byte[] name) throws IOException {
    return Replies.number(Retries.call(connection, "EXISTS", name)) > 0;
  }

  private void removeIncomplete(IOException cause) throws IOException {
    try {
      Retries.call(connection, "UNLINK", key.name());
      Retries.call(connection, "DEL", marker);
    } catch (IOException e) {
      // The marker stays. Both failures concern more than this key, so either ends the migration.
      e.addSuppressed(cause);
      throw e;
    }
  }

  private void send(List<List<?>> batch) throws IOException {
    Retries retries = new Retries();
    for (ErrorReplyException error = attempt(batch); error != null; error = attempt(batch)) {
      if (!error.isTransient()) {
        throw error;
      } else if (!isRepeatable(error, batch)) {
        throw new SkippedKeyException(Problem.Reason.REFUSED, error.text());
      }
      retries.awaitRetry(error);
    }
  }

  /** Returns the first error, if any. */
  private @Nullable ErrorReplyException attempt(List<List<?>> batch) throws IOException {
    for (List<?> command : batch) {
      connection.send(command);
    }
    ErrorReplyException first = null;
    for (int i = 0; i < batch.size(); i++) {
      if (connection.receive() instanceof Reply.Error error && first == null) {
        first = new ErrorReplyException(error.text());
      }
    }
    return first;
  }

  /** Items and entries would be appended twice, unless the error says that nothing was done. */
  private boolean isRepeatable(ErrorReplyException error, List<List<?>> batch) {
    return switch (key.kind()) {
      case LIST -> batch.size() == 1 && !error.code().equals("NOQUORUM");
      case STREAM -> false;
      default -> true;
    };
  }
}
