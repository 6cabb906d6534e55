package io.cartwheel.storage.jdbc;

import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.DiskFullException;
import io.cartwheel.storage.Rollback;
import io.cartwheel.storage.RolledBackException;
import io.cartwheel.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a server has lost committed changes. Every change stores its number in the {@link
 * Register}, and the data directory keeps the number of the last sealed one. Each opening begins
 * above both, so a former primary that returns is behind too. Safe for use by all threads.
 *
 * <pre>
 * data/COMMITTED     the number of a change that the server must have
 * data/ROLLED_BACK   the time of a state to which it has gone back, until that is acknowledged
 * </pre>
 */
final class RollbackWatch implements AutoCloseable {
  /** The register's entry: the number and the time of the last change. */
  static final String ENTRY = "last change";

  static final String NO_CHANGE = "0 0";

  private static final String COMMITTED = "COMMITTED";
  private static final String ROLLED_BACK = "ROLLED_BACK";

  /** A node that serves from its caches would otherwise not ask the server for a long time. */
  private static final int PROBE_SECONDS = 2;

  private record LastChange(long number, long millis) {}

  private final Path directory;
  private final Path data;
  private final String register;

  /** A failover ends all connections, so reads check each one only once. */
  private final Set<Connection> checked =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private final ScheduledExecutorService probes =
      Executors.newSingleThreadScheduledExecutor(RollbackWatch::newThread);

  private volatile long committed;
  private volatile boolean hasLostChanges;
  private volatile @Nullable Rollback rollback;

  /**
   * @param directory for messages
   * @param register the name of that table
   * @param isNew whether the tables are being created, and owe nothing
   */
  RollbackWatch(Path directory, Path data, String register, boolean isNew) throws IOException {
    this.directory = directory;
    this.data = data;
    this.register = register;
    this.committed = isNew || Files.notExists(data.resolve(COMMITTED)) ? 0 : numberIn(COMMITTED);
  }

  private static Thread newThread(Runnable task) {
    Thread thread = new Thread(task, "storage-jdbc-probe");
    thread.setDaemon(true);
    return thread;
  }

  /** The number of the last change that is known to be committed. */
  long committed() {
    return committed;
  }

  /**
   * Looks for a rollback since the last opening, and watches from then on.
   *
   * @param firstChange above {@link #committed}, and above all numbers that the server has seen
   */
  void start(Database database, long firstChange) throws IOException {
    LastChange last = database.read(this::lastChange);
    Path mark = data.resolve(ROLLED_BACK);
    if (last.number < committed) {
      long millis = Files.exists(mark) ? Math.min(numberIn(ROLLED_BACK), last.millis) : last.millis;
      // The mark comes first, because the change below removes the evidence.
      DataDirectory.replace(data, ROLLED_BACK, millis + "\n");
    }
    if (Files.exists(mark)) {
      rollback = new Rollback(numberIn(ROLLED_BACK), this::acknowledge);
    }
    committed = last.number;
    database.change(connection -> record(connection, firstChange));
    onCommitted(firstChange);
    seal();
    database.checkReads(this::checkOnce);
    var _ =
        probes.scheduleWithFixedDelay(
            () -> probe(database), PROBE_SECONDS, PROBE_SECONDS, TimeUnit.SECONDS);
  }

  @Nullable Rollback rollback() {
    return rollback;
  }

  private void acknowledge() {
    try {
      Files.deleteIfExists(data.resolve(ROLLED_BACK));
      DataDirectory.syncDirectory(data);
      rollback = null;
    } catch (IOException e) {
      throw StorageException.failedWrite(directory, e);
    }
  }

  /** Within the transaction of a change: checks the server, and stores the change's number. */
  void record(Connection connection, long change) throws SQLException {
    check(connection);
    try (PreparedStatement update =
        connection.prepareStatement("UPDATE " + register + " SET value = ? WHERE name = ?")) {
      update.setString(1, change + " " + System.currentTimeMillis());
      update.setString(2, ENTRY);
      update.executeUpdate();
    }
  }

  void onCommitted(long change) {
    committed = change;
  }

  /** To be called before the write log forgets the committed rows. */
  void seal() throws IOException {
    try {
      DataDirectory.replace(data, COMMITTED, committed + "\n");
    } catch (IOException e) {
      DiskFullException.requireRoom(data, 1);
      throw e;
    }
  }

  /**
   * Does not wait for the server.
   *
   * @throws RolledBackException if any call or probe has found changes missing
   */
  void requireNoLoss() {
    if (hasLostChanges) {
      throw new RolledBackException(directory);
    }
  }

  private void probe(Database database) {
    try {
      database.read(connection -> {
        check(connection);
        return true;
      });
    } catch (StorageException | DatabaseFailure e) {
      // The store's own calls report an outage or a loss.
    }
  }

  private void checkOnce(Connection pooled) throws SQLException {
    requireNoLoss();
    Connection connection = pooled.unwrap(Connection.class);
    if (!checked.contains(connection)) {
      check(pooled);
      checked.add(connection);
    }
  }

  private void check(Connection connection) throws SQLException {
    // Read before the query, which may miss a change that commits meanwhile.
    long expected = committed;
    if (lastChange(connection).number < expected) {
      // A standby that is still read-only refuses this, which counts as an outage: it may catch up.
      try (PreparedStatement write =
          connection.prepareStatement("UPDATE " + register + " SET value = value")) {
        write.executeUpdate();
      }
      hasLostChanges = true;
    }
    requireNoLoss();
  }

  private LastChange lastChange(Connection connection) throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement("SELECT value FROM " + register + " WHERE name = ?")) {
      query.setString(1, ENTRY);
      try (ResultSet found = query.executeQuery()) {
        String[] words = (found.next() ? found.getString(1) : NO_CHANGE).split(" ", 2);
        return new LastChange(Long.parseLong(words[0]), Long.parseLong(words[1]));
      }
    }
  }

  private long numberIn(String file) throws IOException {
    try {
      return Long.parseLong(Files.readString(data.resolve(file)).strip());
    } catch (NumberFormatException e) {
      throw new IOException(file + " holds no number", e);
    }
  }

  @Override
  public void close() {
    probes.shutdown();
  }
}
