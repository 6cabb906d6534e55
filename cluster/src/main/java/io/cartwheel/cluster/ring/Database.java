package io.cartwheel.cluster.ring;

/** The numbers of databases. Keys of different databases are different keys. */
public final class Database {
  /** The databases of clients are numbered from 0 up to this, exclusive. */
  public static final int LIMIT = 1 << 16;

  /** The system database, which no client can select. */
  public static final int SYSTEM = 0xff_ffff;

  /** In a scan: all databases of clients. No key has this number. */
  public static final int ALL = -1;

  private Database() {}

  /**
   * Whether an entry is in a database.
   *
   * @param database a number, or {@link #ALL}
   */
  public static boolean contains(int database, EntryId entry) {
    return database == ALL ? entry.database() != SYSTEM : entry.database() == database;
  }
}
