package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.Key;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/** The selected keys of a backup that are beyond the target's limits. */
final class UnfitKeys {
  /** So many show that the target's limits are wrong, and not some keys. It bounds memory too. */
  static final int MAX_KEYS = 10_000;

  /** The hashes of the keys, which can be long. */
  private final Set<Long> hashes = new HashSet<>();

  private UnfitKeys() {}

  /**
   * Names each to the listener. It reads the selected segments, unless the manifest shows that all
   * keys fit. A key that has expired does not count: the restore leaves it out.
   */
  static UnfitKeys find(BackupSelection selection, SiblingChoice siblings, Listener listener)
      throws IOException {
    UnfitKeys unfit = new UnfitKeys();
    KeySizes largest = selection.manifest().largest();
    if (largest != null && siblings.limits().refusalOf(largest) == null) {
      return unfit;
    }
    SegmentReader segments = selection.segments();
    long[] keys = {0};
    segments.forEachFrom(
        0,
        (index, records) -> {
          RecordGroup.forEach(
              records,
              selection.options(),
              (at, group) -> {
                unfit.check(siblings.of(group), siblings, listener);
                keys[0] += group.last().isLast() ? 1 : 0;
              });
          listener.onProgress("checking", segments.range().fractionAfter(index), keys[0]);
          return true;
        });
    return unfit;
  }

  private void check(RecordGroup chosen, SiblingChoice siblings, Listener listener)
      throws IOException {
    String refusal = siblings.limits().refusalOf(chosen.sizes());
    if (refusal == null || chosen.hasExpired(siblings.nowMillis())) {
      return;
    }
    Key key = chosen.first().toKey();
    if (hashes.add(key.hash())) {
      listener.note(StoredPart.nameOf(key) + " does not fit: " + refusal);
    }
    if (hashes.size() > MAX_KEYS) {
      throw new IOException(
          "nothing was restored, because over %d keys do not fit the target; raise its limits, or select other keys with --prefix or --db"
              .formatted(MAX_KEYS));
    }
  }

  int count() {
    return hashes.size();
  }

  boolean include(int database, byte[] key) {
    return !hashes.isEmpty() && hashes.contains(new Key(database, key).hash());
  }
}
