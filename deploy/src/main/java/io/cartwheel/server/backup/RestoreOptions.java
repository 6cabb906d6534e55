package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.Key;
import java.util.Arrays;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a restore is to do.
 *
 * @param prefix of the keys to restore; empty for all
 * @param databases to restore; empty for all
 * @param skipped the definitions to leave as they are
 * @param resumes whether it continues an interrupted restore
 * @param part of the ring, if several processes share the restore
 * @param skipsUnfit whether it deletes or overwrites keys although some of the backup do not fit
 * @param isOneKey whether the prefix is the whole name of the only key to restore
 * @param asked which of {@link Kind#RISKY} it restores even beside existing data
 * @param intoDatabase which gets the keys of the only selected database; null for their own
 */
public record RestoreOptions(
    Mode mode,
    byte[] prefix,
    SortedSet<Integer> databases,
    Set<Kind> skipped,
    boolean resumes,
    RingPart part,
    boolean skipsUnfit,
    boolean isOneKey,
    Set<Kind> asked,
    @Nullable Integer intoDatabase) {
  /** Selects a whole backup. */
  static final RestoreOptions EVERYTHING =
      new RestoreOptions(
          Mode.EMPTY, new byte[0], new TreeSet<>(), Set.of(), false, RingPart.WHOLE, false, false);

  public RestoreOptions {
    if (intoDatabase != null && databases.size() != 1) {
      throw new IllegalArgumentException("only one database can be restored into another");
    }
  }

  /** Restores each key into its own database. */
  public RestoreOptions(
      Mode mode,
      byte[] prefix,
      SortedSet<Integer> databases,
      Set<Kind> skipped,
      boolean resumes,
      RingPart part,
      boolean skipsUnfit,
      boolean isOneKey) {
    this(mode, prefix, databases, skipped, resumes, part, skipsUnfit, isOneKey, Set.of(), null);
  }

  /** What becomes of the keys that the target has, as far as they are selected. */
  public enum Mode {
    /** There must be none. */
    EMPTY,
    /** They stay, and the backup adds the others. */
    MERGE,
    /** Those that the backup has are replaced, and the others stay. */
    OVERWRITE,
    /** They are deleted first. */
    REPLACE;

    boolean destroysKeys() {
      return this == OVERWRITE || this == REPLACE;
    }
  }

  /** The kinds of {@link ClusterDefinitions}. */
  public enum Kind {
    KEYSPACES,
    FUNCTIONS,
    SCRIPTS,
    USERS,
    /** The keyspaces that would lower the consistency level of some keys, or stop syncing them. */
    LEVELS;

    /** Beside existing data, these could bring back a revoked login or weaken a promise. */
    public static final Set<Kind> RISKY = Set.of(USERS, LEVELS);
  }

  public RestoreOptions forPart(RingPart other) {
    return new RestoreOptions(
        mode,
        prefix,
        databases,
        skipped,
        resumes,
        other,
        skipsUnfit,
        isOneKey,
        asked,
        intoDatabase);
  }

  /**
   * ClusterDefinitions belong to the whole cluster. So a restore of some keys leaves them alone,
   * and so do all parts but the first.
   */
  boolean restores(Kind kind, Set<Kind> allSkipped) {
    return selectsAll() && part.isFirst() && !allSkipped.contains(kind);
  }

  /** Whether all parts together select every key. */
  boolean selectsAll() {
    return !isOneKey && prefix.length == 0 && databases.isEmpty();
  }

  boolean selects(int database) {
    return databases.isEmpty() || databases.contains(database);
  }

  boolean selects(int database, byte[] key) {
    return selects(database)
        && (isOneKey ? key.length == prefix.length : key.length >= prefix.length)
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length)
        && part.includes(key);
  }

  /** The target's database for a selected one of the backup. */
  int targetOf(int database) {
    return intoDatabase == null ? database : intoDatabase;
  }

  /** Whether a database of the target gets keys. */
  boolean writesTo(int database) {
    return intoDatabase == null ? selects(database) : database == intoDatabase;
  }

  /** The backup's name for a key that is written to the target. */
  Key originOf(Key written) {
    return intoDatabase == null ? written : new Key(databases.first(), written.bytes());
  }

  /** A record of the backup as the target gets it; null if it is not selected. */
  @Nullable StoredPart toWrite(StoredPart stored) {
    if (!selects(stored.database(), stored.key())) {
      return null;
    }
    return intoDatabase == null
        ? stored
        : new StoredPart(intoDatabase, stored.key(), stored.part());
  }
}
