package io.cartwheel.resp.command.ring;

import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.ring.QuorumPolicy;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.migration.ImportCommand;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** RING: what the ring is, who is in it, and how far its copies are. */
public final class RingCommands {
  private RingCommands() {}

  public static List<CommandSpec> specs() {
    return List.of(
        CommandSpec.command("ring", -2)
            .group("ring")
            .arguments(
                "NODES | PARTITIONS | WHERE key | POLICY key | JOIN node | LEAVE node | REMOVE node"
                    + " | REPLACE node node | WEIGHT node weight | PLAN | COMMIT | CLEAR | RETIRE"
                    + " | TRANSFERS | HINTS [PAUSE | RESUME | DROP node [CONFIRM]]"
                    + " | EXPLAIN key [field] | CONFLICTS [cursor [COUNT count]]"
                    + " | HOTKEYS [COUNT count] | SLOWLOG [COUNT count] | COMMANDSTATS"
                    + " | GATEWAYS | DISMISS gateway"
                    + " | SYNC | REPAIR [node] | COMPACT | SCRUB | IMPORT action | KEYSPACE action"
                    + " | DRAIN | UNDRAIN | OKTOSTOP [node] | UPGRADE action | SITE action"
                    + " | FLUSH action | READONLY | HELP")
            .subcommands(
                List.of(
                    ring("nodes", 2)
                        .complexity("O(N), N the number of partitions")
                        .build("Shows a line for each member.", local(RingCommands::nodes)),
                    ring("partitions", 2)
                        .complexity("O(N), N the number of partitions")
                        .build(
                            "Shows a line for each partition with its owners.",
                            local(RingCommands::partitions)),
                    ring("where", 3)
                        .arguments("key")
                        .build(
                            "Shows where a key lives and how it is kept.",
                            local(RingCommands::where)),
                    ring("policy", 3)
                        .acl("keyspace")
                        .arguments("key")
                        .build(
                            "Shows a key's effective settings, its keyspace and its home.",
                            local(KeyspaceCommand::policy)),
                    ExplainCommand.spec(),
                    ConflictsCommand.spec(),
                    HotKeysCommand.spec(),
                    ProfileCommands.slowLogSpec(),
                    ProfileCommands.commandStatsSpec(),
                    GatewaysCommand.spec(),
                    DismissCommand.spec(),
                    change("join", 3)
                        .arguments("node")
                        .build(
                            "Plans to make a waiting node a member; by its name or an address.",
                            PlanCommands::join),
                    change("leave", 3)
                        .arguments("node")
                        .build(
                            "Plans to let a member go, once it has handed over all it has.",
                            PlanCommands::leave),
                    change("remove", 3)
                        .arguments("node")
                        .build(
                            "Plans to do without a node that will not come back.",
                            PlanCommands::remove),
                    change("replace", 4)
                        .arguments("node node")
                        .build(
                            "Plans to put a waiting node in the place of a member.",
                            PlanCommands::replace),
                    change("weight", 4)
                        .arguments("node weight")
                        .build(
                            "Plans to give a member a larger or smaller share.",
                            PlanCommands::weight),
                    ring("plan", 2)
                        .complexity("O(N), N the number of partitions")
                        .build("Shows what a commit would change.", PlanPreview::plan),
                    change("commit", -2)
                        .complexity("O(N), N the number of partitions; the moves go on after")
                        .build("Carries out the planned changes of members.", PlanCommands::commit),
                    change("clear", 2).build("Cancels the planned changes.", PlanCommands::clear),
                    change("retire", 2)
                        .complexity("O(N), N the number of partitions; the moves go on after")
                        .build(
                            "Lets this member leave without a plan or commit.",
                            PlanCommands::retire),
                    ring("transfers", 2)
                        .complexity("O(N), N the number of partitions")
                        .build(
                            "Shows a line for each partition that is to get other owners.",
                            local(PlanCommands::transfers)),
                    ring("hints", -2)
                        .acl("admin", "dangerous")
                        .arguments("[PAUSE | RESUME | DROP node CONFIRM]")
                        .complexity("O(N), N the number of hints")
                        .build(
                            "Shows what this node keeps for others, or controls its delivery.",
                            HintsCommand::hints),
                    ring("sync", 2)
                        .complexity("O(N), N the number of members")
                        .build(
                            "Shows when this node was last compared with each of the others, and"
                                + " what that repaired.",
                            local(SyncCommands::sync)),
                    ring("repair", -2)
                        .acl("admin", "dangerous")
                        .arguments("[node]")
                        .complexity("O(N), N the number of members; the comparison goes on after")
                        .build(
                            "Starts comparing this node's rows with another node's, or with all.",
                            SyncCommands::repair),
                    change("compact", 2)
                        .complexity("O(1); the compaction goes on after")
                        .build(
                            "Starts giving this node's unused disk space back.",
                            local(RingCommands::compact)),
                    change("scrub", 2)
                        .complexity("O(1); the scrub goes on after")
                        .build(
                            "Starts reading and checking all that this node stores.",
                            local(RingCommands::scrub)),
                    change("unblock", 2)
                        .complexity("O(N), N the number of locks")
                        .build(
                            "Frees the keys that wait for lost nodes.",
                            call ->
                                new Plan.Task(done ->
                                    call.services()
                                        .ring()
                                        .admin()
                                        .unblock(keys -> done.accept(new Reply.Int(keys))))),
                    ImportCommand.spec(),
                    KeyspaceCommand.spec(),
                    FlushCommand.spec(),
                    UpgradeCommand.spec(),
                    SiteCommand.spec(),
                    SiteCommand.readOnlySpec(),
                    change("drain", 2)
                        .build(
                            "Has other nodes coordinate all writes, so that this one can stop.",
                            DrainCommands::drain),
                    change("undrain", 2)
                        .build("Lets this node coordinate writes again.", DrainCommands::undrain),
                    change("oktostop", -2)
                        .arguments("[node]")
                        .complexity("O(N), N the number of partitions")
                        .build(
                            "Says whether the cluster can do without a node for a while.",
                            DrainCommands::okToStop),
                    ring("help", 2)
                        .build(
                            "Lists the subcommands.",
                            Help.of(
                                "RING",
                                "NODES",
                                "Show each member: addresses, rack, weight, reachability, whether"
                                    + " its disk is low on space, by how much its clock is ahead.",
                                "PARTITIONS",
                                "Show each partition: slots, epoch, holder, owners.",
                                "WHERE <key>",
                                "Show the place of a key, its owners and fallbacks in order, and"
                                    + " the settings of its keyspace.",
                                "POLICY <key>",
                                "Show the effective settings of a key, its keyspace and its home.",
                                "EXPLAIN <key> [<field>]",
                                "Show the concurrent versions of a key, or of a field or member.",
                                "CONFLICTS [<cursor> [COUNT <count>]]",
                                "Return a cursor and some keys of this database that have siblings, as"
                                    + " SCAN does.",
                                "HOTKEYS [COUNT <count>]",
                                "Return the busiest keys of the last minute in the whole cluster, with"
                                    + " their reads and writes.",
                                "SLOWLOG [COUNT <count>]",
                                "Return the latest slow commands of all members and gateways.",
                                "COMMANDSTATS",
                                "Return the calls and the time of each command, summed over all members and gateways.",
                                "DISMISS <gateway>",
                                "End the warning about a lost gateway; its name, or its address.",
                                "JOIN <node>",
                                "Plan to make a waiting node a member; its name, or an address.",
                                "LEAVE <node>",
                                "Plan to let a member go once it has handed over all it has.",
                                "REMOVE <node>",
                                "Plan to do without a node that will not come back.",
                                "REPLACE <old> <new>",
                                "Plan to put a waiting node in the place of a member.",
                                "WEIGHT <node> <weight>",
                                "Plan to give a member a larger or smaller share.",
                                "PLAN",
                                "Show for each node what it owns and is to own, and how many copies"
                                    + " of partitions that moves.",
                                "COMMIT [FORCE]",
                                "Carry out the planned changes; TRANSFERS shows the progress. FORCE accepts the loss of two owners of transactional keys.",
                                "CLEAR",
                                "Cancel the planned changes.",
                                "RETIRE",
                                "Let this member hand over all it has and go, without a commit; refused while changes are planned.",
                                "TRANSFERS",
                                "Show the partitions that are to get other owners.",
                                "KEYSPACE SET <prefix>|default [DB <index>] [N <n>] [R <r>] [W <w>]"
                                    + " [CONFLICTS siblings|newest] [DEFAULT-TTL <duration>]"
                                    + " [FSYNC always|everysec|no] [DURABLE-REPLICAS all|1]"
                                    + " [MAX-SIZE <size>] [FLUSH delete|keep]"
                                    + " [CONSISTENCY eventual|transactional|linearizable] [FORCE]",
                                "Change or add a keyspace on all nodes, while they serve. FORCE does without a majority.",
                                "KEYSPACE DEL <prefix> [DB <index>] [FORCE]",
                                "Delete a keyspace; its keys stay, and get the settings of the enclosing one.",
                                "KEYSPACE LIST|STATUS|FORCE",
                                "Show the keyspaces; show how far their change is; or let it go on without"
                                    + " members that are down.",
                                "FLUSH STATUS|STOP",
                                "Show or end the running FLUSHDB and FLUSHALL commands of all nodes.",
                                "DRAIN",
                                "Have other nodes coordinate all writes, and report this one as not ready.",
                                "UNDRAIN",
                                "End that; so does a restart.",
                                "OKTOSTOP [<node>]",
                                "Answer OK if it is safe to stop this node, or that one; else say why not.",
                                "SITE STATUS|ADD|JOIN|REMOVE|HOME|WAIT ...",
                                "Link this cluster to others, which all take writes; RING SITE alone lists the arguments.",
                                "READONLY",
                                "Show which keys this site may not write.",
                                "UPGRADE STATUS|FINALIZE",
                                "Show the cluster versions of the members; or activate the newest one,"
                                    + " after which no node can be rolled back.",
                                "HINTS [PAUSE|RESUME|DROP <node> CONFIRM]",
                                "Show for each node what this one keeps for it; deliver nothing,"
                                    + " deliver again, or drop what is kept for a node.",
                                "SYNC",
                                "Show for each other node when this one was last compared with it"
                                    + " and what that repaired, and how many partitions of this"
                                    + " node may have missed a write.",
                                "REPAIR [<node>]",
                                "Compare this node's rows with another's, or all others', now;"
                                    + " SYNC shows how far it is.",
                                "IMPORT START <url> [MODE PSYNC|SCAN] [AUTH <password>] [CACERT <pem>] [MATCH <pattern>] [DB <index>]"
                                    + " [REPLACE] [DELETEEXTRA] [ONCE] [DRYRUN] [RATE <keys>] [SPOOL <megabytes>] [COMMAND <psync-name>]",
                                "Copy the keys of a running Redis, and follow its changes.",
                                "IMPORT STATUS|STOP [DRAIN]|VERIFY",
                                "Show that import; end it, with DRAIN once it has caught up; or compare all keys with its source.",
                                "UNBLOCK",
                                "Free the keys that wait for removed or emptied nodes, whose last transactions may be lost.",
                                "SCRUB",
                                "Read and check all that this node stores, in the background;"
                                    + " scrub_percent in INFO ring shows how far that is.",
                                "COMPACT",
                                "Give the disk space of this node's deleted data back, in the background;"
                                    + " storage_compacting in INFO ring is 1 until that is done."))))
            .build("Shows and changes who is in the ring; controls hints and repair.", null));
  }

  private static CommandSpec.Builder ring(String name, int arity) {
    return CommandSpec.subcommand("ring", name, arity).flags("loading", "stale").group("ring");
  }

  private static CommandSpec.Builder change(String name, int arity) {
    return ring(name, arity).flags("admin", "stale");
  }

  private static Reply compact(Call call) {
    call.services().ring().compact();
    return Reply.OK;
  }

  private static Reply scrub(Call call) throws ReplyException {
    call.services().ownership();
    call.services().ring().scrub();
    return Reply.OK;
  }

  private static Reply nodes(Call call) {
    return new Reply.Verbatim(nodeLines(call.services()));
  }

  /** The reply to RING NODES. */
  public static String nodeLines(Services node) {
    RingView ring = node.ring();
    Ownership ownership = ring.ownership();
    StringBuilder text = new StringBuilder();
    for (RingView.Peer peer : ring.members()) {
      Member member = node.facts().told(peer.member());
      NodeName name = member.name();
      Line line =
          new Line(text)
              .pair("name", name)
              .pair("resp", member.respAddress())
              .pair("cluster", member.clusterAddress())
              .pair("peer", member.peerAddress())
              .pair("rack", member.rack())
              .pair("weight", member.weight())
              .pair("status", PlanCommands.word(statusOf(ring, name)))
              .pair("reachable", yesOrNo(peer.reachable()))
              .pair("self", yesOrNo(name.equals(ring.self())));
      if (ring.admin().drain().isDrained(name)) {
        line.pair("drained", "yes");
      }
      if (ownership != null) {
        line.pair("held", ownership.all().filter(o -> o.holder().equals(name)).count())
            .pair("first", ownership.all().filter(o -> o.first().equals(name)).count())
            .pair("owned", ownership.all().filter(o -> o.include(name)).count());
      }
      Long ahead = peer.clockAheadMillis();
      line.pair("should-own", ownership == null ? "" : shouldOwn(ring, ownership, name))
          .pair("keys", peer.load().keys())
          .pair("bytes", peer.load().bytes())
          .pair("requests-per-second", peer.load().requestsPerSecond())
          .pair("disk", peer.diskLow() ? "low" : "ok")
          .pair("clock-ahead-ms", ahead == null ? "" : ahead)
          .end();
    }
    for (MemberState state : ring.admin().waitingSeats()) {
      Member member = node.facts().told(state.member());
      new Line(text)
          .pair("name", state.name())
          .pair("resp", member.respAddress())
          .pair("cluster", member.clusterAddress())
          .pair("peer", state.member().peerAddress())
          .pair("rack", state.member().rack())
          .pair("weight", state.member().weight())
          .pair("status", PlanCommands.word(state.status()))
          .end();
    }
    return text.toString();
  }

  /** How many partitions a node is to own by its weight. */
  private static long shouldOwn(RingView ring, Ownership ownership, NodeName name) {
    long copies = ownership.all().mapToLong(owners -> owners.wanted().size()).sum();
    return Math.round(
        PlanPreview.shares(ring.admin().seats(), copies, ownership.partitions())
            .getOrDefault(name, 0.0));
  }

  private static MemberState.Status statusOf(RingView ring, NodeName name) {
    return ring.admin().seats().stream()
        .filter(state -> state.name().equals(name))
        .map(MemberState::status)
        .findFirst()
        .orElse(MemberState.Status.MEMBER);
  }

  private static Reply partitions(Call call) throws ReplyException {
    RingView ring = call.services().ring();
    Ownership ownership = call.services().ownership();
    Set<NodeName> reachable = reachable(ring);
    int width = Position.SLOTS / ownership.partitions();
    StringBuilder text = new StringBuilder();
    for (int p = 0; p < ownership.partitions(); p++) {
      Owners owners = ownership.of(p);
      Line line =
          new Line(text)
              .pair("partition", p)
              .pair("slots", p * width + "-" + ((p + 1) * width - 1))
              .pair("epoch", owners.epoch())
              .pair("holder", owners.holder())
              .pair("owners", Members.names(owners.committed()))
              .pair(
                  "unreachable",
                  Members.names(
                      owners.committed().stream().filter(n -> !reachable.contains(n)).toList()));
      if (!owners.isSettled()) {
        line.pair("target", Members.names(owners.target()));
      }
      line.end();
    }
    return new Reply.Verbatim(text.toString());
  }

  private static Reply where(Call call) throws ReplyException {
    RingView ring = call.services().ring();
    Ownership ownership = call.services().ownership();
    Key key = call.keyNamed(call.arg(2));
    Keyspace keyspace = call.services().coordinator().keyspaceOf(key);
    Owners owners = ownership.of(ownership.partitionOf(key), keyspace.n());
    QuorumPolicy quorums = keyspace.quorums(owners.copies());
    Set<NodeName> reachable = reachable(ring);
    StringBuilder text = new StringBuilder();
    new Line(text)
        .pair("slot", key.slot())
        .pair("partition", owners.partition())
        .pair("position", String.format("%016x", key.position()))
        .pair("epoch", owners.epoch())
        .pair("owners", withReachability(owners.committed(), reachable))
        .pair("fallbacks", withReachability(owners.fallbacks(), reachable))
        .pair("keyspace", keyspace.name())
        .pair("n", quorums.n())
        .pair("r", quorums.r())
        .pair("w", quorums.w())
        .pair("conflicts", keyspace.conflicts().name().toLowerCase(Locale.ROOT))
        .end();
    return new Reply.Verbatim(text.toString());
  }

  private static Set<NodeName> reachable(RingView ring) {
    Set<NodeName> reachable = new HashSet<>();
    for (RingView.Peer peer : ring.members()) {
      if (peer.reachable()) {
        reachable.add(peer.member().name());
      }
    }
    return reachable;
  }

  /** {@code a(up),b(down)}. */
  private static String withReachability(List<NodeName> names, Set<NodeName> reachable) {
    return names.stream()
        .map(name -> name + (reachable.contains(name) ? "(up)" : "(down)"))
        .collect(Collectors.joining(","));
  }

  private static String yesOrNo(boolean value) {
    return value ? "yes" : "no";
  }
}
