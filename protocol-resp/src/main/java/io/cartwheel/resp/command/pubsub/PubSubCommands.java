package io.cartwheel.resp.command.pubsub;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.request.ChannelMessage;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.Publish;
import io.cartwheel.resp.protocol.GlobPattern;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.Channels;
import io.cartwheel.resp.push.Channels.Kind;
import io.cartwheel.resp.push.ClusterChannels;
import io.cartwheel.resp.push.StateBudget;
import io.cartwheel.resp.push.Subscriptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** SUBSCRIBE, UNSUBSCRIBE and PUBLISH in all their kinds, and PUBSUB. */
public final class PubSubCommands {
  private PubSubCommands() {}

  public static List<CommandSpec> specs() {
    List<CommandSpec> all = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      String noun = kind == Kind.SHARD ? "shardchannel" : kind.name().toLowerCase(Locale.ROOT);
      String several = noun + " [" + noun + " ...]";
      all.add(
          subscription(kind, "subscribe", -2)
              .arguments(several)
              .build(
                  "Listens for messages that are published at any node.",
                  call -> subscribe(call, kind)));
      all.add(
          subscription(kind, "unsubscribe", -1)
              .arguments("[" + several + "]")
              .build(
                  "Stops listening for some messages, or for all.",
                  call -> unsubscribe(call, kind)));
      if (kind != Kind.PATTERN) {
        all.add(
            command(kind, "publish", 3)
                .flags("pubsub", "loading", "stale", "fast")
                .order(Order.MESSAGE)
                .complexity("O(N), N the number of nodes, subscribers and patterns")
                .arguments(noun + " message")
                .build(
                    "Sends a message to the subscribers at all nodes.",
                    call -> publish(call, kind)));
      }
    }
    all.add(
        CommandSpec.command("pubsub", -2, "pubsub", "2.8.0")
            .subcommands(subcommands())
            .build("Tells of the subscribers.", null));
    return all;
  }

  private static CommandSpec.Builder command(Kind kind, String name, int arity) {
    CommandSpec.Builder command =
        CommandSpec.command(kind.word(name), arity, "pubsub", "2.0.0").acl("pubsub");
    // Clients of Redis Cluster route a sharded channel as they do a key.
    return kind == Kind.SHARD
        ? command.since("7.0.0").keys(1, arity < 0 ? -1 : 1, 1, "not_key")
        : command;
  }

  private static CommandSpec.Builder subscription(Kind kind, String name, int arity) {
    return command(kind, name, arity)
        .flags("pubsub", "noscript", "loading", "stale")
        .order(Order.ALONE)
        .complexity("O(N), N the number of names");
  }

  private static List<CommandSpec> subcommands() {
    return List.of(
        report("channels", -2, "2.8.0", "[pattern]")
            .build("Lists the channels that have subscribers.", call -> list(call, Kind.CHANNEL)),
        report("shardchannels", -2, "7.0.0", "[pattern]")
            .build(
                "Lists the sharded channels that have subscribers.",
                call -> list(call, Kind.SHARD)),
        report("numsub", -2, "2.8.0", "[channel [channel ...]]")
            .build("Counts the subscribers of channels.", call -> count(call, Kind.CHANNEL)),
        report("shardnumsub", -2, "7.0.0", "[shardchannel [shardchannel ...]]")
            .build("Counts the subscribers of sharded channels.", call -> count(call, Kind.SHARD)),
        report("numpat", 2, "2.8.0", "")
            .complexity("O(1)")
            .build("Counts the patterns that have subscribers.", PubSubCommands::countPatterns),
        CommandSpec.subcommand("pubsub", "help", 2)
            .flags("loading", "stale")
            .group("pubsub")
            .since("6.2.0")
            .build(
                "Lists the subcommands.",
                Help.of(
                    "PUBSUB",
                    "CHANNELS [<pattern>]",
                    "List the channels that have subscribers.",
                    "NUMPAT",
                    "Count the patterns that have subscribers.",
                    "NUMSUB [<channel> ...]",
                    "Count the subscribers of channels, without those of patterns.",
                    "SHARDCHANNELS [<pattern>]",
                    "As CHANNELS, for sharded channels.",
                    "SHARDNUMSUB [<shardchannel> ...]",
                    "As NUMSUB, for sharded channels.")));
  }

  private static CommandSpec.Builder report(
      String name, int arity, String since, String arguments) {
    return CommandSpec.subcommand("pubsub", name, arity)
        .flags("pubsub", "loading", "stale")
        .acl("pubsub")
        .group("pubsub")
        .since(since)
        .complexity("O(N), N the number of channels")
        .arguments(arguments);
  }

  /**
   * Only the confirmation waits for the other nodes, because some clients publish without reading
   * it.
   */
  private static Plan subscribe(Call call, Kind kind) {
    ClusterBus notices = call.services().switchboard().notices();
    Subscriptions subscriptions = call.client().subscriptions();
    List<String> names = names(call);
    Supplier<Reply> subscribe =
        () ->
            call.client().reserveState(subscriptions.growthBytes(kind, names))
                ? subscriptions.subscribe(kind, names)
                : StateBudget.refusal("too many subscriptions");
    return new Plan.Task(done ->
        change(
            call,
            kind,
            subscribe,
            reply -> {
              if (reply instanceof Reply.Error) {
                done.accept(reply);
              } else {
                notices.announceSubscriber(() -> done.accept(reply));
              }
            }));
  }

  private static Plan unsubscribe(Call call, Kind kind) {
    return new Plan.Task(done ->
        change(
            call, kind, () -> call.client().subscriptions().unsubscribe(kind, names(call)), done));
  }

  private static void change(Call call, Kind kind, Supplier<Reply> change, Consumer<Reply> done) {
    call.services()
        .clusterChannels()
        .holds()
        .change(
            call.client().subscriptions().channelsOf(kind, names(call)),
            call.client().caller(),
            call.client().blocking()::execute,
            change,
            done);
  }

  private static Plan publish(Call call, Kind kind) {
    ClusterBus notices = call.services().switchboard().notices();
    return new Plan.Task(
        new Publish(notices, new ChannelMessage(call.arg(1), call.arg(2), kind == Kind.SHARD)));
  }

  private static Plan list(Call call, Kind kind) {
    if (call.argc() > 3) {
      return Plan.answering(
          Reply.err(
              "unknown subcommand or wrong number of arguments for '"
                  + Args.text(call.arg(1))
                  + "'. Try PUBSUB HELP."));
    }
    byte[] pattern = call.argc() == 3 ? call.arg(2) : new byte[] {'*'};
    long maxBytes = call.services().config().clientsMaxMemoryBytes();
    return inScope(
        call,
        () -> listHere(call, kind, new GlobPattern(pattern)),
        (cluster, done) -> cluster.listNames(kind, pattern, maxBytes, done));
  }

  private static Plan count(Call call, Kind kind) {
    List<String> names = names(call).subList(1, call.argc() - 1);
    return inScope(
        call,
        () -> countHere(call, kind),
        (cluster, done) -> cluster.countSubscribers(kind, names, done));
  }

  private static Plan countPatterns(Call call) {
    return inScope(
        call,
        () -> Reply.integer(channels(call).names(Kind.PATTERN).size()),
        ClusterChannels::countPatterns);
  }

  private static Plan inScope(
      Call call, Supplier<Reply> ofNode, BiConsumer<ClusterChannels, Consumer<Reply>> ofCluster) {
    ClusterChannels cluster = call.services().pubSubScope();
    if (cluster != null) {
      return new Plan.Task(done -> ofCluster.accept(cluster, done));
    }
    return new Plan.Task(done -> {
      Reply report = ofNode.get();
      call.services().switchboard().afterSubscribersAreKnown(() -> done.accept(report));
    });
  }

  private static Reply listHere(Call call, Kind kind, GlobPattern pattern) {
    return new Reply.Array(
        channels(call).names(kind).stream()
            .map(name -> name.getBytes(ISO_8859_1))
            .filter(pattern::matches)
            .map(Reply::bulk)
            .toList());
  }

  private static Reply countHere(Call call, Kind kind) {
    List<Reply> counts = new ArrayList<>();
    for (int i = 2; i < call.argc(); i++) {
      counts.add(Reply.bulk(call.arg(i)));
      counts.add(Reply.integer(channels(call).count(kind, Args.text(call.arg(i)))));
    }
    return new Reply.Array(counts);
  }

  private static Channels channels(Call call) {
    return call.services().switchboard().channels();
  }

  private static List<String> names(Call call) {
    return Stream.of(call.argv()).skip(1).map(Args::text).toList();
  }
}
