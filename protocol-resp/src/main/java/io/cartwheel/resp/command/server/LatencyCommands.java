package io.cartwheel.resp.command.server;

import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.metrics.FrontMetrics.OfCommand;
import io.cartwheel.resp.metrics.LatencyEvents;
import io.cartwheel.resp.metrics.LatencyEvents.Event;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** LATENCY: how long the commands of this node's clients took, and which took too long. */
final class LatencyCommands {
  private LatencyCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        CommandSpec.command("latency", -2, "server", "2.8.13")
            .subcommands(subcommands())
            .build("Tells how long commands took.", null));
  }

  private static List<CommandSpec> subcommands() {
    return List.of(
        reading("latest", 2, "")
            .build("Returns the latest sample of each event.", local(LatencyCommands::latest)),
        reading("history", 3, "event")
            .build("Returns the samples of an event.", local(LatencyCommands::history)),
        reading("graph", 3, "event")
            .build("Draws the samples of an event.", local(LatencyCommands::graph)),
        reading("doctor", 2, "")
            .build("Tells in words what took too long.", local(LatencyCommands::doctor)),
        reading("histogram", -2, "[command [command ...]]")
            .since("7.0.0")
            .complexity("O(N), N the number of commands")
            .build("Returns how often commands took how long.", local(LatencyCommands::histogram)),
        part("reset", -2)
            .tips("request_policy:all_nodes", "response_policy:agg_sum")
            .arguments("[event [event ...]]")
            .build("Forgets the samples of events.", local(LatencyCommands::reset)),
        part("help", 2)
            .flags("loading", "stale")
            .build(
                "Lists the subcommands.",
                Help.lines(
                    List.of(
                        "LATENCY <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
                        "DOCTOR",
                        "    Return a human readable latency analysis report.",
                        "GRAPH <event>",
                        "    Return an ASCII latency graph for the <event> class.",
                        "HISTORY <event>",
                        "    Return time-latency samples for the <event> class.",
                        "LATEST",
                        "    Return the latest latency samples for all events.",
                        "RESET [<event> ...]",
                        "    Reset latency data of one or more <event> classes.",
                        "    (default: reset all data for all event classes)",
                        "HISTOGRAM [COMMAND ...]",
                        "    Return a cumulative distribution of latencies in the format of a"
                            + " histogram for the specified command names.",
                        "    If no commands are specified then all histograms are replied.",
                        "HELP",
                        "    Print this help."))));
  }

  private static CommandSpec.Builder part(String name, int arity) {
    return CommandSpec.subcommand("latency", name, arity)
        .flags("admin", "noscript", "loading", "stale")
        .group("server")
        .since("2.8.13");
  }

  private static CommandSpec.Builder reading(String name, int arity, String arguments) {
    return part(name, arity)
        .tips("nondeterministic_output", "request_policy:all_nodes", "response_policy:special")
        .arguments(arguments);
  }

  private static LatencyEvents events(Call call) {
    return call.services().frontMetrics().latencyEvents;
  }

  private static Optional<Event> named(Call call) {
    String name = Args.text(call.arg(2));
    return events(call).all().stream().filter(event -> event.name().equals(name)).findFirst();
  }

  private static Reply latest(Call call) {
    List<Reply> shown = new ArrayList<>();
    for (Event event : events(call).all()) {
      shown.add(
          new Reply.Array(
              List.of(
                  Reply.bulk(event.name()),
                  new Reply.Int(event.latest().seconds()),
                  new Reply.Int(event.latest().millis()),
                  new Reply.Int(event.maxMillis()))));
    }
    return new Reply.Array(shown);
  }

  private static Reply history(Call call) {
    List<Reply> samples = new ArrayList<>();
    named(call)
        .ifPresent(event ->
            event
                .samples()
                .forEach(sample ->
                    samples.add(
                        new Reply.Array(
                            List.of(
                                new Reply.Int(sample.seconds()),
                                new Reply.Int(sample.millis()))))));
    return new Reply.Array(samples);
  }

  private static Reply graph(Call call) {
    Optional<Event> event = named(call);
    return event.isEmpty()
        ? Reply.err("No samples available for event '" + Args.text(call.arg(2), 128) + "'")
        : new Reply.Verbatim(
            LatencyGraph.of(event.get(), call.services().coordinator().nowMillis() / 1000));
  }

  private static Reply reset(Call call) {
    Set<String> names = new LinkedHashSet<>();
    for (int i = 2; i < call.argc(); i++) {
      names.add(Args.text(call.arg(i)));
    }
    if (call.argc() == 2) {
      events(call).all().forEach(event -> names.add(event.name()));
    }
    return Reply.integer(names.stream().filter(events(call)::reset).count());
  }

  private static Reply doctor(Call call) {
    long thresholdMillis = call.services().config().latencyThresholdMillis();
    if (thresholdMillis == 0) {
      return new Reply.Verbatim(
          "Nobody watches for slow commands on this node. CONFIG SET latency-monitor-threshold"
              + " <milliseconds> turns that on; LATENCY HISTOGRAM and SLOWLOG GET always work.\n");
    }
    StringBuilder text = new StringBuilder();
    for (Event event : events(call).all()) {
      long sum = event.samples().stream().mapToLong(LatencyEvents.Sample::millis).sum();
      text.append(
          String.format(
              Locale.ROOT,
              "%s: in %d different seconds something took %d ms or more; %d ms on average, %d ms at"
                  + " worst.\n",
              event.name(),
              event.samples().size(),
              thresholdMillis,
              sum / event.samples().size(),
              event.maxMillis()));
    }
    return new Reply.Verbatim(
        text.isEmpty()
            ? "No command took " + thresholdMillis + " ms or more.\n"
            : text
                + "SLOWLOG GET names such commands. INFO ring shows whether they waited for disks"
                + " (storage_...) or for other nodes (coordinator_...).\n");
  }

  private static Reply histogram(Call call) {
    List<OfCommand> used = call.services().frontMetrics().commands();
    List<Reply> shown = new ArrayList<>();
    if (call.argc() == 2) {
      used.forEach(command -> show(command, shown));
    }
    for (int i = 2; i < call.argc(); i++) {
      String name = Args.text(call.arg(i)).toLowerCase(Locale.ROOT);
      used.stream()
          .filter(c -> c.name().equals(name) || c.name().startsWith(name + "|"))
          .forEach(command -> show(command, shown));
    }
    return new Reply.Map(shown);
  }

  private static void show(OfCommand command, List<Reply> shown) {
    List<Reply> counts = new ArrayList<>();
    long calls = 0;
    for (var entry : command.distribution().cumulative().entrySet()) {
      counts.add(new Reply.Int(entry.getKey()));
      counts.add(new Reply.Int(entry.getValue()));
      calls = entry.getValue();
    }
    if (calls > 0) {
      shown.add(Reply.bulk(command.name()));
      shown.add(
          new Reply.Map(
              List.of(
                  Reply.bulk("calls"),
                  new Reply.Int(calls),
                  Reply.bulk("histogram_usec"),
                  new Reply.Map(counts))));
    }
  }
}
