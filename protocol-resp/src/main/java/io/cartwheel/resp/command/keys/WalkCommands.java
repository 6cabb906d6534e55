package io.cartwheel.resp.command.keys;

import static io.cartwheel.resp.command.CommandSpec.command;

import io.cartwheel.cluster.request.Coordinator.ScanRequest;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.ElementScan;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.command.walk.KeyCollector;
import io.cartwheel.resp.command.walk.KeyspaceScan;
import io.cartwheel.resp.protocol.GlobPattern;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** KEYS, SCAN, RANDOMKEY. */
final class WalkCommands {
  private static final int DEFAULT_COUNT = 10;

  /** However large a COUNT: a page is held in memory, and fits into one message between nodes. */
  private static final int MAX_COUNT = 10_000;

  private static final IntPredicate ANY_TYPE = type -> true;

  /** A record, so that a script can tell whether two of its scans want the same type. */
  private record TypeNamed(String name) implements IntPredicate {
    @Override
    public boolean test(int type) {
      return name.equalsIgnoreCase(DataTypes.nameOf(type));
    }
  }

  private WalkCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        command("keys", 2, "generic", "1.0.0")
            .flags("readonly")
            .acl("keyspace", "dangerous")
            .order(Order.ALL)
            .tips("request_policy:all_shards", "nondeterministic_output_order")
            .complexity("O(N), N the number of keys in the cluster")
            .arguments("pattern")
            .build("Returns all keys of the database that match a pattern.", WalkCommands::keys),
        command("scan", -2, "generic", "2.8.0")
            .flags("readonly")
            .acl("keyspace")
            .order(Order.ALL)
            .tips("nondeterministic_output", "request_policy:special", "response_policy:special")
            .complexity("O(1) for each call, O(N) for all keys")
            .arguments("cursor [MATCH pattern] [COUNT count] [TYPE type]")
            .build(
                "Returns some keys and a cursor for more, which any node takes.",
                WalkCommands::scan),
        command("randomkey", 1, "generic", "1.0.0")
            .flags("readonly")
            .acl("keyspace")
            .order(Order.ALL)
            .tips("request_policy:all_shards", "response_policy:special", "nondeterministic_output")
            .build("Returns some key.", WalkCommands::randomKey));
  }

  private static Plan keys(Call call) {
    GlobPattern pattern = new GlobPattern(call.arg(1));
    ScanRequest first =
        new KeyspaceScan.Part(call.database(), 0, 0, call.services().scope())
            .firstPage()
            .accepting(ANY_TYPE, key -> true)
            .withPrefix(pattern.literalPrefix())
            // So the keys without the prefix do not fill the pages.
            .matching(_ -> true);
    return new Plan.Task(done -> {
      KeyCollector keys = new KeyCollector(call::onCollected, pattern::matches, done);
      KeyspaceScan.walk(
          call::scan,
          first,
          (page, proceed) -> keys.add(page.keys(), proceed),
          failure -> done.accept(failure == null ? keys.reply() : Failures.reply(failure)));
    });
  }

  private static Plan scan(Call call) throws ReplyException {
    long cursor = cursor(call.arg(1));
    GlobPattern pattern = null;
    IntPredicate types = ANY_TYPE;
    long count = DEFAULT_COUNT;
    for (int i = 2; i < call.argc(); i += 2) {
      if (Args.is(call.arg(i), "NOVALUES")) {
        throw new ReplyException(ElementScan.ONLY_IN_HSCAN);
      } else if (i + 1 == call.argc()) {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
      byte[] value = call.arg(i + 1);
      if (Args.is(call.arg(i), "COUNT")) {
        count = Arguments.integer(value);
        if (count < 1) {
          throw new ReplyException(Arguments.SYNTAX_ERROR);
        }
      } else if (Args.is(call.arg(i), "MATCH")) {
        pattern = new GlobPattern(value);
      } else if (Args.is(call.arg(i), "TYPE")) {
        types = new TypeNamed(Args.text(value));
      } else {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
    }
    return page(call, cursor, count, pattern, types);
  }

  private static Plan page(
      Call call, long cursor, long count, @Nullable GlobPattern pattern, IntPredicate types) {
    Predicate<byte[]> wanted = pattern == null ? key -> true : pattern::matches;
    long from = cursor << (64 - KeyspaceScan.CURSOR_BITS);
    ScanRequest request =
        new ScanRequest(
                call.database(),
                from,
                0,
                (int) Math.min(count, MAX_COUNT),
                KeyspaceScan.CURSOR_BITS,
                true,
                call.services().scope())
            .accepting(types, key -> true)
            .withPrefix(pattern == null ? new byte[0] : pattern.literalPrefix())
            // A first call may be only a probe. A client that goes on wants all the matches.
            .matching(pattern == null || cursor == 0 ? null : wanted);
    return new Plan.Task(done -> new ScanCall(call, request, count, wanted, done).start());
  }

  private static long cursor(byte[] word) throws ReplyException {
    long value = ElementScan.cursor(word);
    if (value >>> KeyspaceScan.CURSOR_BITS != 0) {
      throw new ReplyException(ElementScan.INVALID_CURSOR);
    }
    return value;
  }

  private static Plan randomKey(Call call) {
    ScanRequest all =
        new KeyspaceScan.Part(call.database(), 0, 0, call.services().scope()).firstPage();
    return new Plan.Task(
        done -> call.randomKey(all, key -> done.accept(Failures.orReply(key, Reply::bulk))));
  }
}
