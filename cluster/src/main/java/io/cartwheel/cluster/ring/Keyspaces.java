package io.cartwheel.cluster.ring;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The keyspaces of a cluster; a key belongs to the one with the longest matching prefix. Of two
 * with the same prefix, the one that names the key's database wins. Immutable.
 */
public final class Keyspaces {
  private record Prefixed(byte[] prefix, Keyspace keyspace) {
    boolean matches(int database, byte[] key) {
      return (keyspace.database() == Database.ALL || keyspace.database() == database)
          && startsWith(key, prefix);
    }
  }

  private final List<Prefixed> longestFirst = new ArrayList<>();

  /** What keys belong to that match no longer prefix. */
  private final Keyspace other;

  /** Of the keys of the system database, to which no setting of a keyspace applies. */
  private final Keyspace system;

  /**
   * @param keyspaces including the default one, whose prefix is empty; no prefix twice for one
   *     database
   */
  public Keyspaces(List<Keyspace> keyspaces) {
    for (Keyspace keyspace : keyspaces) {
      longestFirst.add(new Prefixed(keyspace.prefix().getBytes(StandardCharsets.UTF_8), keyspace));
    }
    if (keyspaces.stream().map(Keyspace::path).distinct().count() != keyspaces.size()) {
      throw new IllegalArgumentException("two keyspaces with the same prefix");
    }
    longestFirst.sort(
        Comparator.comparingInt((Prefixed p) -> p.prefix.length)
            .thenComparingInt(p -> p.keyspace.database())
            .reversed());
    if (longestFirst.stream().noneMatch(p -> p.matches(Database.ALL, new byte[0]))) {
      throw new IllegalArgumentException("no default keyspace");
    }
    this.other = longestFirst.get(longestFirst.size() - 1).keyspace;
    int majority = greatestN() / 2 + 1;
    this.system =
        new Keyspace(
            "",
            greatestN(),
            majority,
            majority,
            Keyspace.Conflicts.SIBLINGS,
            0,
            Keyspace.Fsync.ALWAYS);
  }

  public Keyspace of(EntryId entry) {
    return entry.database() == Database.SYSTEM
        ? system
        : firstFrom(0, entry.database(), entry.key());
  }

  /** The keyspace of a name if those of single databases are disregarded. */
  public Keyspace inAllDatabases(byte[] key) {
    return firstFrom(0, Database.ALL, key);
  }

  private Keyspace firstFrom(int index, int database, byte[] key) {
    for (int i = index; i < longestFirst.size() - 1; i++) {
      if (longestFirst.get(i).matches(database, key)) {
        return longestFirst.get(i).keyspace;
      }
    }
    return other;
  }

  /** All keyspaces, longest prefix first. */
  public List<Keyspace> all() {
    return longestFirst.stream().map(Prefixed::keyspace).toList();
  }

  /**
   * Those that every node must know: they differ in more than what each node decides for itself
   * from the keyspace that their keys would belong to without them.
   */
  public List<Keyspace> clusterWide() {
    return IntStream.range(0, longestFirst.size())
        .filter(i -> i == longestFirst.size() - 1 || differsFromOuter(i))
        .mapToObj(i -> longestFirst.get(i).keyspace)
        .toList();
  }

  /** Whether, in any database, the keyspace at this index overrides one that is not like it. */
  private boolean differsFromOuter(int index) {
    Prefixed inner = longestFirst.get(index);
    return longestFirst.stream()
        .mapToInt(any -> any.keyspace.database())
        .filter(database -> inner.matches(database, inner.prefix))
        .anyMatch(
            database -> !inner.keyspace.isAlike(firstFrom(index + 1, database, inner.prefix)));
  }

  /** The greatest n: this many owners are written down for each partition. */
  public int greatestN() {
    return longestFirst.stream().mapToInt(p -> p.keyspace.n()).max().orElseThrow();
  }

  private static boolean startsWith(byte[] key, byte[] prefix) {
    if (key.length < prefix.length) {
      return false;
    }
    for (int i = 0; i < prefix.length; i++) {
      if (key[i] != prefix[i]) {
        return false;
      }
    }
    return true;
  }
}
