package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The exchanges of a node, over all its shards. Safe for use by all threads. */
public final class AntiEntropy implements RepairView {
  private final List<RepairShard> shards;
  private final ReplicaSyncState freshness;
  private final Membership membership;
  private final Shard.Node node;

  /**
   * @param shards in order of their indices
   * @param freshness of the same shards
   */
  public AntiEntropy(
      List<RepairShard> shards,
      ReplicaSyncState freshness,
      Membership membership,
      Shard.Node node) {
    this.shards = List.copyOf(shards);
    this.freshness = freshness;
    this.membership = membership;
    this.node = node;
  }

  @Override
  public List<OfPeer> peers() {
    List<OfPeer> all = new ArrayList<>();
    for (Member member : membership.view().members()) {
      if (!member.name().equals(node.ring().self())) {
        PeerSync sum =
            shards.stream()
                .map(shard -> shard.syncs().getOrDefault(member.name(), PeerSync.NONE))
                .reduce(PeerSync::and)
                .orElse(PeerSync.NONE);
        all.add(new OfPeer(member.name(), sum));
      }
    }
    return all;
  }

  @Override
  public long nowMillis() {
    return node.hybrid().expiry().nowMillis();
  }

  @Override
  public int notCurrent() {
    return freshness.notCurrent();
  }

  @Override
  public boolean repair(@Nullable NodeName peer, Runnable noted) {
    List<NodeName> asked =
        peers().stream()
            .map(OfPeer::name)
            .filter(name -> peer == null || name.equals(peer))
            .toList();
    if (peer != null && asked.isEmpty()) {
      return false;
    }
    AtomicInteger missing = new AtomicInteger(shards.size());
    for (RepairShard shard : shards) {
      shard
          .loop()
          .execute(() -> {
            asked.forEach(shard::repair);
            if (missing.decrementAndGet() == 0) {
              noted.run();
            }
          });
    }
    return true;
  }
}
