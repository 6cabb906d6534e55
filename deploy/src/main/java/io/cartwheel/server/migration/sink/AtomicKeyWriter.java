package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.TornCopyException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Writes one large key to a Redis, which keeps its old value until the new one is complete. The
 * elements go into a temporary key, which is then renamed.
 *
 * <p>A Redis can evict the temporary key midway, and the next batch would create it again with only
 * the remaining elements. So the key gets an expiry right after its creation, and is complete only
 * if it still has one at the end. That expiry also removes the key if the export dies.
 */
final class AtomicKeyWriter {
  private static final long TEMPORARY_MILLIS = TimeUnit.DAYS.toMillis(1);

  private final RedisConnection connection;
  private final ValueHead head;
  private final RdbRecord.Key key;
  private final byte[] temporary;
  private final Report report;
  private boolean isCreated;

  /** The connection is in the key's database, and has no outstanding replies. */
  AtomicKeyWriter(RedisConnection connection, ValueHead head, byte[] temporary, Report report) {
    this.connection = connection;
    this.head = head;
    this.key = head.key();
    this.temporary = temporary;
    this.report = report;
  }

  /**
   * Whether the Redis allows this method. The value can be read only once, so the commands are
   * tried in advance, while they have no effect because the temporary key does not exist.
   */
  boolean isAllowed(boolean overwrites) throws IOException {
    return allows("UNLINK", temporary)
        && allows("PEXPIRE", temporary, TEMPORARY_MILLIS)
        && allows("PERSIST", temporary)
        && allows(overwrites ? "RENAME" : "RENAMENX", temporary, key.name());
  }

  private boolean allows(Object... words) throws IOException {
    try {
      Retries.call(connection, words);
      return true;
    } catch (ErrorReplyException e) {
      if (!e.concernsOneKey()) {
        throw e;
      }
      return isMissingKey(e);
    }
  }

  /** A failure leaves the Redis's key as it was. */
  void write(boolean overwrites) throws IOException {
    try (ElementCommands value =
        ElementCommands.forRedis(head.renamed(temporary), key.name(), report)) {
      fill(value);
      if (overwrites && allowsTransactions()) {
        swap();
      } else {
        rename(overwrites);
      }
      if (value.hasPendingEntries()) {
        value.checkPendingEntries(connection.ask("XINFO", "GROUPS", key.name()));
      }
    } catch (IOException e) {
      removeTemporaryKey(e);
      throw e;
    }
  }

  private void fill(ElementCommands value) throws IOException {
    for (List<List<?>> batch = value.nextBatch(); !batch.isEmpty(); batch = value.nextBatch()) {
      if (!isCreated) {
        connection.call(batch.remove(0).toArray());
        requireIntact(connection.call("PEXPIRE", temporary, TEMPORARY_MILLIS));
        isCreated = true;
      }
      ErrorReplyException error = connection.firstErrorOf(batch);
      if (error != null) {
        // The commands on a stream's groups fail if the stream is gone.
        requireIntact(connection.call("PERSIST", temporary));
        throw error;
      }
    }
    requireIntact(connection.call("PERSIST", temporary));
  }

  private boolean allowsTransactions() throws IOException {
    // Outside of a transaction, EXEC has an error of its own unless the user may not run it.
    return connection.ask("EXEC") instanceof Reply.Error error
        && error.text().contains("without MULTI")
        && allows("MULTI")
        && allows("EXEC")
        && allows("WATCH", temporary);
  }

  /**
   * UNLINK frees the old value in the background, whereas RENAME alone would block the Redis. The
   * temporary key is watched, because its eviction would leave only the UNLINK to take effect.
   */
  private void swap() throws IOException {
    List<List<?>> commands = new ArrayList<>();
    commands.add(List.of("MULTI"));
    // Renaming a key to itself fails if it is missing, and unlike EXISTS needs no further right.
    boolean exists = connection.ask("RENAME", temporary, temporary).equals(Reply.OK);
    if (exists) {
      commands.add(List.of("UNLINK", key.name()));
      commands.add(List.of("RENAME", temporary, key.name()));
      if (key.expiryMillis() != Part.NO_EXPIRY) {
        commands.add(List.of("PEXPIREAT", key.name(), key.expiryMillis()));
      }
    }
    ErrorReplyException refusal = connection.firstErrorOf(commands);
    Reply results = connection.ask("EXEC"); // Also ends the WATCH.
    if (refusal != null) {
      throw refusal;
    } else if (!exists || Replies.isNull(results)) {
      throw lost();
    }
    for (Reply result : Replies.items(results)) {
      Replies.checked(result);
    }
  }

  private void rename(boolean overwrites) throws IOException {
    if (key.expiryMillis() != Part.NO_EXPIRY) {
      connection.call("PEXPIREAT", temporary, key.expiryMillis());
    }
    Reply reply;
    try {
      reply = connection.call(overwrites ? "RENAME" : "RENAMENX", temporary, key.name());
    } catch (ErrorReplyException e) {
      throw isMissingKey(e) ? lost() : e;
    }
    if (reply.equals(Reply.ZERO)) {
      throw new TornCopyException("a client of the target created the key during its copy");
    }
  }

  private static boolean isMissingKey(ErrorReplyException error) {
    return error.text().startsWith("ERR no such key");
  }

  private static void requireIntact(Reply changedKeys) throws IOException {
    if (Replies.number(changedKeys) == 0) {
      throw lost();
    }
  }

  private static TornCopyException lost() {
    return new TornCopyException("the target evicted or deleted the key's temporary copy");
  }

  /** If the Redis refuses, the next scan removes the key. */
  private void removeTemporaryKey(IOException cause) throws IOException {
    try {
      connection.ask("UNLINK", temporary);
    } catch (LinkException e) {
      e.addSuppressed(cause);
      throw e;
    }
  }
}
