package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.MemberState.Status;
import io.cartwheel.cluster.ring.PartitionTable;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps changes that were made apart from leaving fewer members than they were checked for.
 *
 * <p>Each change places every partition on N owners, or on all remaining members if it goes below N
 * by itself, and its seats travel with those placings. So fewer staying members than a placing has
 * owners means that changes have merged. Then leaving members stay, in the order of their names.
 * Members that know the same decide the same; otherwise one more may stay than is needed.
 *
 * <p>Enough of them are still there: a member is gone only once it owns nothing, and a partition
 * loses an owner without a successor only under a placing with fewer owners. On the control loop.
 */
@NullMarked
final class ConcurrentLeaves {
  private static final Logger log = LoggerFactory.getLogger(ConcurrentLeaves.class);

  private final MembershipParts parts;
  private boolean wasLeaving;

  ConcurrentLeaves(MembershipParts parts) {
    this.parts = parts;
  }

  /** Must follow each merge of the ring, before another plan could settle for fewer copies. */
  void review() {
    PartitionTable table = parts.bootstrap.table();
    if (table == null || !parts.views.current().hasMember(parts.members.self().name())) {
      return;
    }
    List<MemberState> staying = thoseWhoMustStay(table);
    if (!staying.isEmpty()) {
      log.warn(
          "changes that were made at the same time would leave too few members; {} will stay",
          DirectChange.names(staying));
      parts.gossip.enact(staying, () -> {});
    }
    Status own = parts.bootstrap.ownStatus();
    if (wasLeaving && own == Status.MEMBER) {
      log.warn("this node does not leave, and is a member again: too few members would remain");
    }
    wasLeaving = own == Status.LEAVING;
  }

  /** Spares a member whose removal is planned, because it is dead. */
  private List<MemberState> thoseWhoMustStay(PartitionTable table) {
    int lasting = parts.bootstrap.lasting().size();
    int copies = parts.bootstrap.keyspaces().owners();
    if (lasting >= copies) {
      return List.of();
    }
    int placed =
        table.entries().stream().mapToInt(it -> it.placing().wanted().size()).max().orElseThrow();
    return parts.bootstrap.seats().stream()
        .filter(seat -> seat.status() == Status.LEAVING && seat.planned() != Status.GONE)
        .limit(Math.max(0, Math.min(placed, copies) - lasting))
        .map(seat -> seat.become(Status.MEMBER))
        .toList();
  }
}
