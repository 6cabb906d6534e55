package io.cartwheel.server.backup;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Marks a backup that has under half the keys of its cluster's last good one, as after a mistaken
 * flush. Each further backup is compared with the same good one, until the keys are back or the
 * operator accepts the drop.
 *
 * @param goodId the last good backup
 * @param goodKeys how many keys that has
 */
public record KeyDrop(String goodId, long goodKeys) {
  /** Whether a backup with so many keys needs this mark. */
  boolean appliesTo(long keys) {
    return 2 * keys < goodKeys;
  }

  /** Null for the empty text. */
  static @Nullable KeyDrop parse(String text) {
    String[] words = text.split(" ", 2);
    return words.length < 2 ? null : new KeyDrop(words[0], Long.parseLong(words[1]));
  }

  String text() {
    return goodId + " " + goodKeys;
  }

  /** Tells the operator of the marked backup. */
  public String describe(String id, long keys) {
    return String.format(
        Locale.ROOT,
        "backup %s has %,d keys, under half the %,d of backup %s",
        id,
        keys,
        goodKeys,
        goodId);
  }
}
