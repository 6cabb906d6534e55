package io.cartwheel.storage.jdbc;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.Set;

/** What an exception of a driver means. */
final class Failures {
  /** The server goes down, comes up, has no connection left, or has ended an idle session. */
  private static final Set<String> UNAVAILABLE_STATES =
      Set.of("57P01", "57P02", "57P03", "53300", "57P05", "25P03", "25P04");

  /**
   * Of MariaDB and MySQL, which give many of them no state of their own: too many connections, of
   * all or of this user; no server there, gone away, lost; going down; connection was killed. And
   * MySQL's offline mode and idle timeout. And SQLite's 5: another program has locked the file.
   */
  private static final Set<Integer> UNAVAILABLE_CODES =
      Set.of(1040, 1203, 2002, 2003, 2006, 2013, 1053, 1927, 3032, 4031, 5);

  /** The server is there, but refuses a statement for a reason that passes. */
  private static final Set<String> REFUSED_STATES =
      Set.of(
          "25006", // read-only, as a standby is
          "53000", // insufficient resources
          "53100", // disk full
          "53200", // out of memory
          "53400", // a configured limit is reached
          "55P03", // lock timeout
          "57014"); // canceled, or statement timeout

  private static final int SQLITE_FULL = 13;

  /** The same for MariaDB and MySQL. */
  private static final Set<Integer> REFUSED_CODES =
      Set.of(
          1021, // disk full
          1114, // table full, which is how InnoDB reports a full disk
          1037, // out of memory
          1041, // out of resources
          1135, // no thread
          1206, // lock table full
          1637, // too many transactions
          1226, // a limit of the user is reached
          1290, // read_only is set
          1792, // read-only transaction
          1836, // read-only mode
          1317, // KILL QUERY
          1969, // max_statement_time
          3024, // MySQL's max_execution_time
          1412, // the table has been rebuilt
          1615); // the statement must be prepared again

  /** MariaDB's wrapper for an error of the system; the message has the system's number. */
  private static final int ENGINE_ERROR_CODE = 1030;

  /**
   * A row is longer than {@code max_allowed_packet}: MariaDB hangs up, and would do so again until
   * that is set higher.
   */
  private static final int TOO_LONG_CODE = 1153;

  /** Two transactions were in each other's way. */
  private static final Set<String> COLLISION_STATES = Set.of("40001", "40P01");

  private static final Set<Integer> COLLISION_CODES = Set.of(1213, 1205);

  private Failures() {}

  /** Whether the database cannot be reached now, and the same may work later. */
  static boolean isUnavailable(SQLException failure) {
    for (Throwable e = failure; e instanceof SQLException sql; e = e.getCause()) {
      String state = stateOf(sql);
      if (sql.getErrorCode() == TOO_LONG_CODE) {
        return false;
      }
      if (sql instanceof SQLTransientConnectionException
          || state.startsWith("08")
          || UNAVAILABLE_STATES.contains(state)
          || UNAVAILABLE_CODES.contains(sql.getErrorCode())) {
        return true;
      }
    }
    return false;
  }

  /** Whether the server has refused a statement that may succeed later, while others still do. */
  static boolean isRefusedForNow(SQLException failure) {
    for (Throwable link : failure) {
      if (link instanceof SQLException e
          && (REFUSED_STATES.contains(stateOf(e))
              || REFUSED_CODES.contains(e.getErrorCode())
              || (e.getErrorCode() == ENGINE_ERROR_CODE && reason(e).contains("error 28 "))
              || isLocalDiskFull(e))) {
        return true;
      }
    }
    return isCollision(failure);
  }

  /** Whether SQLite has found the disk of this machine full. */
  static boolean isLocalDiskFull(SQLException failure) {
    return failure.getSQLState() == null && failure.getErrorCode() == SQLITE_FULL;
  }

  /** Whether no connection was free in time, though none has failed. */
  static boolean isPoolTimeout(SQLException failure) {
    return failure instanceof SQLTransientConnectionException
        && failure.getSQLState() == null
        && failure.getCause() == null;
  }

  /** Whether the same transaction is to be begun once more at once. */
  static boolean isCollision(SQLException failure) {
    for (SQLException e = failure; e != null; e = e.getNextException()) {
      if (COLLISION_STATES.contains(stateOf(e)) || COLLISION_CODES.contains(e.getErrorCode())) {
        return true;
      }
    }
    return false;
  }

  private static String stateOf(SQLException failure) {
    String state = failure.getSQLState();
    return state == null ? "" : state;
  }

  /** What the database said, in one line: of a pool that waited in vain, what it waited for. */
  static String reason(SQLException failure) {
    Throwable said = failure;
    if (failure instanceof SQLTransientConnectionException && failure.getCause() != null) {
      said = failure.getCause();
    } else if (failure.getNextException() != null) {
      said = failure.getNextException();
    }
    return String.valueOf(said.getMessage()).replaceAll("\\s+", " ").trim();
  }
}
