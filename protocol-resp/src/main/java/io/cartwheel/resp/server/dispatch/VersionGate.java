package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.NodeState;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.plan.Failures;

/**
 * Keeps scripts and transactions from running before their node knows the cluster version. A new
 * node starts at the oldest one, where a newer command would fail after others had taken effect.
 */
final class VersionGate {
  private VersionGate() {}

  /**
   * Whether the command must wait because the node is activating the version. A node without a ring
   * may have none for hours, so a script on keys gets its error here, even if the ring arrives
   * before it begins.
   */
  static boolean holds(PendingCall call) {
    boolean isScript = call.spec().order() == Order.SCRIPT;
    if (!(isScript || call.name().equals("exec") || call.name().equals("txn"))
        || call.clusterVersion() > DataFormat.SUPPORTED.oldest()
        || Refusals.isQueued(call.spec(), call.client())) {
      return false;
    }
    NodeState state = call.services().ring().state();
    String noRing = state.reason(Condition.NO_RING);
    if (noRing != null && isScript && !call.keys().isEmpty()) {
      call.solo = SoloRun.refusal(Failures.notReady(noRing));
    }
    return noRing == null && state.has(Condition.FOUNDING);
  }
}
