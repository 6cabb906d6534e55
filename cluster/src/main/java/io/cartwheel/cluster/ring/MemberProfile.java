package io.cartwheel.cluster.ring;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a gateway knows of one member's settings.
 *
 * @param client null until the cluster version lets members send them
 */
@NullMarked
public record MemberProfile(SharedSettings shared, @Nullable ClientSettings client) {
  /** The settings of both kinds, by name. */
  public Map<String, String> values() {
    Map<String, String> all = new TreeMap<>(shared.clusterWide());
    if (client != null) {
      all.putAll(client.values());
    }
    return all;
  }
}
