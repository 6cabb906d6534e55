package io.cartwheel.resp.command.session;

import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.VersionVector;
import java.util.List;

/**
 * The version of a key that WATCH has seen.
 *
 * @param dots of its live values
 */
public record KeyVersion(VersionVector context, List<Dot> dots) {
  public static KeyVersion of(Reading reading) {
    return new KeyVersion(reading.context(), dotsOf(reading));
  }

  /**
   * Whether another read shows the same version. A value that has expired is a change, as in Redis,
   * and so is one that came and went. A context that has shrunk is none: it was truncated, or a
   * tombstone was purged.
   */
  public boolean matches(Reading other) {
    boolean isString = other.exists() && !other.live().get(0).isCollection();
    return dots.equals(dotsOf(other)) && (isString || context.covers(other.context()));
  }

  private static List<Dot> dotsOf(Reading reading) {
    return reading.live().stream().map(Sibling::dot).toList();
  }
}
