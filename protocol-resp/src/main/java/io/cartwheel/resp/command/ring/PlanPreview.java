package io.cartwheel.resp.command.ring;

import static io.cartwheel.resp.command.ring.PlanCommands.admin;
import static io.cartwheel.resp.command.ring.PlanCommands.isReachable;
import static io.cartwheel.resp.command.ring.PlanCommands.word;

import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.Load;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.MemberState.Status;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.PeerProbe.GatewayReport;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.plan.ReportPlans;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** RING PLAN: what a commit would change, and what an administrator should know before it. */
@NullMarked
final class PlanPreview {
  /** Up to a tenth more than its weight's share is no news. */
  private static final double MAX_SHARE = 1.1;

  private PlanPreview() {}

  static Plan plan(Call call) throws ReplyException {
    RingView ring = call.services().ring();
    if (!ring.isGateway() && ring.gateways().isEmpty()) {
      return new Plan.Local(() -> new Reply.Verbatim(describe(call)));
    }
    return ReportPlans.<List<GatewayReport>>of(
        call.services().process().peers()::gatewayReports,
        reports -> {
          try {
            return new Reply.Verbatim(describe(call) + GatewaysCommand.seedWarnings(ring, reports));
          } catch (ReplyException noRing) {
            return noRing.reply();
          }
        });
  }

  private static String describe(Call call) throws ReplyException {
    RingAdmin admin = admin(call);
    Ownership then = admin.planned();
    StringBuilder text = new StringBuilder();
    for (MemberState state : admin.seats()) {
      if (then != null && (state.isMember() || state.isChanging())) {
        NodeName name = state.name();
        new Line(text)
            .pair("name", name)
            .pair("status", word(state.status()))
            .pair("then", word(state.planned()))
            .pair("weight", state.plannedWeight())
            .pair("owned", then.all().filter(owners -> owners.include(name)).count())
            .pair("to-own", then.all().filter(owners -> owners.wanted().contains(name)).count())
            .end();
      }
    }
    long moves = 0;
    double keys = 0;
    double bytes = 0;
    if (then != null) {
      for (Owners owners : then.all().toList()) {
        long coming = owners.wanted().stream().filter(node -> !owners.include(node)).count();
        Load giver = loadOf(call, owners.first());
        long owned = then.all().filter(others -> others.include(owners.first())).count();
        moves += coming;
        keys += (double) coming * giver.keys() / owned;
        bytes += (double) coming * giver.bytes() / owned;
      }
    }
    new Line(text)
        .pair("copies-to-move", moves)
        .pair("keys-to-move", Math.round(keys))
        .pair("bytes-to-move", Math.round(bytes))
        .end();
    if (then != null) {
      warn(call, then, text);
    }
    return text.toString();
  }

  /** What an administrator may not want, or has to wait for. */
  private static void warn(Call call, Ownership then, StringBuilder text) throws ReplyException {
    List<MemberState> lasting =
        admin(call).seats().stream().filter(state -> state.planned() == Status.MEMBER).toList();
    int copies = then.all().mapToInt(owners -> owners.wanted().size()).max().orElse(0);
    if (copies < admin(call).copies()) {
      new Line(text).pair("warning", "too-few-nodes").pair("copies", copies).end();
    }
    long racks = lasting.stream().map(state -> state.member().rack()).distinct().count();
    if (racks > 1 && racks < copies) {
      new Line(text).pair("warning", "too-few-racks").pair("racks", racks).end();
    }
    for (MemberState state : lasting) {
      if (state.isMember() && !isReachable(call, state.name())) {
        new Line(text).pair("warning", "unreachable").pair("name", state.name()).end();
      }
    }
    long left = then.all().mapToLong(owners -> owners.wanted().size()).sum();
    shares(admin(call).seats(), left, then.partitions())
        .forEach((name, share) -> {
          if (then.all().filter(owners -> owners.wanted().contains(name)).count()
              > Math.ceil(share * MAX_SHARE)) {
            new Line(text).pair("warning", "more-than-its-share").pair("name", name).end();
          }
        });
  }

  /**
   * How many partitions each node that is to stay should own by its weight. However heavy it is, no
   * node owns a partition twice; the others share the rest.
   *
   * @param copies of all partitions together
   */
  static Map<NodeName, Double> shares(List<MemberState> seats, long copies, int partitions) {
    List<MemberState> heaviestFirst = new ArrayList<>(seats);
    heaviestFirst.removeIf(state -> state.planned() != Status.MEMBER);
    heaviestFirst.sort(Comparator.comparingInt(MemberState::plannedWeight).reversed());
    Map<NodeName, Double> shares = new TreeMap<>();
    double left = copies;
    long weights = heaviestFirst.stream().mapToLong(MemberState::plannedWeight).sum();
    for (MemberState state : heaviestFirst) {
      double share = Math.min(partitions, left * state.plannedWeight() / weights);
      shares.put(state.name(), share);
      left -= share;
      weights -= state.plannedWeight();
    }
    return shares;
  }

  private static Load loadOf(Call call, NodeName name) {
    for (RingView.Peer peer : call.services().ring().members()) {
      if (peer.member().name().equals(name)) {
        return peer.load();
      }
    }
    return Load.NONE;
  }
}
