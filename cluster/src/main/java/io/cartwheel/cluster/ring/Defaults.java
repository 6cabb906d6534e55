package io.cartwheel.cluster.ring;

import io.cartwheel.cluster.format.Feature;
import org.jspecify.annotations.NullMarked;

/**
 * What a setting means that no file names. A cluster keeps the defaults with which it was founded,
 * so that an upgrade changes none of its settings.
 */
@NullMarked
public enum Defaults {
  /** Before cluster version 9: eventual keys with siblings, everysec, and counts of one node. */
  EVENTUAL,
  /** Transactional keys that take tokens, fsync = always, and counts of the whole cluster. */
  SAFE;

  /** The defaults of a cluster that is founded at this version. */
  public static Defaults ofNewCluster(int clusterVersion) {
    return Feature.TOKENS.isActiveAt(clusterVersion) ? SAFE : EVENTUAL;
  }
}
