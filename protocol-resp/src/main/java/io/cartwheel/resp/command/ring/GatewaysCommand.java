package io.cartwheel.resp.command.ring;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.PeerProbe.GatewayReport;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReportPlans;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * RING GATEWAYS: the state and the settings of each gateway, for tools that cannot connect to it.
 */
@NullMarked
final class GatewaysCommand {
  private GatewaysCommand() {}

  static CommandSpec spec() {
    return CommandSpec.subcommand("ring", "gateways", 2)
        .group("ring")
        .flags("admin", "noscript", "loading", "stale")
        .complexity("O(N), N the number of gateways")
        .build(
            "Returns the name, INFO fields and settings of each gateway that answers this node.",
            GatewaysCommand::plan);
  }

  private static Plan plan(Call call) {
    return ReportPlans.<List<GatewayReport>>of(
        call.services().process().peers()::gatewayReports,
        reports -> new Reply.Array(reports.stream().map(GatewaysCommand::render).toList()));
  }

  private static Reply render(GatewayReport report) {
    return new Reply.Map(
        List.of(
            Reply.bulk("name"),
            Reply.bulk(report.name()),
            Reply.bulk("info"),
            render(report.info()),
            Reply.bulk("settings"),
            render(report.settings())));
  }

  private static Reply render(Map<String, String> fields) {
    return new Reply.Map(
        fields.entrySet().stream()
            .flatMap(field -> Stream.of(field.getKey(), field.getValue()))
            .<Reply>map(Reply::bulk)
            .toList());
  }

  /** The lines of RING PLAN for the gateways that could not start again after the commit. */
  static String seedWarnings(RingView ring, List<GatewayReport> reports) {
    List<String> lasting =
        ring.admin().seats().stream()
            .filter(seat -> seat.planned() == MemberState.Status.MEMBER)
            .map(seat -> seat.name().value())
            .toList();
    StringBuilder text = new StringBuilder();
    for (GatewayReport gateway : reports) {
      if (gateway.lacksSeedAmong(lasting)) {
        new Line(text).pair("warning", "gateway-without-seed").pair("name", gateway.name()).end();
      }
    }
    return text.toString();
  }
}
