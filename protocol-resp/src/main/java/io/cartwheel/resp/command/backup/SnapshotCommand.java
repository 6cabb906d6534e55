package io.cartwheel.resp.command.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.node.admin.SnapshotAdmin;
import io.cartwheel.cluster.node.admin.SnapshotAdmin.Callback;
import io.cartwheel.cluster.node.admin.SnapshotAdmin.Status;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.resp.acl.AccessControl;
import io.cartwheel.resp.acl.Account;
import io.cartwheel.resp.acl.User;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Handler;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.Library;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.ring.KeyspaceCommand;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** SNAPSHOT: the steps of {@link SnapshotAdmin}, at the node that the client speaks to. */
public final class SnapshotCommand {
  private static final int MAX_ID_BYTES = 64;

  @FunctionalInterface
  private interface Step {
    void run(SnapshotAdmin admin, String id, Callback<Status> done);
  }

  private SnapshotCommand() {}

  public static CommandSpec spec() {
    return CommandSpec.command("snapshot", -2)
        .group("ring")
        .arguments(
            "STATUS | UNCOVERED [node [node ...]] | DEFINITIONS | KEYSPACES | HOLD id milliseconds | SETTLE id"
                + " | TAKE id | RELEASE id | READ id | KEEP id | CLOSE id | COMPLETED unix-time-milliseconds"
                + " | SHRUNK unix-time-milliseconds backup | POINT | POINTS | OPEN id point | DROPPOINTS | HELP")
        .subcommands(
            List.of(
                subcommand("status", 2)
                    .build("Shows what a backup must know of this node.", SnapshotCommand::status),
                subcommand("uncovered", -2)
                    .arguments("[node [node ...]]")
                    .complexity("O(N), N the number of partitions")
                    .build(
                        "Lists the partitions that these nodes cannot back up.",
                        SnapshotCommand::uncovered),
                subcommand("definitions", 2)
                    .complexity("O(N), N their size")
                    .build(
                        "Returns the users, libraries and scripts.", SnapshotCommand::definitions),
                subcommand("keyspaces", 2)
                    .complexity("O(N), N the number of keyspaces")
                    .build(
                        "Lists the keyspaces, as RING KEYSPACE LIST does.", KeyspaceCommand::list),
                subcommand("hold", 4)
                    .arguments("id milliseconds")
                    .build("Pauses this node's writes of several rows.", SnapshotCommand::hold),
                step("settle", "Waits for unfinished transactions.", SnapshotAdmin::settle),
                step("take", "Fixes a snapshot of this node's rows.", SnapshotAdmin::take),
                step("release", "Ends the pause.", SnapshotAdmin::release),
                subcommand("read", 3)
                    .arguments("id")
                    .build("Returns the snapshot's next rows.", SnapshotCommand::read),
                step("keep", "Keeps the snapshot for another minute.", SnapshotAdmin::keep),
                step("close", "Ends the pause, and drops the snapshot.", SnapshotAdmin::close),
                subcommand("completed", 3)
                    .arguments("unix-time-milliseconds")
                    .build(
                        "Records the time of a complete backup, for monitoring.",
                        LatestBackup::record),
                subcommand("shrunk", 4)
                    .arguments("unix-time-milliseconds backup")
                    .build(
                        "Records that a backup has under half the keys of the last good one.",
                        LatestBackup::record),
                subcommand("point", 2)
                    .build("Has all members take a recovery point.", PointCommands::take),
                subcommand("points", 2)
                    .build("Lists this member's recovery points.", PointCommands::list),
                subcommand("open", 4)
                    .arguments("id point")
                    .build(
                        "Makes a recovery point the snapshot to read.",
                        call -> PointCommands.open(call, id(call))),
                subcommand("droppoints", 2)
                    .build("Drops this member's recovery points.", PointCommands::drop),
                CommandSpec.subcommand("snapshot", "help", 2)
                    .flags("loading", "stale")
                    .acl("admin", "dangerous")
                    .group("ring")
                    .build("Describes the subcommands.", help())))
        .build("Reads this node's data for cartwheel backup.", null);
  }

  private static CommandSpec.Builder subcommand(String name, int arity) {
    return CommandSpec.subcommand("snapshot", name, arity)
        .flags("admin", "noscript", "no_multi")
        .order(CommandSpec.Order.ALL)
        .group("ring");
  }

  private static CommandSpec step(String name, String summary, Step step) {
    return subcommand(name, 3).arguments("id").build(summary, call -> plan(call, step));
  }

  private static Handler help() {
    return Help.of(
        "SNAPSHOT",
        "STATUS",
        "Describe this node. These subcommands are for cartwheel backup.",
        "UNCOVERED [<node> ...]",
        "List the partitions with writes that may be on none of these nodes.",
        "DEFINITIONS",
        "Return the users, the libraries of functions and the scripts.",
        "KEYSPACES",
        "List the keyspaces.",
        "HOLD <id> <milliseconds>",
        "Pause writes of several rows for at most so long, and wait for those under way.",
        "SETTLE <id>",
        "Wait until this node has no commit record of a transaction.",
        "TAKE <id>",
        "Fix a snapshot of this node's rows.",
        "RELEASE <id>",
        "End the pause.",
        "READ <id>",
        "Return the next page of the snapshot; an empty one after the last.",
        "KEEP <id>",
        "Keep the snapshot for another minute.",
        "CLOSE <id>",
        "End the pause, and drop the snapshot.",
        "COMPLETED <unix-time-milliseconds>",
        "Record the time of a complete backup, for monitoring.",
        "SHRUNK <unix-time-milliseconds> <backup>",
        "The same for a backup that has under half the keys of this last good one.",
        "POINT",
        "Have all members take a recovery point now.",
        "POINTS",
        "List the recovery points of which this member keeps its part.",
        "OPEN <id> <point>",
        "Make a recovery point the snapshot for READ, and list its keyspaces.",
        "DROPPOINTS",
        "Drop this member's recovery points.");
  }

  /** Refuses while the node has no ring. */
  private static SnapshotAdmin admin(Call call) throws ReplyException {
    call.services().ownership();
    return call.services().ring().admin().snapshots();
  }

  private static String id(Call call) {
    return Args.text(call.arg(2), MAX_ID_BYTES);
  }

  private static Plan plan(Call call, Step step) throws ReplyException {
    SnapshotAdmin admin = admin(call);
    Services services = call.services();
    String id = id(call);
    return new Plan.Task(done ->
        step.run(admin, id, PointCommands.replying(done, status -> describe(services, status))));
  }

  private static Plan status(Call call) throws ReplyException {
    SnapshotAdmin admin = admin(call);
    return new Plan.Local(() -> describe(call.services(), admin.status()));
  }

  private static Reply describe(Services services, Status status) {
    List<Integer> salvaged = status.salvaged();
    String suffix =
        salvaged == null
            ? ""
            : salvaged.stream()
                .map(String::valueOf)
                .collect(Collectors.joining(",", " salvaged=", ""));
    return Reply.bulk(
        "name=%s cluster-id=%x filled=%s reachable=%s recovered-records=%s now-ms=%s%s"
            .formatted(
                services.ring().self(),
                services.ring().clusterId(),
                status.isFilled() ? "yes" : "no",
                status.reachable().stream().map(NodeName::value).collect(Collectors.joining(",")),
                status.recoveredRecords(),
                services.coordinator().nowMillis(),
                suffix));
  }

  private static Plan uncovered(Call call) throws ReplyException {
    SnapshotAdmin admin = admin(call);
    List<NodeName> nodes = new ArrayList<>();
    try {
      for (int i = 2; i < call.argc(); i++) {
        nodes.add(new NodeName(Args.text(call.arg(i))));
      }
    } catch (IllegalArgumentException e) {
      throw new ReplyException(Reply.err("an argument is no name of a node"));
    }
    return new Plan.Local(
        () -> new Reply.Array(admin.uncovered(nodes).stream().map(Reply::integer).toList()));
  }

  private static Plan hold(Call call) throws ReplyException {
    long millis = Arguments.integer(call.arg(3));
    if (millis < 1 || millis > SnapshotAdmin.MAX_HOLD_MILLIS) {
      throw new ReplyException(
          Reply.err("a hold lasts from 1 to " + SnapshotAdmin.MAX_HOLD_MILLIS + " milliseconds"));
    }
    // Every node that takes part checks for itself, so backup tools of all releases are refused.
    call.services().requireCompleteData();
    return plan(call, (admin, id, done) -> admin.hold(id, (int) millis, done));
  }

  private static Plan read(Call call) throws ReplyException {
    SnapshotAdmin admin = admin(call);
    String id = id(call);
    return new Plan.Task(done -> admin.read(id, PointCommands.replying(done, Reply.Bulk::new)));
  }

  /**
   * Asks the peers first, because this node may have missed a change. One refresh reads the whole
   * system database, users and scripts included.
   */
  private static Plan definitions(Call call) {
    Services services = call.services();
    return new Plan.Task(done ->
        services.functions().refresh(failure -> done.accept(knownUnless(failure, services))));
  }

  /** Half of the members suffice, because they intersect every write quorum, a majority. */
  private static Reply knownUnless(@Nullable Failure failure, Services services) {
    boolean isCurrent =
        failure == null
            || (failure instanceof Failure.NoQuorum few
                && 2 * few.answered() >= services.ring().members().size());
    return isCurrent
        ? known(services)
        : new Reply.Error("TRYAGAIN too few members confirm the users, libraries and scripts");
  }

  private static Reply known(Services services) {
    return new Reply.Array(
        List.of(
            bulks(users(services.acl())),
            bulks(services.functions().libraries().all().stream().map(Library::code)),
            bulks(services.scripts().sources().stream())));
  }

  /** Without the built-in default user, whose password is a setting of each cluster. */
  private static Stream<byte[]> users(AccessControl acl) {
    return acl.users().all().stream()
        .filter(account -> !isBuiltIn(account))
        .map(one -> one.user().at(acl.settings()).line(one.name()).getBytes(ISO_8859_1));
  }

  private static boolean isBuiltIn(Account account) {
    return account.name().equals(User.DEFAULT_NAME) && account.user().isBuiltIn();
  }

  private static Reply bulks(Stream<byte[]> values) {
    return new Reply.Array(values.<Reply>map(Reply.Bulk::new).toList());
  }
}
