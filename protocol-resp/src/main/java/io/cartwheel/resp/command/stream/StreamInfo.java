package io.cartwheel.resp.command.stream;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.collection.Together;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;

/** The subcommands of XINFO. */
final class StreamInfo {
  private static final long DEFAULT_COUNT = 10;

  /** A map in the making. */
  private static final class Facts {
    private final List<Reply> items = new ArrayList<>();

    Facts with(String name, Reply value) {
      items.add(Reply.bulk(name));
      items.add(value);
      return this;
    }

    Facts with(String name, long value) {
      return with(name, Reply.integer(value));
    }

    Reply reply() {
      return new Reply.Map(items);
    }
  }

  private StreamInfo() {}

  private static Facts named(byte[] name) {
    return new Facts().with("name", Reply.bulk(name));
  }

  private static StreamKey existing(Step step) throws ReplyException {
    StreamKey stream = StreamKey.of(step, 0);
    if (!stream.exists()) {
      throw new ReplyException(Replies.NO_SUCH_KEY);
    }
    return stream;
  }

  static Action consumers(byte[][] argv) {
    return step -> {
      Group group = new Group(existing(step), argv[3]);
      if (!group.exists()) {
        return Replies.noGroup(argv[2], argv[3]);
      }
      return Replies.each(
          group.consumers().entrySet(),
          seen ->
              named(seen.getKey())
                  .with("pending", group.pending().of(seen.getKey(), Interval.ALL).size())
                  .with("idle", seen.getValue().idleMillis(step.nowMillis()))
                  .with("inactive", seen.getValue().inactiveMillis(step.nowMillis()))
                  .reply());
    };
  }

  static Reply groups(Step step) throws ReplyException {
    return new Reply.Array(Together.map(Group.allOf(existing(step)), StreamInfo::brief));
  }

  private static Reply brief(Group group) {
    Facts facts =
        named(group.name())
            .with("consumers", group.consumerCount())
            .with("pending", group.pending().within(Interval.ALL).size());
    return withProgress(facts, group).reply();
  }

  private static Facts withProgress(Facts facts, Group group) {
    Backlog backlog = group.backlog();
    Backlog.Position position = backlog.position();
    long read = position.entriesRead();
    return facts
        .with("last-delivered-id", position.lastId().reply())
        .with("entries-read", read == Totals.UNKNOWN ? Reply.NULL : Reply.integer(read))
        .with("lag", lag(group, backlog));
  }

  /** Redis's estimate, unless entries have come late, of which that would know nothing. */
  private static Reply lag(Group group, Backlog backlog) {
    GroupProgress progress = group.progress();
    Totals totals = group.stream().totals();
    if (totals.length() == 0 || !backlog.completeUpTo().equals(progress.lastId())) {
      return Reply.integer(backlog.size());
    }
    if (totals.firstId().isAfter(progress.lastId().max(totals.maxDeletedId()))) {
      return Reply.integer(totals.length());
    }
    boolean isCounted =
        progress.entriesRead() != Totals.UNKNOWN && !totals.hasHolesFrom(progress.lastId());
    long read = isCounted ? progress.entriesRead() : totals.addedUpTo(progress.lastId());
    return read == Totals.UNKNOWN ? Reply.NULL : Reply.integer(totals.added() - read);
  }

  static Action stream(byte[][] argv) {
    return step -> {
      StreamKey stream = existing(step);
      Facts facts = totals(stream.totals(), step.limits());
      if (argv.length == 3) {
        return facts
            .with("groups", Group.countIn(stream))
            .with("first-entry", entry(stream.all().first(1)))
            .with("last-entry", entry(stream.all().last(1)))
            .reply();
      }
      long count = countOfFull(argv);
      return facts
          .with("entries", Replies.each(Entry.in(stream.all().first(count)), Entry::reply))
          .with("groups", Replies.each(Group.allOf(stream), group -> full(group, count)))
          .reply();
    };
  }

  private static long countOfFull(byte[][] argv) throws ReplyException {
    boolean hasCount = argv.length == 6 && Args.is(argv[4], "count");
    if (!Args.is(argv[3], "full") || (argv.length != 4 && !hasCount)) {
      throw new ReplyException(Arguments.wrongSubcommand("XINFO", argv[1]));
    }
    long count = hasCount ? Arguments.integer(argv[5]) : DEFAULT_COUNT;
    return count == 0 ? Long.MAX_VALUE : count < 0 ? DEFAULT_COUNT : count;
  }

  /** There is no radix tree: its figures are those of one with full nodes below a root. */
  private static Facts totals(Totals totals, EncodingLimits limits) {
    long nodeEntries =
        limits.streamNodeEntries() == 0 ? Long.MAX_VALUE : limits.streamNodeEntries();
    long nodes = Math.floorDiv(totals.length() - 1, nodeEntries) + 1;
    return new Facts()
        .with("length", totals.length())
        .with("radix-tree-keys", nodes)
        .with("radix-tree-nodes", nodes + 1)
        .with("last-generated-id", totals.lastId().reply())
        .with("max-deleted-entry-id", totals.maxDeletedId().reply())
        .with("entries-added", totals.added())
        .with("recorded-first-entry-id", totals.firstId().reply());
  }

  private static Reply entry(Ranks one) {
    return one.size() == 0 ? Reply.NULL : Entry.in(one).get(0).reply();
  }

  private static Reply full(Group group, long count) {
    PendingList pending = group.pending();
    Ranks all = pending.within(Interval.ALL);
    return withProgress(named(group.name()), group)
        .with("pel-count", all.size())
        .with("pending", Replies.each(pending.read(all.first(count)), one -> line(one, true)))
        .with(
            "consumers",
            Replies.each(
                group.consumers().entrySet(),
                seen -> full(pending, seen.getKey(), seen.getValue(), count)))
        .reply();
  }

  private static Reply full(PendingList pending, byte[] consumer, ConsumerTimes times, long count) {
    Ranks owned = pending.of(consumer, Interval.ALL);
    return named(consumer)
        .with("seen-time", times.seenMillis())
        .with("active-time", times.activeMillis())
        .with("pel-count", owned.size())
        .with("pending", Replies.each(pending.read(owned.first(count)), one -> line(one, false)))
        .reply();
  }

  private static Reply line(Pending one, boolean showsConsumer) {
    Reply time = Reply.integer(one.deliveredMillis());
    Reply deliveries = Reply.integer(one.deliveries());
    return showsConsumer
        ? Replies.array(one.id().reply(), Reply.bulk(one.consumer()), time, deliveries)
        : Replies.array(one.id().reply(), time, deliveries);
  }
}
