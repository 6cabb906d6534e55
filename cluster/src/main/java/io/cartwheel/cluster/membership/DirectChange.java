package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.ring.KeyspaceCheck;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.MemberState.Status;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The rules for a change of members that nobody reviews: an automatic join, or a member's own
 * leave. It skips the planning stage, and touches only its own seats. So it cannot commit what an
 * operator has planned, even if that plan is still on its way here, and several can be made at
 * once; {@link ConcurrentLeaves} keeps enough members then. On the control loop.
 */
@NullMarked
final class DirectChange {
  private static final String CALLED_OFF =
      "this member stays: with a change made at the same time, too few would remain";

  private final MembershipParts parts;

  DirectChange(MembershipParts parts) {
    this.parts = parts;
  }

  /** Why these seats may not change so now, in one line, or null. */
  @Nullable String refusal(List<MemberState> changed) {
    List<MemberState> seats = parts.bootstrap.seats();
    List<MemberState> planned = seats.stream().filter(MemberState::isChanging).toList();
    if (!planned.isEmpty()) {
      return "a change of " + names(planned) + " is planned; send RING COMMIT or RING CLEAR";
    }
    SortedMap<NodeName, MemberState> after = new TreeMap<>();
    seats.forEach(seat -> after.put(seat.name(), seat));
    changed.forEach(seat -> after.put(seat.name(), seat));
    List<Member> lasting =
        after.values().stream()
            .filter(seat -> seat.status() == Status.MEMBER)
            .map(MemberState::member)
            .toList();
    int before = parts.bootstrap.lasting().size();
    int copies = parts.bootstrap.keyspaces().owners();
    if (lasting.size() > parts.settings.partitions()) {
      return lasting.size() + " nodes cannot share " + parts.settings.partitions() + " partitions";
    } else if (lasting.size() < Math.min(before, copies)) {
      return "%d members would remain for %d copies".formatted(lasting.size(), copies);
    }
    return KeyspaceCheck.ofMembers(
        parts.bootstrap.keyspaces(), before, parts.keyspaces.clusterOf(lasting));
  }

  /** As {@link Membership#retire}. */
  void retire(Consumer<@Nullable String> done) {
    NodeName self = parts.members.self().name();
    List<MemberState> leaving =
        parts.bootstrap.seats().stream()
            .filter(seat -> seat.name().equals(self) && seat.status() == Status.MEMBER)
            .map(seat -> seat.become(Status.LEAVING))
            .toList();
    if (leaving.isEmpty()) {
      parts.gossip.store(() -> done.accept(null));
      return;
    }
    String refusal = refusal(leaving);
    if (refusal == null) {
      parts.gossip.enact(leaving, () -> answerLater(done));
    } else {
      done.accept(refusal);
    }
  }

  /** A concurrent change normally arrives within a heartbeat, and may call the leave off. */
  private void answerLater(Consumer<@Nullable String> done) {
    parts.loop.schedule(
        parts.settings.heartbeatIntervalMillis(),
        () -> done.accept(parts.bootstrap.ownStatus() == Status.MEMBER ? CALLED_OFF : null));
  }

  static String names(List<MemberState> seats) {
    return seats.stream().map(seat -> seat.name().value()).collect(Collectors.joining(", "));
  }
}
