package io.cartwheel.server.console;

import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.inspect.Inspector;
import io.cartwheel.cluster.node.RingView;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.resp.command.PeerProbe;
import io.cartwheel.resp.command.PeerProbe.GatewayReport;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Answers the questions of commands from the other nodes' {@link Reports}. */
@NullMarked
public record ReportProbe(Inspector inspector, RingView ring) implements PeerProbe {
  /** Uses the status report, which nodes of every release give. */
  @Override
  public void hasUnsavedSecret(NodeName node, Consumer<Boolean> done) {
    ask(
        Reports.STATUS,
        List.of(node),
        Reports.StatusReport.class,
        reports -> done.accept(reports.stream().anyMatch(Reports.StatusReport::unsavedSecret)));
  }

  /** Skips the gateways of earlier releases, which would ignore the question until it times out. */
  @Override
  public void gatewayReports(Consumer<List<GatewayReport>> done) {
    List<NodeName> gateways =
        ring.isGateway()
            ? List.of(ring.self())
            : ring.gateways().stream()
                .filter(gateway -> gateway.supports(Feature.GATEWAY_REPORTS))
                .map(gateway -> gateway.member().name())
                .toList();
    ask(Reports.DETAILS, gateways, GatewayReport.class, done);
  }

  private <T> void ask(String report, List<NodeName> nodes, Class<T> type, Consumer<List<T>> done) {
    inspector.reports(
        report, nodes, answers -> done.accept(List.copyOf(Reports.parse(answers, type).values())));
  }
}
