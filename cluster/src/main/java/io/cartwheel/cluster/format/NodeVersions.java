package io.cartwheel.cluster.format;

import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a node tells its peers of cluster versions: its build's range, and what is on its disk. */
public record NodeVersions(VersionRange supported, StoredVersion stored) {
  /** Of this build on an empty data directory. */
  public static final NodeVersions FRESH =
      new NodeVersions(DataFormat.SUPPORTED, StoredVersion.at(DataFormat.SUPPORTED.oldest()));

  /** The release that has introduced {@link DataFormat#OLDEST_SERVED}. */
  private static final String OLDEST_PEER = "1.7.0";

  /**
   * Whether the node has an older directory, and waits to raise it. It says so by leaving the
   * directory's version out of its range, for which all older releases refuse it as well.
   */
  public boolean awaitsRaise() {
    return stored.active() < supported.oldest();
  }

  /**
   * Why this release has no link to a peer with these versions, and what to do; null if the peer is
   * recent enough.
   *
   * @param hasRing false for an empty directory, which has no active version yet
   */
  public @Nullable String refusalAsTooOld(String peer, boolean hasRing) {
    if (awaitsRaise()) {
      return notRaised(peer);
    }
    int version = hasRing ? stored.active() : supported.newest();
    return version < DataFormat.OLDEST_SERVED ? nextStep(peer) : null;
  }

  /** Why a node that {@linkplain #awaitsRaise awaits its raise} has no links. */
  public static String notRaised(String node) {
    return "%s has yet to raise its data directory to cluster version %d; see its INFO ring"
        .formatted(node, DataFormat.OLDEST_SERVED);
  }

  /** How a cluster gets to this release, if a peer with these versions runs an older one. */
  public String nextStep(String peer) {
    String rolling =
        supported.contains(DataFormat.OLDEST_SERVED)
            ? "%s runs an unfinalized %s; finalize first, with %2$s on all nodes and RING UPGRADE FINALIZE"
            : "%s runs a release before %s; upgrade all nodes to %2$s and finalize first";
    return rolling.formatted(peer, OLDEST_PEER)
        + ", or stop all nodes and start them with this release";
  }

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
