package io.cartwheel.resp.command.cluster;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The {@code MOVED} of a node that is cut off or stopping. It agrees with the node's slot map. */
public final class Redirect {
  private Redirect() {}

  /**
   * Null if no other owner is better than this node, so that two nodes never name each other.
   *
   * @param mayName whether the client can follow a redirect to an owner
   */
  public static @Nullable Reply of(Key key, Services services, Predicate<NodeName> mayName) {
    RingView ring = services.ring();
    Ownership ownership = ring.ownership();
    if (ownership == null) {
      return null;
    }
    boolean disownsSlots = services.disownsSlots();
    List<RingView.Peer> members = ring.members();
    for (NodeName owner : ownership.of(key.partition(ownership.partitions())).committed()) {
      if (owner.equals(ring.self())
          || ring.admin().drain().isDrained(owner)
          || !mayName.test(owner)) {
        continue;
      }
      for (RingView.Peer peer : members) {
        if (peer.member().name().equals(owner) && peer.reachable() != disownsSlots) {
          Member member = services.facts().usesTls() ? peer.member().overTls() : peer.member();
          String address = member.clusterAddress();
          return new Reply.Error(
              "MOVED "
                  + key.slot()
                  + " "
                  + ClusterMap.host(address)
                  + ":"
                  + ClusterMap.port(address));
        }
      }
    }
    return null;
  }
}
