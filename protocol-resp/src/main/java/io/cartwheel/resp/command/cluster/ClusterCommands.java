package io.cartwheel.resp.command.cluster;

import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.Handler;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.ServerMode;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.ring.PlanCommands;
import io.cartwheel.resp.command.walk.KeyCollector;
import io.cartwheel.resp.command.walk.KeyspaceScan;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** CLUSTER, READONLY, READWRITE. */
public final class ClusterCommands {
  private static final String NONDETERMINISTIC = "nondeterministic_output";

  /** What changes a Redis Cluster, or concerns its bus: here other commands do that. */
  private static final List<String> UNSUPPORTED =
      List.of(
          "addslots",
          "addslotsrange",
          "bumpepoch",
          "count-failure-reports",
          "delslots",
          "delslotsrange",
          "failover",
          "flushslots",
          "links",
          "replicate",
          "reset",
          "saveconfig",
          "set-config-epoch",
          "setslot");

  private ClusterCommands() {}

  public static List<CommandSpec> specs() {
    return ofCluster().stream()
        .map(spec -> spec.withHandlers(ClusterCommands::unlessStandalone))
        .toList();
  }

  /** Clients take this error as the sign of a standalone Redis. */
  private static Handler unlessStandalone(Handler handler) {
    return call -> {
      if (call.services().mode() == ServerMode.STANDALONE) {
        throw new ReplyException(Reply.err("This instance has cluster support disabled"));
      }
      return handler.plan(call);
    };
  }

  private static List<CommandSpec> ofCluster() {
    return List.of(
        CommandSpec.command("cluster", -2)
            .group("cluster")
            .since("3.0.0")
            .arguments("subcommand [argument ...]")
            .subcommands(subcommands())
            .build("Describes the ring in the terms of Redis Cluster.", null),
        CommandSpec.command("asking", 1)
            .flags("fast")
            .acl("connection")
            .group("cluster")
            .since("3.0.0")
            .build("Has no effect: no key is ever on its way.", local(call -> Reply.OK)),
        CommandSpec.command("readonly", 1)
            .flags("loading", "stale", "fast")
            .acl("connection")
            .group("cluster")
            .since("3.0.0")
            .build("Has no effect: every node serves reads of every key.", local(call -> Reply.OK)),
        CommandSpec.command("readwrite", 1)
            .flags("loading", "stale", "fast")
            .acl("connection")
            .group("cluster")
            .since("3.0.0")
            .build(
                "Has no effect: every node serves reads of every key.", local(call -> Reply.OK)));
  }

  private static Function<Call, RingReplies> repliesByPort(boolean usesTls) {
    RingReplies atPlainPort = new RingReplies(usesTls, false);
    RingReplies atClusterPort = new RingReplies(usesTls, true);
    return call -> call.services().clusterFace() ? atClusterPort : atPlainPort;
  }

  private static List<CommandSpec> subcommands() {
    List<CommandSpec> all = new ArrayList<>();
    Function<Call, RingReplies> plain = repliesByPort(false);
    Function<Call, RingReplies> tls = repliesByPort(true);
    Function<Call, RingReplies> ring =
        call -> (call.services().facts().usesTls() ? tls : plain).apply(call);
    all.add(
        cluster("slots", 2, "3.0.0")
            .flags("loading", "stale")
            .tips(NONDETERMINISTIC)
            .complexity("O(N), N the number of partitions")
            .build(
                "Returns runs of slots with the member that heads each.",
                local(call -> ring.apply(call).slots(call))));
    all.add(
        cluster("shards", 2, "7.0.0")
            .flags("loading", "stale")
            .tips(NONDETERMINISTIC)
            .complexity("O(N), N the number of partitions")
            .build(
                "Returns each member with the slots it heads.",
                local(call ->
                    ring.apply(call)
                        .shards(call.services().ring(), call.services().disownsSlots()))));
    all.add(
        cluster("nodes", 2, "3.0.0")
            .tips(NONDETERMINISTIC)
            .complexity("O(N), N the number of partitions")
            .build(
                "Returns a line for each member.",
                local(call ->
                    ring.apply(call)
                        .nodes(call.services().ring(), call.services().disownsSlots()))));
    all.add(
        cluster("info", 2, "3.0.0")
            .tips(NONDETERMINISTIC)
            .complexity("O(N), N the number of partitions")
            .build(
                "Returns the state of the cluster as this node sees it.",
                local(call -> plain.apply(call).info(call))));
    all.add(
        cluster("myid", 2, "3.0.0")
            .build("Returns the id of this node.", local(ClusterCommands::myId)));
    all.add(
        cluster("myshardid", 2, "7.2.0")
            .tips(NONDETERMINISTIC)
            .build(
                "Returns the id of this node, which is a shard by itself.",
                local(ClusterCommands::myId)));
    all.add(replicas("replicas", "5.0.0"));
    all.add(replicas("slaves", "3.0.0"));
    all.add(
        cluster("keyslot", 3, "3.0.0")
            .complexity("O(N), N the length of the key")
            .arguments("key")
            .build(
                "Returns the hash slot of a key.",
                local(call -> Reply.integer(Position.slotOf(call.arg(2))))));
    all.add(
        cluster("countkeysinslot", 3, "3.0.0")
            .order(Order.ALL)
            .complexity("O(N), N the number of keys in the slot")
            .arguments("slot")
            .build("Counts the keys of a slot.", ClusterCommands::countKeysInSlot));
    all.add(
        cluster("getkeysinslot", 4, "3.0.0")
            .order(Order.ALL)
            .tips(NONDETERMINISTIC)
            .complexity("O(N), N the number of keys asked for")
            .arguments("slot count")
            .build("Returns keys of a slot.", ClusterCommands::getKeysInSlot));
    all.add(
        cluster("meet", -4, "3.0.0")
            .flags("admin", "no_async_loading", "stale")
            .arguments("ip port [cluster-bus-port]")
            .build("Plans to make a waiting node a member, as RING JOIN.", ClusterCommands::meet));
    all.add(
        cluster("forget", 3, "3.0.0")
            .flags("admin", "no_async_loading", "stale")
            .arguments("node-id")
            .build(
                "Plans to do without a node that will not come back, as RING REMOVE.",
                ClusterCommands::forget));
    all.add(help());
    for (String name : UNSUPPORTED) {
      all.add(
          CommandSpec.subcommand("cluster", name, -2)
              .flags("admin", "stale")
              .group("cluster")
              .since("3.0.0")
              .build("Not supported: the ring is changed by other means.", unsupported(name)));
    }
    return all;
  }

  private static Plan meet(Call call) throws ReplyException {
    if (call.argc() > 5) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    return PlanCommands.join(call, text(call, 2) + ":" + text(call, 3));
  }

  private static CommandSpec replicas(String name, String since) {
    return cluster(name, 3, since)
        .tips(NONDETERMINISTIC)
        .flags("admin", "stale")
        .arguments("node-id")
        .build(
            "Returns no replicas: every member is a master.", local(ClusterCommands::noReplicas));
  }

  private static Reply noReplicas(Call call) throws ReplyException {
    member(call);
    return Reply.EMPTY_ARRAY;
  }

  private static Plan forget(Call call) throws ReplyException {
    return PlanCommands.remove(call, member(call).value());
  }

  /**
   * The member whose id follows the subcommand.
   *
   * @throws ReplyException if there is none
   */
  private static NodeName member(Call call) throws ReplyException {
    RingView ring = call.services().ring();
    for (RingView.Peer peer : ring.members()) {
      NodeName name = peer.member().name();
      if (ClusterMap.idOf(ring.clusterName(), name).equals(text(call, 2))) {
        return name;
      }
    }
    throw new ReplyException(Reply.err("Unknown node " + text(call, 2)));
  }

  private static String text(Call call, int word) {
    return new String(call.arg(word), java.nio.charset.StandardCharsets.ISO_8859_1);
  }

  private static CommandSpec.Builder cluster(String name, int arity, String since) {
    return CommandSpec.subcommand("cluster", name, arity)
        .flags("stale")
        .group("cluster")
        .since(since);
  }

  private static CommandSpec help() {
    return CommandSpec.subcommand("cluster", "help", 2)
        .flags("loading", "stale")
        .group("cluster")
        .since("5.0.0")
        .build(
            "Lists the subcommands.",
            Help.of(
                "CLUSTER",
                "COUNTKEYSINSLOT <slot>",
                "Count the keys of a slot.",
                "GETKEYSINSLOT <slot> <count>",
                "List keys of a slot, at most <count>.",
                "INFO",
                "Show the state of the cluster as this node sees it.",
                "KEYSLOT <key>",
                "Show the hash slot of a key.",
                "MYID",
                "Show the id of this node.",
                "MYSHARDID",
                "The same as MYID: each member is a shard.",
                "NODES",
                "Show a line for each member; each is a master of the slots it heads.",
                "REPLICAS <node-id>",
                "Show the replicas of a member; there are none.",
                "SHARDS",
                "Show each member with the slots it heads.",
                "SLOTS",
                "Show runs of slots with the member that heads each."));
  }

  private static Handler unsupported(String name) {
    Reply error =
        Reply.err(
            "CLUSTER "
                + name.toUpperCase(Locale.ROOT)
                + " is not supported: every node is a peer and serves every key, see RING NODES");
    return local(call -> error);
  }

  private static Reply myId(Call call) {
    var ring = call.services().ring();
    return Reply.bulk(ClusterMap.idOf(ring.clusterName(), ring.self()));
  }

  private static Plan countKeysInSlot(Call call) throws ReplyException {
    long slot = Arguments.integer(call.arg(2));
    if (slot < 0 || slot >= Position.SLOTS) {
      throw new ReplyException(Reply.err("Invalid slot"));
    }
    return new Plan.Task(done -> {
      AtomicLong count = new AtomicLong();
      KeyspaceScan.walk(
          call::scan,
          part(call, slot).firstPage(),
          (page, proceed) -> {
            count.addAndGet(page.keys().size());
            proceed.run();
          },
          failure ->
              done.accept(failure == null ? Reply.integer(count.get()) : Failures.reply(failure)));
    });
  }

  private static Plan getKeysInSlot(Call call) throws ReplyException {
    long slot = Arguments.integer(call.arg(2));
    long atMost = Arguments.integer(call.arg(3));
    if (slot < 0 || slot >= Position.SLOTS || atMost < 0) {
      throw new ReplyException(Reply.err("Invalid slot or number of keys"));
    }
    return new Plan.Task(done -> {
      KeyCollector keys = new KeyCollector(call::onCollected, name -> true, done);
      KeyspaceScan.walk(
          call::scan,
          part(call, slot).firstPage(),
          (page, proceed) -> {
            long missing = atMost - keys.size();
            if (page.keys().size() < missing) {
              keys.add(page.keys(), proceed);
            } else {
              keys.add(page.keys().subList(0, (int) missing), () -> done.accept(keys.reply()));
            }
          },
          failure -> done.accept(failure == null ? keys.reply() : Failures.reply(failure)));
    });
  }

  /** Ends at 0, the end of the ring, for the last slot. */
  private static KeyspaceScan.Part part(Call call, long slot) {
    int first = (int) slot;
    return new KeyspaceScan.Part(
        call.database(),
        Position.firstOf(first, Position.SLOTS),
        Position.firstOf(first + 1, Position.SLOTS),
        PartitionSet.ALL);
  }
}
