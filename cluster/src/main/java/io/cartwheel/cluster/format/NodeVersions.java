package io.cartwheel.cluster.format;

import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a node tells its peers of cluster versions: its build's range, and what is on its disk. */
public record NodeVersions(VersionRange supported, StoredVersion stored) {
  /** Of this build on an empty data directory. */
  public static final NodeVersions FRESH =
      new NodeVersions(DataFormat.SUPPORTED, StoredVersion.at(DataFormat.SUPPORTED.oldest()));

  /** Why two nodes must not exchange messages, in words that both understand; null if they may. */
  public @Nullable String conflict(String self, NodeVersions theirs, String peer) {
    // The reasons that need an operator come first.
    return Stream.of(
            unsupported(self, theirs.stored.active(), peer),
            theirs.unsupported(peer, stored.active(), self),
            notStored(self, theirs.stored.active(), peer),
            theirs.notStored(peer, stored.active(), self))
        .flatMap(Optional::stream)
        .findFirst()
        .orElse(null);
  }

  /** As {@link #conflict}, for nodes of different clusters, which finalize one after the other. */
  public @Nullable String conflictOfBuilds(String self, NodeVersions theirs, String peer) {
    return unsupported(self, theirs.stored.active(), peer)
        .or(() -> theirs.unsupported(peer, stored.active(), self))
        .orElse(null);
  }

  private Optional<String> unsupported(String self, int version, String peer) {
    if (supported.contains(version)) {
      return Optional.empty();
    }
    String advice =
        version > supported.newest()
            ? "upgrade " + self
            : "start " + self + " with the release of " + peer;
    return Optional.of(
        "cluster version %d is active at %s, but the build of %s supports %s; %s"
            .formatted(version, peer, self, supported, advice));
  }

  private Optional<String> notStored(String self, int version, String peer) {
    return version <= stored.required()
        ? Optional.empty()
        : Optional.of(
            "cluster version %d is active at %s; it connects to %s once that node has stored it"
                .formatted(version, peer, self));
  }
}
