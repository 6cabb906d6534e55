package io.cartwheel.server.console;

import com.codahale.metrics.Counting;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metric;
import io.cartwheel.cluster.inspect.Inspector;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.state.NodeState;
import io.cartwheel.cluster.transport.frame.TransportMetrics;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.PeerProbe;
import io.cartwheel.resp.command.PeerProbe.CommandTotals;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.server.InfoSections;
import io.cartwheel.resp.metrics.SlowLog;
import io.cartwheel.server.console.Reports.NodeStatus;
import io.cartwheel.server.console.Reports.SlowCommand;
import io.cartwheel.server.console.Reports.StatusReport;
import io.cartwheel.server.doctor.PeerSurvey;
import io.cartwheel.server.http.Workers;
import io.cartwheel.server.migration.report.Status;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes this node's {@link Reports}, for whichever node asks. */
public final class NodeReporter implements Inspector.Reporter {
  private static final Logger log = LoggerFactory.getLogger(NodeReporter.class);

  /** With these limits a report of the slow log stays below 128 KB. */
  private static final int SLOW_COMMANDS = 50;

  private static final int SLOW_WORDS = 10;
  private static final byte[] ELLIPSIS = {'.', '.', '.'};

  private final Services node;
  private final CommandTable commands;
  private final Inspector inspector;
  private final Workers worker = new Workers("cartwheel-report", 1);

  public NodeReporter(Services node, CommandTable commands, Inspector inspector) {
    this.commands = commands;
    this.node = node;
    this.inspector = inspector;
  }

  @Override
  public void report(String name, Consumer<byte[]> reply) {
    if (name.equals(Reports.STATUS)) {
      inspector.hintCounts(hints -> replyOnWorker(() -> statusReport(hints), reply));
    } else if (name.equals(Reports.SLOW_LOG)) {
      replyOnWorker(this::slowCommands, reply);
    } else if (name.equals(Reports.COMMAND_TOTALS)) {
      replyOnWorker(this::commandTotals, reply);
    } else if (name.startsWith(Reports.DISMISSAL_OF)) {
      String gateway = name.substring(Reports.DISMISSAL_OF.length());
      reply.accept(Json.write(node.ring().dismissGateway(gateway)));

    } else if (name.equals(Reports.DETAILS)) {
      inspector.hintCounts(hints -> replyOnWorker(() -> details(hints), reply));
    } else if (name.startsWith(Reports.DETAILS_OF)) {
      relayDetails(name.substring(Reports.DETAILS_OF.length()), reply);
    } else if (name.equals(Reports.GATEWAY_STATUSES)) {
      relayGatewayStatuses(reply);
    } else if (name.equals(Reports.CLUSTER_SLOW_LOG)) {
      PeerProbe peers = node.process().peers();
      peers.slowCommands(found -> replyOnWorker(() -> SlowCommands.of(node, found), reply));
    } else if (name.equals(Reports.CLUSTER_HOT_KEYS)) {
      inspector.hotKeys(
          found -> replyOnWorker(() -> BusyKeys.Counts.of(node.ring(), found).forGateway(), reply));
    }
  }

  /** RING GATEWAYS reads this as a {@code GatewayReport}, which has its first three fields. */
  private PeerSurvey.Report details(Map<NodeName, Long> hintCounts) {
    RingView ring = node.ring();
    String paused = yesOrNo(ring.hints().isPaused());
    List<Map<String, String>> hints = new ArrayList<>();
    hintCounts.forEach((target, count) ->
        hints.add(Map.of("target", target.value(), "count", count.toString(), "paused", paused)));
    return new PeerSurvey.Report(
        ring.self().value(),
        InfoSections.fieldsOf(node, "server", "clients", "memory", "ring"),
        node.config().all(),
        hints,
        ring.gateways().stream().map(NodeReporter::line).toList());
  }

  private static Map<String, String> line(RingView.Gateway gateway) {
    return Map.of(
        "name", gateway.member().name().value(),
        "reachable", yesOrNo(gateway.reachable()),
        "newest-version", Integer.toString(gateway.newestVersion()),
        "address", gateway.address());
  }

  private static String yesOrNo(boolean value) {
    return value ? "yes" : "no";
  }

  /** Answers with no bytes if the gateway is unknown or silent. */
  private void relayDetails(String gateway, Consumer<byte[]> reply) {
    inspector.reports(
        Reports.DETAILS,
        node.ring().gateways().stream()
            .map(known -> known.member().name())
            .filter(name -> name.value().equals(gateway))
            .toList(),
        answers -> reply.accept(answers.values().stream().findAny().orElse(new byte[0])));
  }

  private void relayGatewayStatuses(Consumer<byte[]> reply) {
    List<RingView.Gateway> gateways = node.ring().gateways();
    inspector.reports(
        Reports.STATUS,
        gateways.stream().map(gateway -> gateway.member().name()).toList(),
        answers ->
            replyOnWorker(
                () ->
                    Reports.GatewayStatus.of(gateways, Reports.parse(answers, StatusReport.class)),
                reply));
  }

  private void replyOnWorker(Supplier<Object> report, Consumer<byte[]> reply) {
    try {
      worker.execute(() -> reply.accept(Json.write(report.get())));
    } catch (RejectedExecutionException e) {
      log.debug("too many reports are waiting; a console shows this node as slow");
    }
  }

  private StatusReport statusReport(SortedMap<NodeName, Long> counts) {
    Map<String, Long> hints = new TreeMap<>();
    counts.forEach((target, count) -> hints.put(target.value(), count));
    return new StatusReport(
        status(),
        Traffic.of(node.frontMetrics(), commands),
        hints,
        node.ring().hints().isPaused(),
        metric(TransportMetrics.UNSAVED_SECRET) > 0,
        CacheStatus.of(node.ring().admin().keyspaces().status().keyspaces(), this::metric),
        GatewaySightings.of(node.ring()),
        node.ring().admin().waitingSeats().stream().map(seat -> seat.name().value()).toList());
  }

  private NodeStatus status() {
    RingView ring = node.ring();
    NodeState state = ring.state().snapshot();
    File data = new File(node.facts().dataDirectory());
    return new NodeStatus(
        node.facts().cartwheelVersion(),
        node.facts().uptimeSeconds(),
        state.unreadyReason(),
        node.clients().count(),
        data.getUsableSpace(),
        data.getTotalSpace(),
        inspector.conflictCount(),
        ring.repair().notCurrent(),
        metric("antientropy.rows"),
        importStatus(),
        state.byCode(),
        new Reports.ScrubStatus(
            metric("scrub.age.ms"), metric("scrub.percent"), metric("scrub.findings")),
        new Reports.PointStatus(metric("recovery-points.kept"), metric("recovery-points.age.ms")));
  }

  private @Nullable Map<String, String> importStatus() {
    Status.Line summary = Status.parse(node.process().migrations().importStatus()).summary();
    return summary.text("local").equals("yes") ? summary.texts() : null;
  }

  private long metric(String name) {
    Metric metric = node.metrics().getMetrics().get(name);
    if (metric instanceof Gauge<?> gauge) {
      return ((Number) gauge.getValue()).longValue();
    }
    return metric instanceof Counting counter ? counter.getCount() : 0;
  }

  private List<CommandTotals> commandTotals() {
    return node.frontMetrics().commands().stream()
        .map(command ->
            new CommandTotals(
                command.name(),
                command.calls().getCount(),
                command.micros().getCount(),
                command.rejected().getCount(),
                command.failed().getCount()))
        .toList();
  }

  private List<SlowCommand> slowCommands() {
    return node.frontMetrics().slowLog.latest(SLOW_COMMANDS).stream().map(this::shown).toList();
  }

  private SlowCommand shown(SlowLog.Entry entry) {
    List<Bytes> words = new ArrayList<>();
    entry.words().stream()
        .limit(SLOW_WORDS)
        .forEach(word -> words.add(Bytes.of(word, word.length)));
    if (entry.words().size() > SLOW_WORDS) {
      words.add(Bytes.of(ELLIPSIS, ELLIPSIS.length));
    }
    return new SlowCommand(
        node.ring().self().value(),
        entry.endSeconds() * 1000,
        entry.micros(),
        words,
        entry.client());
  }
}
