package io.cartwheel.cluster.ring;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a node tells its peers of its settings. Fixed while its process runs, and free of secrets.
 *
 * @param engine the name of its main storage engine
 * @param isDurable whether its rows outlast a restart
 * @param clusterWide the settings that must be the same on all members, as canonical text by name
 */
public record SharedSettings(
    String engine, boolean isDurable, SortedMap<String, String> clusterWide) {
  /** Of a node whose host supplies a durable engine, and no settings to compare. */
  public static final SharedSettings UNSPECIFIED = new SharedSettings("", true, new TreeMap<>());

  public SharedSettings {
    clusterWide = Collections.unmodifiableSortedMap(new TreeMap<>(clusterWide));
  }
}
