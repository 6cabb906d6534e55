package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.message.Control.KeyspaceReport;
import io.cartwheel.cluster.ring.Defaults;
import io.cartwheel.cluster.ring.FileKeyspaces;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.KeyPolicy;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.KeyspaceCheck;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.LinkedSites;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * {@link KeyspaceAdmin} by way of membership.
 *
 * @param file the keyspaces of this node's configuration file
 */
public record NodeKeyspaces(
    Membership membership, EventLoop control, FileKeyspaces file, LinkedSites sites)
    implements KeyspaceAdmin {
  @Override
  public Status status() {
    MembershipView view = membership.view();
    KeyspaceChange change =
        view.table() == null
            ? KeyspaceChange.founding(file, DataFormat.SUPPORTED.newest())
            : view.keyspaceChange();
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
    Keyspaces configured = file.under(change.defaults());
    Keyspaces target =
        change.target(view.table() == null ? configured : membership.configuredKeyspaces());
    return new Status(change, target, target.equals(configured), members);
  }

  @Override
  public Keyspaces inEffect() {
    return membership.view().keyspaces();
  }

  @Override
  public Defaults defaults() {
    MembershipView view = membership.view();
    return view.table() == null ? Defaults.SAFE : view.keyspaceChange().defaults();
  }

  @Override
  public KeyPolicy policyOf(Key key) {
    return KeyPolicy.of(key, inEffect(), sites.homeName(key));
  }

  @Override
  public @Nullable String refusalOfPlannedMembers() {
    MembershipView view = membership.view();
    List<Member> planned =
        view.seats().stream()
            .filter(seat -> seat.planned() == MemberState.Status.MEMBER)
            .map(MemberState::member)
            .toList();
    String refusal = membership.memberSettings().refusalOfNewcomers(planned);
    return refusal != null
        ? refusal
        : KeyspaceCheck.ofMembers(
            view.keyspaceChange(),
            view.lasting().size(),
            membership.keyspaces().clusterOf(planned));
  }

  @Override
  public void change(
      UnaryOperator<Keyspaces> edit, boolean isForced, Consumer<@Nullable String> done) {
    control.execute(() -> membership.keyspaceProposals().change(edit, isForced, done));
  }

  @Override
  public void force(Consumer<@Nullable String> done) {
    control.execute(() -> membership.keyspaceProposals().force(done));
  }
}
