package io.cartwheel.resp.command.transaction;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.resp.acl.Account;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.CompoundHandler;
import io.cartwheel.resp.command.KeySpec;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.argument.Tokens;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.session.Client;
import io.cartwheel.resp.command.strings.StringViews;
import io.cartwheel.resp.protocol.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * TXN, the minitransaction of Sinfonia (Aguilera and others, 2007): compares and reads any keys,
 * and writes if all comparisons hold, in one request.
 *
 * @param table has the commands that its writes run
 */
record TxnCommand(CommandTable table) implements CompoundHandler {
  static CommandSpec spec(CommandTable table) {
    TxnCommand handler = new TxnCommand(table);
    return CommandSpec.command("txn", -3)
        .since("1.0.0")
        .group("transactions")
        .acl("transaction")
        .flags("write", "denyoom", "noscript", "no_multi", "movablekeys")
        .movableKeys(handler::keyPositions, new KeySpec.Unknown(Set.of("RW", "access", "update")))
        .complexity("O(N), N the number of items")
        .arguments(
            "[<IF key <TOKEN token | EQ value | NX | XX>> ...] [GET key [GET key ...]]"
                + " [<SET key value | DEL key | CALL count word [word ...]> ...]")
        .build("Compares and reads keys, and writes if all comparisons hold, atomically.", handler);
  }

  private IntStream keyPositions(byte[][] argv) {
    try {
      return TxnItems.parse(argv, table).keyPositions();
    } catch (ReplyException wrong) {
      return IntStream.empty();
    }
  }

  @Override
  public boolean reachesBeyondKeys(byte[][] argv) {
    try {
      return TxnItems.parse(argv, table).writes().stream()
          .anyMatch(write ->
              write.spec().orderOf(write.argv()) != CommandSpec.Order.KEYS
                  || write.spec().acrossDatabases() != null);
    } catch (ReplyException wrong) {
      return false;
    }
  }

  /** Comparisons and reads need the rights of GET, or of EXISTS if they look at no value. */
  @Override
  public List<Inner> innerCommands(byte[][] argv) {
    List<Inner> inner = new ArrayList<>();
    try {
      TxnItems items = TxnItems.parse(argv, table);
      for (TxnItems.If item : items.comparisons()) {
        inner.add(onKey(item.kind().hasOperand() ? "get" : "exists", argv[item.keyAt()]));
      }
      items.reads().forEach(at -> inner.add(onKey("get", argv[at])));
      items.writes().forEach(write -> inner.add(new Inner(write.spec(), write.argv())));
      return inner;
    } catch (ReplyException wrong) {
      return List.of();
    }
  }

  private Inner onKey(String command, byte[] key) {
    return new Inner(
        Objects.requireNonNull(table.find(command)),
        new byte[][] {command.getBytes(StandardCharsets.US_ASCII), key});
  }

  @Override
  public Plan plan(Call call) throws ReplyException {
    TxnItems items = TxnItems.parse(call.argv(), table);
    TransactionBuilder transaction = new TransactionBuilder(call, 0);
    int compared = items.comparisons().size();

    // The reads come first, so that a client whose comparison fails learns what is there.
    List<Supplier<Reply>> reads = new ArrayList<>();
    for (Key key : call.keys().subList(compared, compared + items.reads().size())) {
      reads.add(transaction.add(new Plan.Read(key, StringViews::tokenAndValues)));
    }
    for (int i = 0; i < compared; i++) {
      Key key = call.keys().get(i);
      transaction.require(key, comparison(call, key, items.comparisons().get(i)));
    }
    List<Plan.Task> writes = new ArrayList<>();
    for (TxnItems.Write write : items.writes()) {
      Call inner = new ItemCall(call, write, write.spec().keysOf(write.argv(), call.database()));
      Plan plan = write.spec().plan(inner);
      // Unlike in MULTI, wrong arguments keep the other writes from taking effect.
      if (plan instanceof Plan.Local local && local.reply() instanceof Reply.Error error) {
        throw new ReplyException(error);
      }
      writes.add(transaction.addCommand(plan, inner.keys()));
    }
    return new Plan.Task(
        done -> transaction.commit(() -> answer(transaction, reads, writes, done), done));
  }

  private static KeyCondition comparison(Call call, Key key, TxnItems.If item)
      throws ReplyException {
    int operandAt = item.keyAt() + 2;
    return new KeyCondition(
        item.kind(),
        item.kind() == KeyCondition.Kind.EQ ? call.arg(operandAt) : new byte[0],
        item.kind() == KeyCondition.Kind.TOKEN
            ? Tokens.read(key, call.arg(operandAt))
            : VersionVector.EMPTY);
  }

  private static void answer(
      TransactionBuilder transaction,
      List<Supplier<Reply>> reads,
      List<Plan.Task> writes,
      Consumer<Reply> done) {
    int failed = transaction.failedCondition();
    Reply read = new Reply.Array(reads.stream().map(Supplier::get).toList());
    ReplyCollector.gather(
        failed == 0 ? writes : List.of(),
        written ->
            done.accept(
                new Reply.Array(List.of(Reply.integer(failed), read, new Reply.Array(written)))));
  }

  /** The command of a write item, as if the TXN's client had sent it. */
  private record ItemCall(Call txn, TxnItems.Write item, List<Key> keys) implements Call {
    @Override
    public String name() {
      return item.spec().name();
    }

    @Override
    public byte[][] argv() {
      return item.argv();
    }

    @Override
    public int database() {
      return txn.database();
    }

    @Override
    public Account account() {
      return txn.account();
    }

    @Override
    public Client client() {
      return txn.client();
    }

    @Override
    public int protocolVersion() {
      return txn.protocolVersion();
    }

    @Override
    public Services services() {
      return txn.services();
    }
  }
}
