package io.cartwheel.server.backup;

import java.util.Arrays;
import java.util.Set;
import java.util.SortedSet;

/**
 * What a restore is to do.
 *
 * @param prefix of the keys to restore; empty for all
 * @param databases to restore; empty for all
 * @param skipped the definitions to leave as they are
 * @param resumes whether it continues an interrupted restore
 */
public record RestoreOptions(
    Mode mode, byte[] prefix, SortedSet<Integer> databases, Set<Kind> skipped, boolean resumes) {
  /** What becomes of the keys that the target has, as far as they are selected. */
  public enum Mode {
    /** There must be none. */
    EMPTY,
    /** They stay, and the backup adds the others. */
    MERGE,
    /** Those that the backup has are replaced, and the others stay. */
    OVERWRITE,
    /** They are deleted first. */
    REPLACE
  }

  /** The kinds of {@link Definitions}. */
  public enum Kind {
    KEYSPACES,
    FUNCTIONS,
    SCRIPTS,
    USERS
  }

  boolean selectsAll() {
    return prefix.length == 0 && databases.isEmpty();
  }

  boolean selects(int database) {
    return databases.isEmpty() || databases.contains(database);
  }

  boolean selects(int database, byte[] key) {
    return selects(database)
        && key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }
}
