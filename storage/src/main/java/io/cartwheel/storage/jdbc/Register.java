package io.cartwheel.storage.jdbc;

import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The table that says whose the others are, and which there are:
 *
 * <pre>
 * PREFIX_register   id, format, openings, last change, and a line for each table
 * PREFIX_t_TABLE    the rows of a table; a dash in its name is an underscore here
 * PREFIX_n_TABLE    what they were while snapshots are open
 * </pre>
 */
final class Register {
  private static final int FORMAT = 1;

  private static final String ID = "id";
  private static final String FORMAT_NAME = "format";
  private static final String OPENINGS = "openings";
  private static final String TABLE = "table ";
  private static final Map<String, String> FIRST_ENTRIES =
      Map.of(FORMAT_NAME, "" + FORMAT, OPENINGS, "0", RollbackWatch.ENTRY, RollbackWatch.NO_CHANGE);

  /** The shortest limit is PostgreSQL's, which cuts longer names without a word. */
  private static final int LONGEST_NAME = 63;

  /** An opening may make so many changes, as a power of two. */
  private static final int CHANGE_BITS = 40;

  private final Path directory;
  private final JdbcSettings settings;
  private final List<Table> tables;
  private final Dialect dialect;
  private final String name;

  Register(Path directory, JdbcSettings settings, List<Table> tables) {
    this.directory = directory;
    this.settings = settings;
    this.tables = tables;
    this.dialect = Dialect.of(settings.url());
    this.name = settings.prefix() + "_register";
  }

  /**
   * Opens the tables, and creates those that are not there. Where the claim is not made yet, they
   * are empty.
   *
   * @throws StorageException where they are not those of the claim, or hold a table that is not
   *     asked for
   * @throws DatabaseFailure where the database does not do as it is told
   */
  JdbcFiles open(String url, Claim claim, Path data) throws IOException {
    RollbackWatch watch =
        dialect == Dialect.SQLITE
            ? null
            : new RollbackWatch(directory, data, name, !claim.isMade());
    long known = watch == null ? 0 : watch.committed() >> CHANGE_BITS;
    Database database = Database.open(directory, url, settings);
    boolean opened = false;
    try {
      long openings = database.read(connection -> check(connection, claim, known));
      Map<Table, JdbcFiles.TableNames> names = new LinkedHashMap<>();
      for (Table table : tables) {
        names.put(table, namesOf(table));
      }
      JdbcFiles files =
          new JdbcFiles(
              database,
              names,
              openings << CHANGE_BITS,
              connection -> requireLast(connection, openings),
              dialect == Dialect.SQLITE
                  ? new SqliteSpace(
                      database,
                      Path.of(url.substring(JdbcSettings.FILE_URL.length())),
                      names.values())
                  : new ServerSpace(database, names.values()));
      files.clean(!claim.isMade());
      if (watch != null) {
        files.startWatch(watch);
      }
      opened = true;
      return files;
    } finally {
      if (!opened) {
        database.close();
      }
    }
  }

  /** Returns the number of this opening, above the last one that the directory knows. */
  private long check(Connection connection, Claim claim, long known) throws SQLException {
    dialect.requireDurable(connection);
    if (!exists(connection, name)) {
      if (claim.isMade()) {
        throw lost("its tables are gone");
      }
      execute(connection, dialect.createRegister(name));
    }
    Map<String, String> entries = read(connection);
    String id = entries.get(ID);
    if (id == null && claim.isMade()) {
      throw lost("its tables are empty");
    }
    if (id == null) {
      add(connection, ID, claim.id());

    } else if (!id.equals(claim.id())) {
      throw claim.isMade() ? lost("there are those of another node") : taken();
    } else if (Integer.parseInt(entries.getOrDefault(FORMAT_NAME, "" + FORMAT)) > FORMAT) {
      throw new StorageException(
          directory
              + " has tables of format "
              + entries.get(FORMAT_NAME)
              + ", this release reads up to "
              + FORMAT
              + "; use the release that wrote them or a later one");
    }
    // An earlier release, or a crash in the first opening, can have left any of them out.
    for (Map.Entry<String, String> entry : FIRST_ENTRIES.entrySet()) {
      if (!entries.containsKey(entry.getKey())) {
        add(connection, entry.getKey(), entry.getValue());
      }
    }
    checkTables(connection, entries);
    return countOpening(connection, entries, known);
  }

  private void checkTables(Connection connection, Map<String, String> entries) throws SQLException {
    for (String entry : entries.keySet()) {
      if (entry.startsWith(TABLE)
          && tables.stream().noneMatch(table -> entry.equals(TABLE + table.name()))) {
        throw StorageException.unknownTable(directory, entry.substring(TABLE.length()));
      }
    }
    for (Table table : tables) {
      JdbcFiles.TableNames its = namesOf(table);
      if (!entries.containsKey(TABLE + table.name())) {
        create(connection, its);
        add(connection, TABLE + table.name(), its.rows());
      } else if (!exists(connection, its.rows()) || !exists(connection, its.notes())) {
        throw lost("its table " + its.rows() + " or " + its.notes() + " is gone");
      }
    }
  }

  /** An earlier try may have made them; there is nothing in them then. */
  private void create(Connection connection, JdbcFiles.TableNames its) throws SQLException {
    execute(connection, dialect.createRows(its.rows()));
    execute(connection, dialect.createNotes(its.notes()));
    try (Statement query = connection.createStatement();
        ResultSet found = query.executeQuery("SELECT k FROM " + its.rows() + " LIMIT 1")) {
      if (found.next()) {
        throw taken();
      }
    }
  }

  private long countOpening(Connection connection, Map<String, String> entries, long known)
      throws SQLException {
    long openings = 1 + Math.max(known, Long.parseLong(entries.getOrDefault(OPENINGS, "0")));
    try (PreparedStatement update =
        connection.prepareStatement("UPDATE " + name + " SET value = ? WHERE name = ?")) {
      update.setString(1, "" + openings);
      update.setString(2, OPENINGS);
      update.executeUpdate();
    }
    return openings;
  }

  /**
   * A copy of the data directory has the same claim, and its process would write to the same
   * tables.
   */
  private void requireLast(Connection connection, long openings) throws SQLException {
    if (!("" + openings).equals(read(connection).get(OPENINGS))) {
      throw new DatabaseFailure("another process has opened the same tables since");
    }
  }

  private JdbcFiles.TableNames namesOf(Table table) {
    String own = table.name().replace('-', '_');
    JdbcFiles.TableNames names =
        new JdbcFiles.TableNames(settings.prefix() + "_t_" + own, settings.prefix() + "_n_" + own);
    if (names.rows().length() > LONGEST_NAME) {
      throw new StorageException(
          directory
              + " needs a table "
              + names.rows()
              + " in its database, which is too long a name; set a shorter"
              + " storage.jdbc.table-prefix");
    }
    return names;
  }

  private StorageException lost(String what) {
    return new StorageException(
        directory
            + " does not find its rows in its database, "
            + what
            + "; set storage.jdbc.url and table-prefix as they were, or restore the database, or"
            + " empty the directory: the node then gets all rows from the others");
  }

  private StorageException taken() {
    return new StorageException(
        directory
            + " is new, and its database has tables "
            + settings.prefix()
            + "_* of another one; set a storage.jdbc.table-prefix of its own, or drop them");
  }

  private Map<String, String> read(Connection connection) throws SQLException {
    Map<String, String> entries = new TreeMap<>();
    try (Statement query = connection.createStatement();
        ResultSet found = query.executeQuery("SELECT name, value FROM " + name)) {
      while (found.next()) {
        entries.put(found.getString(1), found.getString(2));
      }
    }
    return entries;
  }

  private void add(Connection connection, String entry, String value) throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO " + name + " (name, value) VALUES (?, ?)")) {
      insert.setString(1, entry);
      insert.setString(2, value);
      insert.executeUpdate();
    }
  }

  private static void execute(Connection connection, String statement) throws SQLException {
    try (Statement one = connection.createStatement()) {
      one.execute(statement);
    }
  }

  private static boolean exists(Connection connection, String table) throws SQLException {
    try (ResultSet found =
        connection
            .getMetaData()
            .getTables(connection.getCatalog(), connection.getSchema(), table, null)) {
      while (found.next()) {
        // An underscore in a pattern stands for any character.
        if (table.equals(found.getString("TABLE_NAME"))) {
          return true;
        }
      }
      return false;
    }
  }
}
