package io.cartwheel.cluster.format;

import org.jspecify.annotations.Nullable;

/**
 * What a data directory records of the cluster version. Neither number ever falls.
 *
 * @param active the node sends and stores the formats of this version
 * @param required the directory may hold formats of this version, so only a build that supports it
 *     may open it. Above {@code active} while an upgrade is being finalized
 */
public record StoredVersion(int active, int required) {
  public StoredVersion {
    if (active < 1 || required < active) {
      throw new IllegalArgumentException("cluster version " + active + " of " + required);
    }
  }

  /** With no finalization under way. */
  public static StoredVersion at(int version) {
    return new StoredVersion(version, version);
  }

  /** The later of each number. */
  public StoredVersion merge(StoredVersion other) {
    return new StoredVersion(Math.max(active, other.active), Math.max(required, other.required));
  }

  /** Why a build must not open the directory, and what to do instead; null if it may. */
  public @Nullable String refusal(VersionRange build) {
    if (required > build.newest()) {
      return ("the data directory needs cluster version %d, but this build supports %s: the upgrade"
              + " was finalized and cannot be rolled back; start a release that supports version %d")
          .formatted(required, build, required);
    }
    if (active < build.oldest()) {
      return ("the data directory is at cluster version %d, but this build supports %s; first run a"
              + " release that supports both %d and a later version on all nodes, and RING UPGRADE"
              + " FINALIZE")
          .formatted(active, build, active);
    }
    return null;
  }
}
