package io.cartwheel.resp.command.transaction;

import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.Handler;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.Plan.Join;
import io.cartwheel.resp.command.session.Transaction;
import io.cartwheel.resp.command.session.WatchedKeys;
import io.cartwheel.resp.command.update.MessageStep;
import io.cartwheel.resp.command.update.SliceQuery;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.VersionedQuery;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.StateBudget;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/**
 * MULTI, EXEC, DISCARD, WATCH, UNWATCH, TXN. What comes after MULTI is queued by the connection.
 */
public final class TransactionCommands {
  private static final Reply ABORTED =
      new Reply.Error("EXECABORT Transaction discarded because of previous errors.");

  private TransactionCommands() {}

  /**
   * @param table has the commands that TXN may call
   * @param aroundExec wraps the handler of EXEC, to take over some transactions
   */
  public static List<CommandSpec> specs(
      CommandTable table,
      UnaryOperator<Handler> aroundExec,
      BiFunction<Call, Transaction.Command, Plan> amongWrites) {
    return List.of(
        transaction("multi", 1, "1.2.0")
            .flags("noscript", "loading", "stale", "fast", "allow_busy")
            .order(Order.READING)
            .build("Begins a transaction.", local(TransactionCommands::multi)),
        transaction("exec", 1, "1.2.0")
            .flags("noscript", "loading", "stale", "skip_slowlog")
            .order(Order.BLOCK)
            .build(
                "Carries out the commands since MULTI atomically.",
                aroundExec.apply(call -> exec(call, amongWrites))),
        transaction("discard", 1, "2.0.0")
            .flags("noscript", "loading", "stale", "fast", "allow_busy")
            .order(Order.READING)
            .build("Forgets the commands since MULTI.", local(TransactionCommands::discard)),
        transaction("watch", -2, "2.2.0")
            .flags("noscript", "loading", "stale", "fast", "allow_busy")
            .keys(1, -1, 1, "RO")
            .order(Order.BLOCK)
            .complexity("O(N), N the number of keys")
            .arguments("key [key ...]")
            .build(
                "Lets the next EXEC do nothing if one of these keys changes before it.",
                TransactionCommands::watch),
        transaction("unwatch", 1, "2.2.0")
            .flags("noscript", "loading", "stale", "fast", "allow_busy")
            .order(Order.READING)
            .build("Watches no key any more.", local(TransactionCommands::unwatch)),
        TxnCommand.spec(table));
  }

  public static List<UpdateCode> opcodes() {
    return List.of(
        TransactionUpdate.OPCODE,
        WatchCondition.OPCODE,
        KeyCondition.OPCODE,
        VersionedQuery.OPCODE,
        SliceQuery.OPCODE,
        InstantQuery.OPCODE,
        MessageStep.OPCODE);
  }

  private static CommandSpec.Builder transaction(String name, int arity, String since) {
    return CommandSpec.command(name, arity, "transactions", since).acl("transaction");
  }

  private static Reply multi(Call call) {
    Transaction transaction = call.client().transaction();
    if (transaction.isOpen()) {
      return Reply.err("MULTI calls can not be nested");
    }
    transaction.begin();
    return Reply.OK;
  }

  private static Reply discard(Call call) {
    Transaction transaction = call.client().transaction();
    if (!transaction.isOpen()) {
      return Reply.err("DISCARD without MULTI");
    }
    transaction.end();
    return Reply.OK;
  }

  private static Reply unwatch(Call call) {
    call.client().transaction().unwatch();
    return Reply.OK;
  }

  private static Plan watch(Call call) {
    Transaction.Block block = call.block();
    if (block.isOpen()) {
      return new Plan.Local(() -> Reply.err("WATCH inside MULTI is not allowed"));
    }
    if (block.isRefused()) {
      return new Plan.Local(() -> StateBudget.refusal("too many keys are watched"));
    }
    WatchedKeys watched = block.watched();
    if (!watched.wantsReservation()) {
      return readVersions(call, watched);
    }
    return new Plan.Deferred(next ->
        watched.reserve(
            call.services().coordinator(),
            call.client().caller(),
            call.keys(),
            () -> call.client().run(() -> next.accept(readVersions(call, watched)))));
  }

  private static Plan readVersions(Call call, WatchedKeys watched) {
    watched.onReading(call.services().clock().monotonicNanos());
    List<Plan.Read> reads =
        call.keys().stream()
            .map(key ->
                new Plan.Read(
                    key,
                    (Plan.MetadataView)
                        (read, reading) -> {
                          watched.onWatched(read, reading);
                          return Reply.OK;
                        }))
            .toList();
    return new Plan.Each(reads, Join.OK, "watched");
  }

  private static Plan exec(Call call, BiFunction<Call, Transaction.Command, Plan> amongWrites) {
    Transaction.Block block = call.block();
    if (!block.isOpen()) {
      return new Plan.Local(() -> Reply.err("EXEC without MULTI"));
    }
    return block.isRefused()
        ? new Plan.Local(() -> ABORTED)
        : Execution.plan(call, block, amongWrites);
  }
}
