package io.cartwheel.cluster.version;

/**
 * What readers see of concurrent writes to a key of one {@link KeyType}. Replicas store all
 * siblings whatever the type; a rule only interprets them, and must give the same result at every
 * node. {@link ValueMerges} applies the rules of single values.
 */
public enum MergeRule {
  /** All values are shown. Where a keyspace shows only the newest, HyperLogLogs are united. */
  SIBLINGS,

  /** The latest value of the type is shown, and hides all other values. */
  LATEST,

  /** Each element merges by itself, and the latest head supplies the note. */
  BY_ELEMENT,

  /**
   * The same, but the greatest note stays. A stream's note starts with its last ID, which must not
   * go back: the tombstone of the newest entry can arrive before the rest of its deletion, and the
   * ID would be generated again.
   */
  BY_ELEMENT_WITH_GREATEST_NOTE
}
