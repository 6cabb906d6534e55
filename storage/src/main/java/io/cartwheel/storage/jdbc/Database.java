package io.cartwheel.storage.jdbc;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool;
import io.cartwheel.storage.UnavailableException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Connections to a database, lent for one piece of work each. Tells what can be tried again later
 * from what cannot. Safe for use by all threads.
 */
final class Database implements AutoCloseable {
  /** So often a transaction that collides with another is begun at once. */
  private static final int MOST_COLLISIONS = 5;

  /** So long may a call wait for a connection, and a connection that has been idle be tested. */
  private static final int LOAN_MILLIS = 1_000;

  private static final int MAINTENANCE_MILLIS = 120_000;

  private final Dialect dialect;
  private final HikariDataSource pool;

  private final Outage outage;

  /** Apart from {@link #outage}, so that reads go on while a server only refuses changes. */
  private final Outage changeOutage;

  private volatile Change readCheck = connection -> {};

  private Database(Path directory, Dialect dialect, HikariDataSource pool) {
    this.dialect = dialect;
    this.pool = pool;
    this.outage = new Outage(directory, "cannot be reached");
    this.changeOutage = new Outage(directory, "takes no changes");
  }

  /** What is read with a connection. */
  interface Query<T extends @Nullable Object> {
    T read(Connection connection) throws SQLException;
  }

  /** A transaction; may be begun several times, the last of them counts. */
  interface Change {
    void make(Connection connection) throws SQLException;
  }

  /**
   * Connects.
   *
   * @param directory for messages
   * @param url with a path behind it if it is a file's
   * @throws UnavailableException if nobody is there
   * @throws DatabaseFailure if the database refuses
   */
  static Database open(Path directory, String url, JdbcSettings settings) {
    Dialect dialect = Dialect.of(url);
    HikariConfig config = new HikariConfig();
    config.setPoolName("storage-jdbc");
    config.setDriverClassName(dialect.driver());
    config.setJdbcUrl(Dialect.driverUrl(url));
    for (Map.Entry<String, String> property : dialect.properties().entrySet()) {
      if (!url.contains(property.getKey() + "=")) {
        config.addDataSourceProperty(property.getKey(), property.getValue());
      }
    }
    if (!settings.user().isEmpty()) {
      config.addDataSourceProperty("user", settings.user());
      config.addDataSourceProperty("password", settings.password());
    }
    config.setConnectionInitSql(dialect.firstStatement());
    config.setMaximumPoolSize(settings.connections());
    config.setMinimumIdle(1);
    config.setConnectionTimeout(LOAN_MILLIS);
    config.setValidationTimeout(LOAN_MILLIS);
    // Connects once and keeps the connection, which may take longer than a call waits for one.
    config.setInitializationFailTimeout(1);
    try {
      return new Database(directory, dialect, new HikariDataSource(config));
    } catch (HikariPool.PoolInitializationException failed) {
      SQLException e =
          failed.getCause() instanceof SQLException cause ? cause : new SQLException(failed);
      throw Failures.isUnavailable(e) || Failures.isRefusedForNow(e)
          ? new Outage(directory, "cannot be reached").exception(e)
          : new DatabaseFailure(e);
    }
  }

  /** Sets what each read does first with its connection. */
  void checkReads(Change check) {
    readCheck = check;
  }

  /** Reads; each statement by itself sees what is committed. */
  <T extends @Nullable Object> T read(Query<T> query) {
    boolean isTrial = outage.begin();
    try (Connection connection = pool.getConnection()) {
      readCheck.make(connection);
      T result = query.read(connection);
      outage.onAnswer();
      return result;
    } catch (SQLException e) {
      throw failure(e, outage);
    } finally {
      outage.end(isTrial);
    }
  }

  /** Changes something, as a whole or not at all; it is on the disk when this returns. */
  void change(Change change) {
    boolean isTrial = outage.begin();
    boolean isChangeTrial = false;
    try {
      isChangeTrial = changeOutage.begin();
      boolean isMade = false;
      for (int i = 0; i < MOST_COLLISIONS && !isMade; i++) {
        isMade = tryChange(change);
      }
      if (!isMade) {
        changeOrFail(change);
      }
      outage.onAnswer();
      changeOutage.onAnswer();
    } catch (SQLException e) {
      throw failure(e, changeOutage);
    } finally {
      outage.end(isTrial);
      changeOutage.end(isChangeTrial);
    }
  }

  /** Runs a statement that maintains tables: outside a transaction, and it may take a while. */
  void maintain(String sql) {
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement()) {
      connection.setNetworkTimeout(Runnable::run, MAINTENANCE_MILLIS);
      statement.executeUpdate(sql);
    } catch (SQLException e) {
      // Whatever the reason, the rows are as they were.
      throw changeOutage.exception(e);
    }
  }

  /** Returns false where another transaction was in the way. */
  private boolean tryChange(Change change) throws SQLException {
    try {
      changeOrFail(change);
      return true;
    } catch (SQLException e) {
      if (Failures.isCollision(e)) {
        return false;
      }
      throw e;
    }
  }

  /** Closing a connection rolls back what was not committed. */
  private void changeOrFail(Change change) throws SQLException {
    try (Connection connection = pool.getConnection()) {
      connection.setAutoCommit(false);
      change.make(connection);
      connection.commit();
    }
  }

  Dialect dialect() {
    return dialect;
  }

  int connectionsInUse() {
    return pool.getHikariPoolMXBean().getActiveConnections();
  }

  /**
   * @param onRefusal the outage that begins if the server is there, but refuses the call for now
   */
  private RuntimeException failure(SQLException e, Outage onRefusal) {
    boolean isUnavailable = Failures.isUnavailable(e);
    if (!isUnavailable && !Failures.isRefusedForNow(e)) {
      return new DatabaseFailure(e);
    }
    if (!Failures.isPoolTimeout(e)) {
      // The others are as dead as this one, or lead to a server that is no longer the primary.
      pool.getHikariPoolMXBean().softEvictConnections();
    }
    return (isUnavailable ? outage : onRefusal).onFailure(e);
  }

  @Override
  public void close() {
    pool.close();
  }
}
