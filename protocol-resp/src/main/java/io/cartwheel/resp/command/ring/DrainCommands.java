package io.cartwheel.resp.command.ring;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.PeerProbe;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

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
      boolean isUnsaved = call.services().config().hasUnsavedSecret();
      return new Plan.Task(done -> judge(ring, node, isUnsaved, done));
    }
    PeerProbe peers = call.services().process().peers();
    return new Plan.Task(
        done -> peers.hasUnsavedSecret(node, isUnsaved -> judge(ring, node, isUnsaved, done)));
  }

  private static void judge(
      RingView ring, NodeName node, boolean hasUnsavedSecret, Consumer<Reply> done) {
    Consumer<List<String>> answer = found -> done.accept(verdict(node, found, hasUnsavedSecret));
    // A node without a ring can only speak for itself.
    String notReady = node.equals(ring.self()) ? null : ring.notReadyReason();
    if (notReady == null) {
      ring.admin().drain().checkStop(node, answer);
    } else {
      answer.accept(List.of(notReady));
    }
  }

  private static Reply verdict(NodeName node, List<String> found, boolean hasUnsavedSecret) {
    List<String> obstacles = new ArrayList<>(found);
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
