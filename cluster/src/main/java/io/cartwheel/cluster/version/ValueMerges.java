package io.cartwheel.cluster.version;

import java.util.List;

/** Applies a type's {@link MergeRule} to the concurrent values in a key's own row. */
final class ValueMerges {
  private ValueMerges() {}

  /** What a row with several siblings shows in a keyspace that wants only the newest. */
  static Sibling shownAsNewest(Sibling newest, Row row, long nowMillis) {
    return KeyType.mergeRuleOf(newest.type()) == MergeRule.SIBLINGS
        ? HyperLogLogs.united(newest, row, nowMillis)
        : newest;
  }

  /**
   * The live values that are hidden in a keyspace that keeps siblings: all but the leading one, or
   * none.
   *
   * @param leading the latest value of the greatest type
   */
  static List<Sibling> hiddenBy(Sibling leading, List<Sibling> values) {
    return KeyType.mergeRuleOf(leading.type()) == MergeRule.LATEST
        ? values.stream().filter(value -> value.compareDots(leading) != 0).toList()
        : List.of();
  }
}
