package io.cartwheel.cluster.ring;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The keyspaces of a cluster; a key belongs to the one with the longest matching prefix. Immutable.
 */
public final class Keyspaces {
  private record Prefixed(byte[] prefix, Keyspace keyspace) {}

  private final List<Prefixed> longestFirst = new ArrayList<>();

  /** What keys belong to that match no longer prefix. */
  private final Keyspace other;

  /** Of the keys of the system database, to which no setting of a keyspace applies. */
  private final Keyspace system;

  /**
   * @param keyspaces including the default one, whose prefix is empty; no prefix twice
   */
  public Keyspaces(List<Keyspace> keyspaces) {
    for (Keyspace keyspace : keyspaces) {
      longestFirst.add(new Prefixed(keyspace.prefix().getBytes(StandardCharsets.UTF_8), keyspace));
    }
    if (keyspaces.stream().map(Keyspace::prefix).distinct().count() != keyspaces.size()) {
      throw new IllegalArgumentException("two keyspaces with the same prefix");
    }
    longestFirst.sort(Comparator.comparingInt((Prefixed p) -> p.prefix.length).reversed());
    if (longestFirst.stream().noneMatch(p -> p.prefix.length == 0)) {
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
    if (entry.database() == Database.SYSTEM) {
      return system;
    }
    byte[] key = entry.key();
    for (int i = 0; i < longestFirst.size() - 1; i++) {
      if (startsWith(key, longestFirst.get(i).prefix)) {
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
    return all().stream()
        .filter(keyspace -> keyspace.prefix().isEmpty() || !keyspace.isAlike(around(keyspace)))
        .toList();
  }

  /** The keyspace with the longest prefix of this one's prefix. */
  private Keyspace around(Keyspace inner) {
    for (Prefixed candidate : longestFirst) {
      String prefix = candidate.keyspace.prefix();
      if (prefix.length() < inner.prefix().length() && inner.prefix().startsWith(prefix)) {
        return candidate.keyspace;
      }
    }
    return other;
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
