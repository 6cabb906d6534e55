package io.cartwheel.resp.command.ring;

import io.cartwheel.cluster.inspect.ConflictsView;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.ConflictPage;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.acl.Permissions;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.plan.ReportPlans;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/** RING CONFLICTS: pages through the keys that have siblings, with replies like those of SCAN. */
final class ConflictsCommand {
  private static final int DEFAULT_COUNT = 100;

  private ConflictsCommand() {}

  static CommandSpec spec() {
    return CommandSpec.subcommand("ring", "conflicts", -2)
        .group("ring")
        .flags("readonly")
        .order(CommandSpec.Order.ALL)
        .complexity("O(N) for each call, N the number of partitions and returned keys")
        .arguments("[cursor [COUNT count]]")
        .build(
            "Returns some keys that have siblings and a cursor for more, which any node takes.",
            ConflictsCommand::conflicts);
  }

  private static Plan conflicts(Call call) throws ReplyException {
    long cursor = call.argc() > 2 ? RedisNumbers.parseLong(call.arg(2)).orElse(-1) : 0;
    if (cursor < 0 || cursor >= ConflictPage.END) {
      throw new ReplyException(Reply.err("invalid cursor"));
    }
    int count = call.argc() > 3 ? count(call) : DEFAULT_COUNT;
    call.services().ownership();
    ConflictsView conflicts = call.services().ring().conflicts();
    int database = call.database();
    Permissions permissions = call.account().permissions();
    return ReportPlans.<Result<ConflictPage>>of(
        to -> conflicts.list(database, cursor, count, to),
        page -> Failures.orReply(page, found -> reply(found, permissions)));
  }

  private static int count(Call call) throws ReplyException {
    long count =
        call.argc() == 5 && Args.is(call.arg(3), "COUNT") ? Arguments.integer(call.arg(4)) : 0;
    if (count < 1) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    return (int) Math.min(count, ConflictsView.MAX_LIMIT);
  }

  /** A user sees only the keys to which it has some right. */
  private static Reply reply(ConflictPage page, Permissions permissions) {
    List<Reply> keys =
        page.keys().stream()
            .map(Key::bytes)
            .filter(permissions::coverKey)
            .map(Reply::bulk)
            .toList();
    return new Reply.Array(
        List.of(Reply.bulk(Long.toString(page.clientCursor())), new Reply.Array(keys)));
  }
}
