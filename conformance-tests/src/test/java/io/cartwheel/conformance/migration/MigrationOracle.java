package io.cartwheel.conformance.migration;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.migration.InProcessTools.Options;
import io.cartwheel.conformance.migration.RandomKeys.Key;
import io.cartwheel.server.migration.sink.OnConflict;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Judges the target's keys after a migration.
 *
 * @param foreign the target's keys before the migration
 * @param followed the source's keys that an export may have followed
 */
@NullMarked
record MigrationOracle(Options options, Map<Key, String> foreign, Set<Key> followed) {
  boolean isSelected(Key key) {
    return key.name().startsWith(options.prefix())
        && (options.databases().isEmpty() || options.databases().contains(key.database()));
  }

  List<String> violations(int sourcePort, int targetPort, boolean hasSucceeded) throws IOException {
    Map<Key, String> source = RandomKeys.readAll(sourcePort);
    Map<Key, String> target = RandomKeys.readAll(targetPort);
    assertTrue(source.keySet().stream().anyMatch(this::isSelected));
    return Stream.of(source, target, foreign)
        .flatMap(keys -> keys.keySet().stream())
        .distinct()
        .filter(key -> !isAllowed(key, source.get(key), target.get(key), hasSucceeded))
        .map(key ->
            "%n%s: source %.300s, target %.300s, before %s"
                .formatted(key, source.get(key), target.get(key), foreign.get(key)))
        .toList();
  }

  private boolean isAllowed(
      Key key, @Nullable String atSource, @Nullable String atTarget, boolean hasSucceeded) {
    boolean isUntouched = Objects.equals(atTarget, foreign.get(key));
    boolean isEqualOrReported = Objects.equals(atTarget, atSource) || !hasSucceeded;
    if (key.name().startsWith("cartwheel:")) {
      return !hasSucceeded; // A failure can leave a temporary key or a marker.
    } else if (!isSelected(key)) {
      return isUntouched;
    } else if (!foreign.containsKey(key) || (atSource == null && options.deletesExtra())) {
      return isEqualOrReported;
    }
    // While an export follows, the source's key of this name can come and go.
    boolean mayHaveChanged = followed.contains(key);
    if (options.onConflict() == OnConflict.REPLACE) {
      return atSource != null
          ? isEqualOrReported
          : isUntouched || (mayHaveChanged && isEqualOrReported);
    }
    boolean hidesConflict = atSource != null && options.onConflict() == null && hasSucceeded;
    return isUntouched
        ? !hidesConflict
        : mayHaveChanged && options.deletesExtra() && isEqualOrReported;
  }
}
