package io.cartwheel.resp.command.ring;

import io.cartwheel.cluster.handoff.HintsView;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.plan.ReportPlans;
import io.cartwheel.resp.protocol.Reply;
import java.util.Map;
import java.util.SortedMap;

/** RING HINTS: what this node keeps for others. */
final class HintsCommand {
  private HintsCommand() {}

  static Plan hints(Call call) throws ReplyException {
    HintsView hints = call.services().ring().hints();
    if (call.argc() == 2) {
      return ReportPlans.of(
          hints::held,
          (SortedMap<NodeName, HintsView.Held> held) ->
              new Reply.Verbatim(lines(held, hints.isPaused())));
    } else if (call.argc() == 3 && Args.is(call.arg(2), "PAUSE")) {
      return okAfter(hints::pause);
    } else if (call.argc() == 3 && Args.is(call.arg(2), "RESUME")) {
      return okAfter(hints::resume);
    } else if (call.argc() >= 4 && call.argc() <= 5 && Args.is(call.arg(2), "DROP")) {
      return drop(call, hints);
    }
    throw new ReplyException(Arguments.SYNTAX_ERROR);
  }

  private static Plan okAfter(Runnable action) {
    return new Plan.Local(() -> {
      action.run();
      return Reply.OK;
    });
  }

  private static Plan drop(Call call, HintsView hints) throws ReplyException {
    NodeName target = Members.named(call.services().ring(), call.arg(3));
    if (call.argc() == 4) {
      throw new ReplyException(
          Reply.err(
              "what "
                  + target
                  + " has missed would reach it by repair only; RING HINTS DROP "
                  + target
                  + " CONFIRM does it"));
    }
    if (!Args.is(call.arg(4), "CONFIRM")) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    return new Plan.Task(
        done -> hints.drop(target, dropped -> done.accept(Reply.integer(dropped))));
  }

  private static String lines(SortedMap<NodeName, HintsView.Held> all, boolean paused) {
    StringBuilder text = new StringBuilder();
    for (Map.Entry<NodeName, HintsView.Held> entry : all.entrySet()) {
      HintsView.Held held = entry.getValue();
      new Line(text)
          .pair("target", entry.getKey())
          .pair("count", held.count())
          .pair("bytes", held.bytes())
          .pair("oldest-ms", held.ageMillis())
          .pair("paused", paused ? "yes" : "no")
          .end();
    }
    return text.toString();
  }
}
