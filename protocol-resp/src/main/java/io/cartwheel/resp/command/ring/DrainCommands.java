package io.cartwheel.resp.command.ring;

import io.cartwheel.cluster.node.RingView;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.PeerProbe;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.plan.ReportPlans;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;

/** RING DRAIN, UNDRAIN and OKTOSTOP: taking a node down without failing requests at the others. */
final class DrainCommands {
  private DrainCommands() {}

  static Plan drain(Call call) {
    RingView ring = call.services().ring();
    return new Plan.Task(
        done -> ring.admin().drain().drain(() -> done.accept(outcome(ring, true))));
  }

  static Plan undrain(Call call) {
    RingView ring = call.services().ring();
    return new Plan.Task(
        done -> ring.admin().drain().undrain(() -> done.accept(outcome(ring, false))));
  }

  private static Reply outcome(RingView ring, boolean wanted) {
    return ring.admin().drain().isDrained(ring.self()) == wanted
        ? Reply.OK
        : Reply.err("this node has been " + (wanted ? "undrained" : "drained") + " meanwhile");
  }

  static Plan okToStop(Call call) throws ReplyException {
    if (call.argc() > 3) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    RingView ring = call.services().ring();
    NodeName node = call.argc() == 3 ? Members.named(ring, call.arg(2)) : ring.self();
    if (node.equals(ring.self())) {
      return new Plan.Local(() -> verdict(ring, node, call.services().config().hasUnsavedSecret()));
    }
    PeerProbe peers = call.services().process().peers();
    return ReportPlans.<Boolean>of(
        to -> peers.hasUnsavedSecret(node, to), isUnsaved -> verdict(ring, node, isUnsaved));
  }

  private static Reply verdict(RingView ring, NodeName node, boolean hasUnsavedSecret) {
    // A node without a ring can only speak for itself.
    String notReady = node.equals(ring.self()) ? null : ring.notReadyReason();
    List<String> obstacles =
        new ArrayList<>(
            notReady == null ? ring.admin().drain().obstaclesToStopping(node) : List.of(notReady));
    if (hasUnsavedSecret) {
      obstacles.add(
          node
              + " would restart with its former cluster.secret: send it CONFIG REWRITE, or change its"
              + " environment and send it CONFIG SET cluster.secret-saved yes");
    }
    return obstacles.isEmpty()
        ? Reply.OK
        : new Reply.Error("UNSAFE " + String.join("; ", obstacles).replaceAll("[\r\n]", " "));
  }
}
