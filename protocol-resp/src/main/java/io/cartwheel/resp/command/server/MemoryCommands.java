package io.cartwheel.resp.command.server;

import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.Load;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.collection.CollectionCommand;
import io.cartwheel.resp.protocol.Reply;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** MEMORY: what a key takes, and what this node's process takes. */
final class MemoryCommands {
  private static final String[] ALL_SHARDS = {
    "nondeterministic_output", "request_policy:all_shards", "response_policy:special"
  };

  /** With less of the heap free, most of the time may go into finding garbage. */
  private static final double LEAST_FREE = 0.1;

  private MemoryCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        CommandSpec.command("memory", -2, "server", "4.0.0")
            .subcommands(
                List.of(
                    part("usage", -3)
                        .flags("readonly")
                        .keys(2, 2, 1, "RO")
                        .arguments("key [SAMPLES count]")
                        .build(
                            "Returns about how many bytes one copy of a key takes.",
                            new CollectionCommand(KeyUsage::parse, true)),
                    part("stats", 2)
                        .tips(ALL_SHARDS)
                        .build(
                            "Returns what this node's memory is used for.",
                            local(MemoryCommands::stats)),
                    part("doctor", 2)
                        .tips(ALL_SHARDS)
                        .build(
                            "Tells in words whether this node is short of memory.",
                            local(MemoryCommands::doctor)),
                    part("purge", 2)
                        .tips("request_policy:all_shards", "response_policy:all_succeeded")
                        .build(
                            "Has no effect: the JVM gives memory back by itself.",
                            local(call -> Reply.OK)),
                    part("malloc-stats", 2)
                        .tips(ALL_SHARDS)
                        .build(
                            "Returns what the JVM's memory pools hold.",
                            local(MemoryCommands::pools)),
                    part("help", 2)
                        .flags("loading", "stale")
                        .build(
                            "Lists the subcommands.",
                            Help.lines(
                                List.of(
                                    "MEMORY <subcommand> [<arg> [value] [opt] ...]. Subcommands"
                                        + " are:",
                                    "DOCTOR",
                                    "    Return memory problems reports.",
                                    "MALLOC-STATS",
                                    "    Return internal statistics report from the memory"
                                        + " allocator.",
                                    "PURGE",
                                    "    Attempt to purge dirty pages for reclamation by the"
                                        + " allocator.",
                                    "STATS",
                                    "    Return information about the memory usage of the server.",
                                    "USAGE <key> [SAMPLES <count>]",
                                    "    Return memory in bytes used by <key> and its value."
                                        + " Nested values are",
                                    "    sampled up to <count> times (default: 5, 0 means sample"
                                        + " all).",
                                    "HELP",
                                    "    Print this help.")))))
            .build("Tells what memory is used for.", null));
  }

  private static CommandSpec.Builder part(String name, int arity) {
    return CommandSpec.subcommand("memory", name, arity).group("server").since("4.0.0");
  }

  /** What this node has to carry, as it tells the others. */
  private static Load load(Services services) {
    RingView ring = services.ring();
    return ring.members().stream()
        .filter(peer -> peer.member().name().equals(ring.self()))
        .map(RingView.Peer::load)
        .findFirst()
        .orElse(new Load(0, 0, 0));
  }

  private static Reply stats(Call call) {
    Load load = load(call.services());
    long used = HeapFigures.used();
    long peak = HeapFigures.peak();
    long resident = ProcessFigures.residentBytes();
    List<Reply> fields = new ArrayList<>();
    add(fields, "peak.allocated", peak);
    add(fields, "total.allocated", used);
    add(fields, "startup.allocated", call.services().facts().startHeapBytes());
    add(fields, "replication.backlog", 0);
    add(fields, "clients.slaves", 0);
    add(fields, "clients.normal", call.services().clients().memoryBytes());
    add(fields, "keys.count", load.keys());
    add(fields, "keys.bytes-per-key", load.keys() == 0 ? 0 : load.bytes() / load.keys());
    add(fields, "dataset.bytes", load.bytes());
    fields.add(Reply.bulk("peak.percentage"));
    fields.add(new Reply.Double(100.0 * used / peak));
    fields.add(Reply.bulk("fragmentation"));
    fields.add(new Reply.Double((double) resident / used));
    add(fields, "fragmentation.bytes", resident - used);
    return new Reply.Map(fields);
  }

  private static void add(List<Reply> fields, String name, long value) {
    fields.add(Reply.bulk(name));
    fields.add(new Reply.Int(value));
  }

  private static Reply doctor(Call call) {
    List<String> findings = new ArrayList<>();
    long most = Runtime.getRuntime().maxMemory();
    long free = most - HeapFigures.used();
    if (free < LEAST_FREE * most) {
      findings.add(
          String.format(
              Locale.ROOT,
              "Only %s of a heap of %s are free. If that lasts, give the node more with -Xmx.",
              Size.human(free),
              Size.human(most)));
    }
    long clients = call.services().clients().memoryBytes();
    long clientsMost = call.services().config().clientsMaxMemoryBytes();
    if (clients > clientsMost / 2) {
      findings.add(
          String.format(
              Locale.ROOT,
              "Clients make the node keep %s of at most %s (clients.max-memory); CLIENT LIST shows"
                  + " in tot-mem who takes most.",
              Size.human(clients),
              Size.human(clientsMost)));
    }
    return new Reply.Verbatim(
        findings.isEmpty()
            ? "This node is not short of memory.\n"
            : String.join("\n", findings) + "\n");
  }

  private static Reply pools(Call call) {
    StringBuilder text = new StringBuilder();
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      text.append(pool.getName())
          .append(": used=")
          .append(pool.getUsage().getUsed())
          .append(" committed=")
          .append(pool.getUsage().getCommitted())
          .append(" max=")
          .append(pool.getUsage().getMax())
          .append('\n');
    }
    return new Reply.Verbatim(text.toString());
  }
}
