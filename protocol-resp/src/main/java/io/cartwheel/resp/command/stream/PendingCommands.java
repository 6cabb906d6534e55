package io.cartwheel.resp.command.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;

/** XACK and XPENDING. */
final class PendingCommands {
  /** Each chunk that is not in memory runs the command again, so there should be few. */
  private static final int CHUNK_GROWTH = 8;

  private PendingCommands() {}

  static Action acknowledge(byte[][] argv) {
    return step -> {
      Group group = new Group(StreamKey.of(step, 0), argv[2]);
      return Reply.integer(group.exists() ? group.pending().remove(StreamId.parseAll(argv, 3)) : 0);
    };
  }

  static Action show(byte[][] argv) throws ReplyException {
    if (argv.length == 3) {
      return step -> summary(Group.of(step, argv).pending());
    }
    if (argv.length < 6 || argv.length > 9) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    boolean hasIdle = Args.is(argv[3], "idle");
    long minIdleMillis = hasIdle ? Arguments.integer(argv[4]) : 0;
    int at = hasIdle ? 5 : 3;
    if (at + 2 >= argv.length) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    long count = Arguments.integer(argv[at + 2]);
    Interval ids = Interval.parse(argv[at], argv[at + 1]);
    return step -> {
      PendingList pending = Group.of(step, argv).pending();
      Ranks all = at + 3 < argv.length ? pending.of(argv[at + 3], ids) : pending.within(ids);
      Ranks slice = all.first(step.slice());
      List<Reply> found = idleAmong(pending, slice, minIdleMillis, count, step.nowMillis());
      if (found.size() >= count || slice.size() == all.size()) {
        return new Reply.Array(found);
      }
      byte[][] rest = argv.clone();
      rest[at] =
          pending
              .ids(all.withoutFirst(slice.size()).first(1))
              .get(0)
              .toString()
              .getBytes(ISO_8859_1);
      rest[at + 2] = Args.of(count - found.size());
      return step.goOn(new Reply.Array(found), rest);
    };
  }

  /**
   * Reads growing chunks, so that an early match costs little. As in Redis, no index has the idle
   * times.
   */
  private static List<Reply> idleAmong(
      PendingList pending, Ranks examined, long minIdleMillis, long count, long nowMillis) {
    List<Reply> found = new ArrayList<>();
    Ranks rest = examined;
    for (long chunk = count; found.size() < count && rest.size() > 0; chunk *= CHUNK_GROWTH) {
      pending.read(rest.first(chunk)).stream()
          .filter(one -> one.idleMillis(nowMillis) >= minIdleMillis)
          .limit(count - found.size())
          .forEach(one -> found.add(line(one, nowMillis)));
      rest = rest.withoutFirst(chunk);
    }
    return found;
  }

  private static Reply line(Pending one, long nowMillis) {
    return Replies.array(
        one.id().reply(),
        Reply.bulk(one.consumer()),
        Reply.integer(one.idleMillis(nowMillis)),
        Reply.integer(one.deliveries()));
  }

  private static Reply summary(PendingList pending) {
    Ranks all = pending.within(Interval.ALL);
    if (all.size() == 0) {
      return Replies.array(Reply.ZERO, Reply.NULL, Reply.NULL, Reply.NULL_ARRAY);
    }
    return Replies.array(
        Reply.integer(all.size()),
        pending.ids(all.first(1)).get(0).reply(),
        pending.ids(all.last(1)).get(0).reply(),
        Replies.each(
            pending.counts().entrySet(),
            one -> Replies.array(Reply.bulk(one.getKey()), Reply.bulk(one.getValue().toString()))));
  }
}
