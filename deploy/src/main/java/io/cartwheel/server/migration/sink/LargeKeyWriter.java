package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.SkippedKeyException;
import java.io.IOException;
import java.util.List;

/**
 * Writes one key of any size to any server, in place, as {@link ElementCommands}. That is not
 * atomic, so an {@link IncompleteMarker} exists meanwhile.
 */
final class LargeKeyWriter {
  private final RedisConnection connection;
  private final RdbRecord.Key key;
  private final ElementCommands value;
  private final IncompleteMarker marker;

  /** The connection is in the key's database, and has no outstanding replies. */
  LargeKeyWriter(
      RedisConnection connection,
      RdbRecord.Key key,
      ElementCommands value,
      IncompleteMarker marker) {
    this.connection = connection;
    this.key = key;
    this.value = value;
    this.marker = marker;
  }

  void write() throws IOException {
    marker.set();
    try {
      Retries.call(connection, "UNLINK", key.name());
      for (List<List<?>> batch = value.nextBatch(); !batch.isEmpty(); batch = value.nextBatch()) {
        send(batch);
      }
    } catch (IOException e) {
      removeIncomplete(e);
      throw e;
    }
    marker.remove();
    if (value.hasPendingEntries()) {
      value.checkPendingEntries(connection.ask("XINFO", "GROUPS", key.name()));
    }
  }

  private void removeIncomplete(IOException cause) throws IOException {
    try {
      Retries.call(connection, "UNLINK", key.name());
      marker.remove();
    } catch (IOException e) {
      // The marker stays. Both failures concern more than this key, so either ends the migration.
      e.addSuppressed(cause);
      throw e;
    }
  }

  private void send(List<List<?>> batch) throws IOException {
    Retries retries = new Retries();
    for (ErrorReplyException error = connection.firstErrorOf(batch);
        error != null;
        error = connection.firstErrorOf(batch)) {
      if (!error.isTransient()) {
        throw error;
      } else if (!isRepeatable(error, batch)) {
        throw new SkippedKeyException(Problem.Reason.REFUSED, error.text());
      }
      retries.awaitRetry(error);
    }
  }

  /** Items and entries would be appended twice, unless the error says that nothing was done. */
  private boolean isRepeatable(ErrorReplyException error, List<List<?>> batch) {
    return value.isIdempotent() || (batch.size() == 1 && !error.code().equals("NOQUORUM"));
  }
}
