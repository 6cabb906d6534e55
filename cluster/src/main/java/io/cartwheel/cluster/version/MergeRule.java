package io.cartwheel.cluster.version;

import java.util.List;

/**
 * What readers see of concurrent writes to a key of one {@link KeyType}. Replicas store all
 * siblings whatever the type; a rule only interprets them, and must give the same result at every
 * node.
 */
public enum MergeRule {
  /** All values are shown. Where a keyspace shows only the newest, HyperLogLogs are united. */
  SIBLINGS {
    @Override
    Sibling showNewest(Sibling newest, Row row, long nowMillis) {
      return HyperLogLogs.united(newest, row, nowMillis);
    }
  },

  /** The latest value of the type is shown, and hides all other values. */
  LATEST {
    @Override
    Reading showConcurrent(VersionVector context, List<Sibling> values, Sibling leading) {
      List<Sibling> hidden =
          values.stream().filter(value -> value.compareDots(leading) != 0).toList();
      return new Reading(context, List.of(leading), hidden);
    }
  },

  /** Each element merges by itself, and the latest head supplies the note. */
  BY_ELEMENT,

  /**
   * The same, but the greatest note stays. A stream's note starts with its last ID, which must not
   * go back: the tombstone of the newest entry can arrive before the rest of its deletion, and the
   * ID would be generated again.
   */
  BY_ELEMENT_WITH_GREATEST_NOTE;

  /** The rule of a sibling's type. */
  public static MergeRule of(Sibling sibling) {
    KeyType type = KeyType.of(sibling.type());
    return type == null ? SIBLINGS : type.mergeRule();
  }

  /** What a row with several siblings shows in a keyspace that wants only the newest. */
  Sibling showNewest(Sibling newest, Row row, long nowMillis) {
    return newest;
  }

  /**
   * What several live values show in a keyspace that keeps siblings.
   *
   * @param leading the latest value of the greatest type; this is that type's rule
   */
  Reading showConcurrent(VersionVector context, List<Sibling> values, Sibling leading) {
    return new Reading(context, values);
  }
}
