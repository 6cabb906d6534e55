package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.ring.Keyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * While at most one machine of a site is faulty, the nodes on the others refuse no command for lack
 * of a quorum, a lease or room. It holds for gateways as for members.
 */
@NullMarked
final class RefusalOracle implements Consumer<Call> {
  private static final Predicate<String> IS_OF_FAULT =
      Pattern.compile("^-(NOQUORUM|BUSY|CLUSTERDOWN|MISCONF) ").asPredicate();

  private final Simulation site;

  RefusalOracle(Simulation site) {
    this.site = site;
  }

  @Override
  public void accept(Call call) {
    if (!call.isRefused() || call.node.isJoining || call.texts().stream().noneMatch(IS_OF_FAULT)) {
      return;
    }
    List<SimulatedNode> faulty = new ArrayList<>();
    site.timeline
        .between(call.beganNanos, call.endedNanos)
        .forEach(window -> faulty.addAll(window.nodes));
    if (SimulatedNode.machinesAmong(faulty) > 1
        || faulty.stream().anyMatch(call.node::sharesMachineWith)) {
      return;
    }
    if (faulty.isEmpty() || !hasQuorumOfAllOwners(call.node)) {
      throw new AssertionError(
          "%s has refused %s, with faults only at %s".formatted(call.node, call, faulty));
    }
    site.count(AdmittedRefusal.QUORUM_OF_ALL_OWNERS.name());
  }

  /** Before or after the latest change of the keyspaces. */
  private static boolean hasQuorumOfAllOwners(SimulatedNode node) {
    var change = NodeProbe.keyspaceChange(node.process().node());
    return change.from().anyKey(change.to(), (old, next) -> needsAll(old) || needsAll(next));
  }

  private static boolean needsAll(Keyspace keyspace) {
    return Math.max(keyspace.r(), keyspace.w()) == keyspace.n();
  }
}
