package io.cartwheel.resp.sentinel;

import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.ServerFacts;
import io.cartwheel.resp.command.connection.ConnectionCommands;
import io.cartwheel.resp.command.pubsub.PubSubCommands;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The commands of the Sentinel port. None of them reaches a key. */
final class SentinelCommands {
  private static final Reply NO_SUCH_MASTER = Reply.err("No such master with that name");

  /** The commands and subcommands that are taken from the plain port. */
  private static final Set<String> SHARED =
      Set.of(
          "auth",
          "client|caching",
          "client|getname",
          "client|getredir",
          "client|id",
          "client|info",
          "client|setinfo",
          "client|setname",
          "client|tracking",
          "client|trackinginfo",
          "command",
          "echo",
          "hello",
          "ping",
          "psubscribe",
          "punsubscribe",
          "quit",
          "reset",
          "subscribe",
          "unsubscribe");

  private final Sentinel sentinel;
  private final SentinelSettings settings;
  private final UnaryOperator<Topology> told;

  /**
   * @param told turns the Sentinel's topology into that which its clients are told
   */
  SentinelCommands(Sentinel sentinel, SentinelSettings settings, UnaryOperator<Topology> told) {
    this.told = told;
    this.sentinel = sentinel;
    this.settings = settings;
  }

  List<CommandSpec> specs(CommandTable table) {
    List<CommandSpec> plain =
        new ArrayList<>(ConnectionCommands.specs(table, TimeUnit.MILLISECONDS::toMicros));
    plain.addAll(PubSubCommands.specs());
    List<CommandSpec> all = new ArrayList<>(shared(plain.stream()));
    all.add(
        command("client", -2)
            .subcommands(
                withHelp(
                    "client", shared(plain.stream().flatMap(spec -> spec.subcommands().stream()))))
            .build("Commands on this connection.", null));
    all.add(
        command("info", -1)
            .arguments("[section [section ...]]")
            .build("Returns information on this Sentinel.", local(this::info)));
    all.add(command("role", 1).build("Says that this is a Sentinel.", local(call -> role())));
    all.add(
        command("sentinel", -2)
            .subcommands(withHelp("sentinel", subcommands()))
            .build("Tells clients which node to use.", null));
    return all;
  }

  private static List<CommandSpec> shared(Stream<CommandSpec> specs) {
    return specs.filter(spec -> SHARED.contains(spec.name())).toList();
  }

  private List<CommandSpec> subcommands() {
    return List.of(
        subcommand("get-master-addr-by-name", 3)
            .arguments("master-name")
            .build(
                "Returns the host and port of the master.",
                local(call -> namesMaster(call) ? replies().masterAddress() : Reply.NULL_ARRAY)),
        subcommand("masters", 2).build("Lists the one master.", local(call -> replies().masters())),
        ofMaster("master", "Describes the master.", SentinelReplies::master),
        ofMaster("replicas", "Describes the other nodes.", SentinelReplies::replicas),
        ofMaster("slaves", "The same as REPLICAS.", SentinelReplies::replicas),
        ofMaster("sentinels", "Describes the other Sentinels.", SentinelReplies::sentinels),
        ofMaster("ckquorum", "Checks that a fail-over is possible.", replies -> checkQuorum()),
        ofMaster("failover", "Makes another node the master.", replies -> failOver()),
        subcommand("myid", 2)
            .build(
                "Returns the ID of this Sentinel.",
                local(call -> Reply.bulk(sentinel.topology().own().runId()))));
  }

  private static List<CommandSpec> withHelp(String command, List<CommandSpec> subcommands) {
    List<String> lines = new ArrayList<>();
    for (CommandSpec spec : subcommands) {
      String name = spec.name().substring(spec.name().indexOf('|') + 1).toUpperCase(Locale.ROOT);
      lines.add((name + " " + spec.docs().arguments()).strip());
      lines.add(spec.docs().summary());
    }
    CommandSpec help =
        CommandSpec.subcommand(command, "help", 2)
            .build(
                "Lists the subcommands.",
                Help.of(command.toUpperCase(Locale.ROOT), lines.toArray(String[]::new)));
    return Stream.concat(subcommands.stream(), Stream.of(help)).toList();
  }

  private CommandSpec ofMaster(
      String name, String summary, Function<SentinelReplies, Reply> reply) {
    return subcommand(name, 3)
        .arguments("master-name")
        .build(summary, local(call -> namesMaster(call) ? reply.apply(replies()) : NO_SUCH_MASTER));
  }

  private static CommandSpec.Builder command(String name, int arity) {
    return CommandSpec.command(name, arity, "sentinel", "2.8.4");
  }

  private static CommandSpec.Builder subcommand(String name, int arity) {
    return CommandSpec.subcommand("sentinel", name, arity).group("sentinel").since("2.8.4");
  }

  private boolean namesMaster(Call call) {
    return Args.text(call.arg(2)).equals(settings.masterName());
  }

  private SentinelReplies replies() {
    return new SentinelReplies(settings.masterName(), told.apply(sentinel.forClients()));
  }

  private Reply role() {
    Reply names = new Reply.Array(List.of(Reply.bulk(settings.masterName())));
    return new Reply.Array(List.of(Reply.bulk("sentinel"), names));
  }

  private Reply checkQuorum() {
    Topology topology = sentinel.topology();
    String usable =
        topology.nodes().stream().filter(Topology.Node::isUp).count() + " usable Sentinels. ";
    return topology.own().isServing() && topology.successor().isPresent()
        ? new Reply.Simple("OK " + usable + "Quorum and failover authorization can be reached")
        : new Reply.Error("NOQUORUM " + usable + "No other node could become the master");
  }

  private Reply failOver() {
    if (!settings.allowsFailover().getAsBoolean()) {
      return new Reply.Error(
          "NOPERM SENTINEL FAILOVER needs sentinel.password to be set, because the data is protected");
    }
    return sentinel.failOver()
        ? Reply.OK
        : new Reply.Error("NOGOODSLAVE No suitable replica to promote");
  }

  private Reply info(Call call) {
    ServerFacts facts = call.services().facts();
    List<String> server =
        List.of(
            "redis_version:" + call.services().config().redisVersion(),
            "cartwheel_version:" + facts.cartwheelVersion(),
            "redis_mode:" + facts.mode().text(),
            "run_id:" + facts.runId(),
            "tcp_port:" + facts.respPort());
    List<String> clients = List.of("connected_clients:" + call.services().clients().count());
    List<String> sections = new ArrayList<>();
    addIfWanted(call, "Server", server, sections);
    addIfWanted(call, "Clients", clients, sections);
    addIfWanted(call, "Sentinel", replies().infoLines(), sections);
    return new Reply.Verbatim(String.join("\r\n", sections));
  }

  private static void addIfWanted(
      Call call, String title, List<String> lines, List<String> sections) {
    List<String> names = List.of(title.toLowerCase(Locale.ROOT), "default", "all", "everything");
    if (call.argc() == 1
        || Stream.of(call.argv())
            .anyMatch(word -> names.stream().anyMatch(name -> Args.is(word, name)))) {
      sections.add("# " + title + "\r\n" + String.join("\r\n", lines) + "\r\n");
    }
  }
}
