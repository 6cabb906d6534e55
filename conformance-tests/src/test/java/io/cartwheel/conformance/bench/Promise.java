package io.cartwheel.conformance.bench;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** When the peers acknowledge a write, and which setup of Cartwheel stands beside them. */
@NullMarked
enum Promise {
  /** Once two copies of three are synced, as Cartwheel does by default. */
  MAJORITY,
  /** Once the master has synced it. That is less than Cartwheel's default promises. */
  MASTER,
  /** Before it is synced. */
  EVERYSEC;

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Redis comes first. */
  List<Peer> peers() {
    return switch (this) {
      case MAJORITY -> List.of(Peer.REDIS_WAITAOF, Peer.KVROCKS_WAIT, Peer.ETCD);
      case MASTER -> List.of(Peer.REDIS_ALWAYS, Peer.KVROCKS_SYNCED);
      case EVERYSEC -> List.of(Peer.REDIS_EVERYSEC, Peer.KVROCKS_UNSYNCED);
    };
  }

  /** Of {@code cartwheel init}. */
  List<String> initOptions() {
    return this == EVERYSEC ? List.of("--fsync=everysec") : List.of();
  }

  String cartwheelLabel() {
    return this == EVERYSEC ? "Cartwheel, everysec" : "Cartwheel, always";
  }

  /** A list in the report: what Cartwheel and these peers promise. */
  String description(List<Peer> shown) {
    String cartwheel =
        this == EVERYSEC
            ? "`cartwheel init --fsync everysec`. A write is at two members of three, which have"
                + " not synced it. It survives the loss of any one machine, but not a power cut"
                + " at several."
            : "the default of `cartwheel init`. A write is on the disks of two members of three. It"
                + " survives the loss of any one machine, and a power cut at all of them.";
    return Stream.concat(
            Stream.of("- **" + cartwheelLabel() + ":** " + cartwheel),
            shown.stream().map(Peer::description))
        .collect(Collectors.joining("\n"));
  }
}
