package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.antientropy.ReplicaSyncState;
import io.cartwheel.cluster.coordinate.transaction.Participants;
import io.cartwheel.cluster.replica.ReplicaService;

/** Shows the parts that a member keeps to its own package. */
public final class MemberProbe {
  private MemberProbe() {}

  public static ReplicaService replica(MemberParts member) {
    return member.data.replica;
  }

  public static ReplicaSyncState freshness(MemberParts member) {
    return member.data.freshness;
  }

  public static Participants participants(MemberParts member) {
    return member.services.participants;
  }
}
