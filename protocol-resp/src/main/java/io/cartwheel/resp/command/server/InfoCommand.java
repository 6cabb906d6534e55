package io.cartwheel.resp.command.server;

import static io.cartwheel.resp.command.CommandSpec.command;

import io.cartwheel.cluster.handoff.HintsView;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.KeyCount;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReportPlans;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** INFO: sections of {@code name:value} lines, Redis's and ours. */
final class InfoCommand {
  private static final List<String> DEFAULT =
      List.of(
          "server",
          "clients",
          "memory",
          "persistence",
          "stats",
          "replication",
          "cpu",
          "modules",
          "errorstats",
          "cluster",
          "ring",
          "keyspace");

  private static final List<String> ALL =
      List.of(
          "server",
          "clients",
          "memory",
          "persistence",
          "stats",
          "replication",
          "cpu",
          "modules",
          "commandstats",
          "errorstats",
          "latencystats",
          "cluster",
          "ring",
          "keyspace");

  private volatile @Nullable InfoSample latestSample;

  private InfoCommand() {}

  static List<CommandSpec> specs() {
    return List.of(
        command("info", -1, "server", "1.0.0")
            .flags("loading", "stale")
            .acl("dangerous")
            .tips("nondeterministic_output", "request_policy:all_shards", "response_policy:special")
            .complexity("O(N), N the number of metrics")
            .arguments("[section [section ...]]")
            .build(
                "Returns information on this node and its ring, in sections.",
                new InfoCommand()::info));
  }

  private Plan info(Call call) {
    if (call.argc() == 2 && Args.is(call.arg(1), "hints")) {
      return hints(call.services().ring().hints());
    } else if (call.argc() == 2 && Args.is(call.arg(1), "gateways")) {
      return new Plan.Local(() -> gatewaysSection(call.services().ring().gateways()));
    }
    Set<String> wanted = wanted(call);
    if (!wanted.contains("keyspace") || call.services().ring().ownership() == null) {
      return new Plan.Local(() -> render(call, wanted, Optional.empty()));
    }
    Coordinator coordinator = call.services().coordinator();
    PartitionSet scope = call.services().scope();
    return ReportPlans.<Result<List<KeyCount>>>of(
        to -> coordinator.countKeys(scope, to),
        keys ->
            render(
                call,
                wanted,
                keys.failure() == null ? Optional.of(keys.value()) : Optional.empty()));
  }

  /**
   * What RING HINTS shows, for users who may not control hints. It reads all hints, so it is given
   * only by itself.
   */
  private static Plan hints(HintsView hints) {
    return ReportPlans.of(
        hints::held,
        (SortedMap<NodeName, HintsView.Held> all) -> hintsSection(all, hints.isPaused()));
  }

  private static Reply hintsSection(Map<NodeName, HintsView.Held> all, boolean isPaused) {
    List<String> lines = new ArrayList<>();
    all.forEach((target, held) ->
        lines.add(
            "hints%s:target=%s,count=%s,bytes=%s,oldest-ms=%s,paused=%s\r\n"
                .formatted(
                    lines.size(),
                    target,
                    held.count(),
                    held.bytes(),
                    held.ageMillis(),
                    isPaused ? "yes" : "no")));
    return new Reply.Verbatim("# Hints\r\n" + String.join("", lines));
  }

  private static Reply gatewaysSection(List<RingView.Gateway> gateways) {
    List<String> lines = new ArrayList<>();
    for (RingView.Gateway gateway : gateways) {
      lines.add(
          "gateway%s:name=%s,reachable=%s,newest-version=%s,requests-per-second=%s,address=%s\r\n"
              .formatted(
                  lines.size(),
                  gateway.member().name(),
                  gateway.reachable() ? "yes" : "no",
                  gateway.newestVersion(),
                  gateway.load().requestsPerSecond(),
                  gateway.address()));
    }
    return new Reply.Verbatim("# Gateways\r\n" + String.join("", lines));
  }

  private static Set<String> wanted(Call call) {
    Set<String> named = new LinkedHashSet<>();
    if (call.argc() == 1) {
      named.addAll(DEFAULT);
    }
    for (int i = 1; i < call.argc(); i++) {
      String word = Args.text(call.arg(i)).toLowerCase(Locale.ROOT);
      switch (word) {
        case "default" -> named.addAll(DEFAULT);
        case "all", "everything" -> named.addAll(ALL);
        default -> named.add(word);
      }
    }
    Set<String> inOrder = new LinkedHashSet<>(ALL);
    inOrder.retainAll(named);
    return inOrder;
  }

  private Reply render(Call call, Set<String> wanted, Optional<List<KeyCount>> keys) {
    InfoSections sections = new InfoSections(call.services(), keys, sampleFor(call));
    return new Reply.Verbatim(
        wanted.stream().map(sections::render).collect(Collectors.joining("\r\n")));
  }

  /**
   * Some applications send a plain INFO for every page or connection, so those calls share a recent
   * sample. A caller that names its sections gets a new one.
   */
  private InfoSample sampleFor(Call call) {
    long nowNanos = call.services().clock().monotonicNanos();
    InfoSample sample = latestSample;
    if (sample == null || call.argc() > 1 || !sample.isRecent(nowNanos)) {
      sample = new InfoSample(call.services().metrics(), nowNanos);
      latestSample = sample;
    }
    return sample;
  }
}
