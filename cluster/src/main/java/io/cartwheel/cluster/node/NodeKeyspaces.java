package io.cartwheel.cluster.node;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.membership.KeyspaceAgreement;
import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.membership.MembershipView;
import io.cartwheel.cluster.message.Control.KeyspaceReport;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * {@link KeyspaceAdmin} by way of membership.
 *
 * @param configured the keyspaces of this node's configuration file
 */
record NodeKeyspaces(Membership membership, EventLoop control, Keyspaces configured)
    implements KeyspaceAdmin {
  private static final String BEATEN =
      "a concurrent change has replaced this one, see RING KEYSPACE LIST; try again";

  @Override
  public Status status() {
    MembershipView view = membership.view();
    KeyspaceChange change = view.keyspaceChange();
    List<NodeName> awaited = membership.keyspaces().awaited();
    List<MemberProgress> members = new ArrayList<>();
    for (Member member : view.members()) {
      KeyspaceReport report = membership.keyspaces().reportOf(member.name());
      boolean isAwaited = awaited.contains(member.name());
      members.add(
          report == null || report.change() != change.id()
              ? new MemberProgress(member.name(), null, 0, isAwaited)
              : new MemberProgress(
                  member.name(), report.step(), report.partitionsLeft(), isAwaited));
    }
    Keyspaces target = change.target(configured);
    return new Status(change, target, target.equals(configured), members);
  }

  @Override
  public void change(UnaryOperator<Keyspaces> edit, Consumer<@Nullable String> done) {
    control.execute(() -> begin(edit, done));
  }

  private void begin(UnaryOperator<Keyspaces> edit, Consumer<@Nullable String> done) {
    KeyspaceAgreement agreement = membership.keyspaces();
    String notReady = membership.view().notReadyReason();
    if (membership.view().table() == null) {
      done.accept("this node is not in a ring" + (notReady == null ? "" : ": " + notReady));
      return;
    }
    Keyspaces present = agreement.intended();
    Keyspaces wanted;
    try {
      wanted = edit.apply(present);
    } catch (IllegalArgumentException refused) {
      done.accept(refused.getMessage());
      return;
    }
    String refusal = present.refusalOf(wanted, membership.versions().own().stored().active());
    if (refusal != null) {
      done.accept(refusal);
    } else if (membership.view().isTooSmallFor(wanted)) {
      done.accept(Consistency.TOO_FEW_MEMBERS);
    } else if (wanted.equals(present) && !agreement.latest().followsFiles()) {
      done.accept(null);
    } else if (!agreement.latest().isReplaceable()) {
      done.accept("another change is committing, see RING KEYSPACE STATUS; try again");
    } else {
      agreement.change(wanted, () -> done.accept(holds(present, wanted) ? null : BEATEN));
    }
  }

  /** A later change can have built on this one, or a concurrent one can have beaten it. */
  private boolean holds(Keyspaces present, Keyspaces wanted) {
    Keyspaces latest = membership.keyspaces().latest().to();
    return latest.all().containsAll(without(wanted, present))
        && without(present, wanted).stream().noneMatch(latest.all()::contains);
  }

  private static List<Keyspace> without(Keyspaces some, Keyspaces others) {
    return some.all().stream().filter(keyspace -> !others.all().contains(keyspace)).toList();
  }

  @Override
  public void force(Consumer<@Nullable String> done) {
    control.execute(
        () -> {
          KeyspaceChange latest = membership.keyspaces().latest();
          if (latest.isUnderWay() && latest.makesLinearizable()) {
            done.accept(
                "consistency linearizable cannot be forced, because an absent member could go on under the old rules; bring it back or remove it");
          } else if (latest.isUnderWay()) {
            membership.keyspaces().force(() -> done.accept(null));
          } else {
            done.accept("no change of the keyspaces is under way");
          }
        });
  }
}
