package io.cartwheel.cluster.site;

import io.cartwheel.cluster.ring.PrefixMap;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a site may not write, for jobs that check before they start.
 *
 * @param reasons empty for the keys that it may write
 */
public record ReadOnlyKeys(PrefixMap<String> reasons) {
  public static final ReadOnlyKeys NONE = new ReadOnlyKeys(PrefixMap.of("", List.of()));

  public boolean isEmpty() {
    return equals(NONE);
  }

  /** Names the key's prefix and the reason; null if the key is writable. */
  public @Nullable String refusalOf(int database, byte[] key) {
    return describe(List.of(reasons.ruleOf(database, key)));
  }

  /** The same for all keys that begin with a prefix. */
  public @Nullable String refusalWithin(int database, byte[] prefix) {
    return describe(reasons.within(database, prefix));
  }

  private static @Nullable String describe(List<PrefixMap.Rule<String>> rules) {
    String text =
        rules.stream()
            .filter(rule -> !rule.value().isEmpty())
            .map(rule -> rule.keys() + " are read-only here: " + rule.value())
            .collect(Collectors.joining("; "));
    return text.isEmpty() ? null : text;
  }
}
