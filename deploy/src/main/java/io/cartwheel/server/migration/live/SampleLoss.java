package io.cartwheel.server.migration.live;

import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.rdb.ValueKind;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tells a cluster that has lost its keys from one whose clients have deleted a few. Each type is
 * judged by itself, since the sample has as many keys of a rare, busy type as of all the others. So
 * is each database, since FLUSHDB empties only one.
 */
final class SampleLoss {
  /** Fewer missing keys than this may be the work of clients, even if no other key is left. */
  private static final int MIN_LOST_KEYS = 16;

  /** Some keys return after a flush, since the source goes on writing. */
  private static final int LOST_PER_PRESENT_KEY = 9;

  private final Map<KeyName, ValueKind> present = new HashMap<>();

  /** The target has a key that was sampled without regard to that. */
  void onPresent(KeyName key, ValueKind kind) {
    present.put(key, kind);
  }

  /** Returns those of the missing keys that show a loss; none if clients can explain them. */
  List<KeyName> lostAmong(Map<KeyName, ValueKind> missing) {
    Set<KeyName> lost = new LinkedHashSet<>(judge(missing, present));
    for (int database : missing.keySet().stream().map(KeyName::database).distinct().toList()) {
      lost.addAll(judge(within(database, missing), within(database, present)));
    }
    return List.copyOf(lost);
  }

  private static Map<KeyName, ValueKind> within(int database, Map<KeyName, ValueKind> keys) {
    Map<KeyName, ValueKind> selected = new LinkedHashMap<>(keys);
    selected.keySet().removeIf(key -> key.database() != database);
    return selected;
  }

  private static List<KeyName> judge(
      Map<KeyName, ValueKind> missing, Map<KeyName, ValueKind> present) {
    // A cut-over has just copied the unannounced types again, so they say nothing of the others.
    long survivors =
        present.values().stream()
            .filter(kind -> UnannouncedChanges.isAlwaysAnnounced(DataTypes.of(kind)))
            .count();
    boolean isAllLost = missing.size() >= LOST_PER_PRESENT_KEY * survivors;
    List<KeyName> lost =
        missing.entrySet().stream()
            .filter(one -> isAllLost || isLost(one.getValue(), missing, present))
            .map(Map.Entry::getKey)
            .toList();
    return lost.size() >= MIN_LOST_KEYS ? lost : List.of();
  }

  private static boolean isLost(
      ValueKind kind, Map<KeyName, ValueKind> missing, Map<KeyName, ValueKind> present) {
    return Collections.frequency(missing.values(), kind)
        >= LOST_PER_PRESENT_KEY * Collections.frequency(present.values(), kind);
  }
}
