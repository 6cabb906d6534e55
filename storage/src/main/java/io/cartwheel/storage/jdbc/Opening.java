package io.cartwheel.storage.jdbc;

import io.cartwheel.storage.GuardedStore;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Opens the tables of a data directory. A node whose rows vanish while its identity stays would
 * answer for rows that it does not have; so directory and tables know each other.
 *
 * <pre>
 * data/rows.db   a file of SQLite, with the tables
 * data/FILE      a {@link Claim} of the tables in it
 * data/SERVER    a {@link Claim} of tables on a server
 * </pre>
 *
 * <p>Where there is a file, and the settings now name a server, its rows go there, and the file is
 * removed. That is how a copy gets there, which is always a file. The other way a node gets its
 * rows from the others.
 */
final class Opening {
  private static final String ROWS = "rows.db";
  private static final String FILE = "FILE";
  private static final String SERVER = "SERVER";

  private final Path directory;
  private final Path data;
  private final List<Table> tables;
  private final JdbcSettings settings;

  private Opening(Path directory, Path data, List<Table> tables, JdbcSettings settings) {
    this.directory = directory;
    this.data = data;
    this.tables = tables;
    this.settings = settings;
  }

  /**
   * Opens or creates tables.
   *
   * @param directory for messages
   * @throws StorageException where they are damaged, or another directory's, or hold a table that
   *     is not asked for, or the database does not let us in
   */
  static JdbcFiles open(Path directory, Path data, List<Table> tables, JdbcSettings settings) {
    Opening opening = new Opening(directory, data, tables, settings);
    try {
      return settings.isFile() ? opening.openFile() : opening.openServer();
    } catch (IOException e) {
      throw StorageException.damaged(directory, String.valueOf(e.getMessage()), e);
    }
  }

  private JdbcFiles openFile() throws IOException {
    Claim onServer = Claim.read(data.resolve(SERVER));
    if (onServer != null && onServer.isMade()) {
      throw new StorageException(
          directory
              + " has its rows on a database server; set storage.jdbc.url as it was, or empty the"
              + " directory: the node then gets all rows from the others");
    }
    return openFile(Claim.read(data.resolve(FILE)));
  }

  private JdbcFiles openFile(@Nullable Claim known) throws IOException {
    if (known != null && known.isMade() && !Files.exists(data.resolve(ROWS))) {
      throw new IOException(ROWS + " is missing");
    }
    Claim claim = known == null ? Claim.fresh().write(data, FILE) : known;
    JdbcSettings own = settings.ofFile();
    String url = own.url() + data.resolve(ROWS).toAbsolutePath();
    try {
      SqliteFile.prepare(data.resolve(ROWS));
      return finish(new Register(directory, own, tables).open(url, claim, data), claim, FILE);
    } catch (DatabaseFailure e) {
      throw StorageException.damaged(directory, String.valueOf(e.getMessage()), e);
    }
  }

  private JdbcFiles openServer() throws IOException {
    Claim known = Claim.read(data.resolve(SERVER));
    Claim claim = known == null ? Claim.fresh().write(data, SERVER) : known;
    try {
      Register register = new Register(directory, settings, tables);
      return finish(register.open(settings.url(), claim, data), claim, SERVER);
    } catch (DatabaseFailure e) {
      throw new StorageException(
          directory
              + " cannot be opened, its database says: "
              + e.getMessage()
              + "; see to that, or to storage.jdbc.*",
          e);
    }
  }

  /** Sees to it that the next opening finds the tables made. */
  private JdbcFiles finish(JdbcFiles files, Claim claim, String name) throws IOException {
    boolean done = false;
    try {
      if (name.equals(SERVER)) {
        Claim inFile = Claim.read(data.resolve(FILE));
        if (!claim.isMade() && inFile != null && inFile.isMade()) {
          moveFromFile(inFile, files);
        }
      }
      if (!claim.isMade()) {
        claim.made().write(data, name);
      }
      if (name.equals(SERVER)) {
        removeFile();
      }
      done = true;
      return files;
    } finally {
      if (!done) {
        files.close();
      }
    }
  }

  private void moveFromFile(Claim inFile, JdbcFiles server) throws IOException {
    JdbcFiles file = openFile(inFile);
    try {
      for (Table table : tables) {
        try (StorageIterator rows = file.iterate(table, null, null)) {
          server.put(table, GuardedStore.operations(table, rows));
        }
      }
    } finally {
      file.close();
    }
  }

  /** The claim goes first: without it the rest is nothing. */
  private void removeFile() throws IOException {
    for (String name : List.of(FILE, ROWS, ROWS + "-wal", ROWS + "-shm")) {
      Files.deleteIfExists(data.resolve(name));
    }
  }
}
