package io.cartwheel.resp.command.backup;

import io.cartwheel.cluster.node.admin.PointAdmin;
import io.cartwheel.cluster.node.admin.RecoveryPoint;
import io.cartwheel.cluster.node.admin.SnapshotAdmin.Callback;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.ring.KeyspaceCommand;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The subcommands of SNAPSHOT for {@link PointAdmin}. */
final class PointCommands {
  private PointCommands() {}

  /** Refuses while the node has no ring. */
  private static PointAdmin admin(Call call) throws ReplyException {
    call.services().ownership();
    return call.services().ring().admin().points();
  }

  static <T> Callback<T> replying(Consumer<Reply> done, Function<T, Reply> reply) {
    return Callback.of(
        value -> done.accept(reply.apply(value)),
        reason -> done.accept(new Reply.Error("TRYAGAIN " + reason.replaceAll("[\r\n]", " "))));
  }

  static Plan take(Call call) throws ReplyException {
    PointAdmin admin = admin(call);
    return new Plan.Task(done -> admin.take(replying(done, point -> describe(List.of(point)))));
  }

  static Plan list(Call call) throws ReplyException {
    PointAdmin admin = admin(call);
    return new Plan.Local(() -> describe(admin.list()));
  }

  /** Replies with the keyspaces of the point's time, which decide what its rows mean. */
  static Plan open(Call call, String backup) throws ReplyException {
    PointAdmin admin = admin(call);
    long id = Arguments.integer(call.arg(3));
    return new Plan.Task(done ->
        admin.open(backup, id, replying(done, point -> KeyspaceCommand.listOf(point.keyspaces()))));
  }

  static Plan drop(Call call) throws ReplyException {
    PointAdmin admin = admin(call);
    return new Plan.Task(done -> admin.dropAll(count -> done.accept(Reply.integer(count))));
  }

  private static Reply describe(List<RecoveryPoint> points) {
    return Reply.bulk(
        points.stream()
            .map(point ->
                "id=%s time-ms=%s pause-ms=%s participants=%s dispensable=%s\n"
                    .formatted(
                        point.id(),
                        point.timeMillis(),
                        point.pauseMillis(),
                        names(point.participants()),
                        names(point.dispensable())))
            .collect(Collectors.joining()));
  }

  private static String names(List<NodeName> nodes) {
    return nodes.stream().map(NodeName::value).collect(Collectors.joining(","));
  }
}
