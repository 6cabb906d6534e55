package io.cartwheel.resp.command.stream;

import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Listing;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.Arrays;
import java.util.List;

/** XADD, XTRIM, XDEL, XSETID and the ranges. */
final class EntryCommands {
  private EntryCommands() {}

  static Action add(byte[][] argv) throws ReplyException {
    TrimOptions options = new TrimOptions(argv, true);
    NewId wanted = options.end() < argv.length ? NewId.parse(argv[options.end()]) : null;
    options.check(true);
    int words = argv.length - options.end() - 1;
    if (wanted == null || words < 2 || words % 2 != 0) {
      throw new ReplyException(Arguments.wrongArity("xadd"));
    }
    Replies.require(
        !wanted.hasSequence() || wanted.given().isAfter(StreamId.MIN),
        "The ID specified in XADD must be greater than 0-0");
    List<byte[]> fields = Arrays.asList(argv).subList(options.end() + 1, argv.length);
    Action.Removal trimming = step -> add(step, options, wanted, fields);
    return options.trims() ? trimming : step -> add(step, options, wanted, fields);
  }

  private static Reply add(Step step, TrimOptions options, NewId wanted, List<byte[]> fields)
      throws ReplyException {
    StreamKey stream = StreamKey.of(step, 0);
    if (!stream.exists() && !options.makesStream()) {
      return Reply.NULL;
    }
    StreamId id =
        wanted.after(
            stream.lastId(), step.nowMillis(), step.execution().coordinator().globalPlace());
    Trimming before = new Trimming(step, stream, options, Portion.toRemove(step));
    if (!before.isComplete()) {
      // The entry comes in the last step, so that it comes once.
      return step.goOn(Reply.OK, options.after(before.apply(), step.limits()));
    }
    byte[] packed = Entry.pack(fields);
    byte[] name =
        wanted.hasSequence() ? Entry.name(id, packed) : Entry.name(id, step.execution().request());
    stream.append(name, packed, step.limits());
    step.tell(0, KeyEvent.XADD);
    // The new entry adds one to the surplus; with KEEPREF and ~, a node of any size.
    long most =
        options.policy() == ReferencePolicy.KEEPREF
            ? Math.max(before.size() + 1, step.slice())
            : Long.MAX_VALUE;
    new Trimming(step, stream, options, new Portion(most, Long.MAX_VALUE)).apply();
    return id.reply();
  }

  static Action.Removal trim(byte[][] argv) throws ReplyException {
    TrimOptions options = new TrimOptions(argv, false);
    if (options.end() < argv.length) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    options.check(false);
    return step -> {
      if (step.hasLostCollection(ElementKind.ENTRY)) {
        return Reply.ZERO;
      }
      Trimming trimming =
          new Trimming(step, StreamKey.of(step, 0), options, Portion.toRemove(step));
      long removed = trimming.apply();
      return trimming.isComplete()
          ? Reply.integer(removed)
          : step.goOn(Reply.integer(removed), options.after(removed, step.limits()));
    };
  }

  static Action delete(byte[][] argv) {
    return step -> {
      StreamKey stream = StreamKey.of(step, 0);
      int deleted = stream.exists() ? stream.delete(StreamId.parseAll(argv, 2)) : 0;
      if (deleted > 0) {
        step.tell(0, KeyEvent.XDEL);
      }
      return Reply.integer(deleted);
    };
  }

  static Action range(byte[][] argv, boolean isReversed) throws ReplyException {
    Interval ids = isReversed ? Interval.parse(argv[3], argv[2]) : Interval.parse(argv[2], argv[3]);
    long count = countOfRange(argv);
    return step -> {
      StreamKey stream = StreamKey.of(step, 0);
      if (count <= 0) {
        return stream.exists() ? Reply.NULL_ARRAY : Reply.EMPTY_ARRAY;
      }
      Ranks shown =
          stream.withWholeIds(
              isReversed ? stream.within(ids).last(count) : stream.within(ids).first(count));
      return step.list(
          new Listing(
              shown.order(),
              shown.from(),
              shown.to(),
              isReversed,
              Listing.Shape.ARRAY,
              1,
              (entry, items) -> items.add(new Entry(entry).reply())));
    };
  }

  private static long countOfRange(byte[][] argv) throws ReplyException {
    long count = Long.MAX_VALUE;
    for (int i = 4; i < argv.length; i += 2) {
      if (!Args.is(argv[i], "count") || i + 1 == argv.length) {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
      count = Arguments.integer(argv[i + 1]);
    }
    return count;
  }

  static Action setId(byte[][] argv) throws ReplyException {
    StreamId id = StreamId.parse(argv[2]);
    StreamId maxDeletedId = StreamId.MIN;
    long added = Totals.UNKNOWN;
    for (int i = 3; i < argv.length; i += 2) {
      if (i + 1 < argv.length && Args.is(argv[i], "entriesadded")) {
        added = Arguments.integer(argv[i + 1]);
        Replies.require(added >= 0, "entries_added must be positive");
      } else if (i + 1 < argv.length && Args.is(argv[i], "maxdeletedid")) {
        maxDeletedId = StreamId.parse(argv[i + 1]);
        Replies.require(
            !maxDeletedId.isAfter(id),
            "The ID specified in XSETID is smaller than the provided max_deleted_entry_id");
      } else {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
    }
    return setId(id, maxDeletedId, added);
  }

  private static Action setId(StreamId id, StreamId maxDeletedId, long added) {
    return step -> {
      StreamKey stream = StreamKey.of(step, 0);
      if (!stream.exists()) {
        return Replies.NO_SUCH_KEY;
      }
      Replies.require(
          !stream.maxDeletedId().isAfter(id),
          "The ID specified in XSETID is smaller than current max_deleted_entry_id");
      Replies.require(
          !stream.topId().isAfter(id),
          "The ID specified in XSETID is smaller than the target stream top item");
      Replies.require(
          added == Totals.UNKNOWN || added >= stream.length(),
          "The entries_added specified in XSETID is smaller than the target stream length");
      if (stream.lastId().isAfter(id)) {
        onLastIdLowered(stream, id);
      }
      stream.reset(
          id,
          maxDeletedId.equals(StreamId.MIN) ? stream.maxDeletedId() : maxDeletedId,
          added == Totals.UNKNOWN ? stream.added() : added);
      step.tell(0, KeyEvent.XSETID);
      return Reply.OK;
    };
  }

  /** IDs that a group has passed may be used again; such entries have not come late. */
  private static void onLastIdLowered(StreamKey stream, StreamId id) {
    for (Group group : Group.allOf(stream)) {
      GroupProgress progress = group.progress();
      if (progress.lastId().isAfter(id)) {
        group.store(progress.skippingTo(progress.lastId()));
      }
    }
  }
}
