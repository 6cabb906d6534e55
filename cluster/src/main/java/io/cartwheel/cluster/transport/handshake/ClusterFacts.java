package io.cartwheel.cluster.transport.handshake;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What all nodes of a cluster must agree on before they talk.
 *
 * @param clusterName the cluster that the nodes belong to
 * @param partitions into which the ring is cut
 * @param settings cluster-wide settings, compared by name; sorted here
 */
public record ClusterFacts(String clusterName, int partitions, List<Setting> settings) {

  /** The most that the settings of all keyspaces may take up in a handshake frame. */
  static final int MAX_SETTINGS_BYTES = 8 * 1024;

  /** A setting that must be the same everywhere, its value in canonical form. */
  public record Setting(String name, String value) {}

  public ClusterFacts {
    settings =
        settings.stream()
            .sorted(Comparator.comparing(Setting::name))
            .collect(Collectors.toUnmodifiableList());
    long bytes = 0;
    for (Setting setting : settings) {
      bytes += utf8(setting.name()) + utf8(setting.value()) + 8;
    }
    if (bytes > MAX_SETTINGS_BYTES) {
      throw new IllegalArgumentException(
          "cluster-wide settings of "
              + bytes
              + " bytes: at most "
              + MAX_SETTINGS_BYTES
              + ", use fewer keyspaces");
    }
  }

  private static int utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }
}
