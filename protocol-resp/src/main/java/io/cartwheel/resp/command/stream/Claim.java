package io.cartwheel.resp.command.stream;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.collection.Together;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** One run of XCLAIM or XAUTOCLAIM: pending entries pass to another consumer. */
final class Claim {
  private static final long DEFAULT_COUNT = 100;
  private static final long MAX_COUNT = Long.MAX_VALUE / StreamId.BYTES;

  /** XAUTOCLAIM looks at so many pending entries for each that it may claim. */
  private static final int ATTEMPTS = 10;

  private final Step step;
  private final Group group;
  private final byte[] consumer;
  private final long minIdleMillis;
  private long deliveredMillis;

  /** Negative if they are counted on. */
  private long deliveries = -1;

  private boolean isForced;
  private boolean showsIdsOnly;
  private StreamId lastId = StreamId.MIN;

  private final List<StreamId> claimed = new ArrayList<>();
  private final List<Ranks> claimedEntries = new ArrayList<>();
  private final List<StreamId> deleted = new ArrayList<>();

  /** What {@link #finish} stores. XCLAIM may name an entry twice. */
  private final Map<StreamId, Pending> changes = new LinkedHashMap<>();

  private Claim(Step step, Group group, byte[] consumer, long minIdleMillis) {
    this.step = step;
    this.group = group;
    this.consumer = consumer;
    this.minIdleMillis = minIdleMillis;
    this.deliveredMillis = step.nowMillis();
  }

  /** XCLAIM, which looks for the group before it reads its other words. */
  static Action named(byte[][] argv) {
    return step -> {
      Group group = Group.of(step, argv);
      Claim claim =
          new Claim(
              step, group, argv[3], integer(argv[4], "Invalid min-idle-time argument for XCLAIM"));
      List<StreamId> ids =
          Arrays.stream(argv)
              .skip(5)
              .map(word -> StreamId.tryParse(word, 0))
              .takeWhile(Objects::nonNull)
              .toList();
      claim.readOptions(argv, 5 + ids.size());
      return claim.takeAll(ids);
    };
  }

  private void readOptions(byte[][] argv, int from) throws ReplyException {
    for (int i = from; i < argv.length; i++) {
      boolean hasMore = i + 1 < argv.length;
      if (Args.is(argv[i], "force")) {
        isForced = true;
      } else if (Args.is(argv[i], "justid")) {
        showsIdsOnly = true;
      } else if (hasMore && Args.is(argv[i], "idle")) {
        deliveredMillis =
            step.nowMillis() - integer(argv[++i], "Invalid IDLE option argument for XCLAIM");
      } else if (hasMore && Args.is(argv[i], "time")) {
        deliveredMillis = integer(argv[++i], "Invalid TIME option argument for XCLAIM");
      } else if (hasMore && Args.is(argv[i], "retrycount")) {
        deliveries = integer(argv[++i], "Invalid RETRYCOUNT option argument for XCLAIM");
      } else if (hasMore && Args.is(argv[i], "lastid")) {
        lastId = StreamId.parse(argv[++i]);
      } else {
        throw new ReplyException(
            Reply.err("Unrecognized XCLAIM option " + Replies.quoted(argv[i])));
      }
    }
    if (deliveredMillis < 0 || deliveredMillis > step.nowMillis()) {
      deliveredMillis = step.nowMillis();
    }
  }

  private Reply takeAll(List<StreamId> ids) {
    List<Ranks> entries = Together.map(ids, group.stream()::withId);
    group.pending().expect(ids);
    if (lastId.isAfter(group.progress().lastId())) {
      group.store(group.progress().skippingTo(lastId));
    }
    for (int i = 0; i < ids.size(); i++) {
      take(ids.get(i), entries.get(i));
    }
    return finish();
  }

  /** XAUTOCLAIM. */
  static Action automatic(byte[][] argv) throws ReplyException {
    long minIdleMillis = integer(argv[4], "Invalid min-idle-time argument for XAUTOCLAIM");
    Interval ids = new Interval(Interval.parseStart(argv[5]), StreamId.MAX);
    long count = countOf(argv);
    return step -> {
      Claim claim = new Claim(step, Group.of(step, argv), argv[3], minIdleMillis);
      claim.showsIdsOnly = Arrays.stream(argv).skip(6).anyMatch(word -> Args.is(word, "justid"));
      return claim.takeFirst(ids, count);
    };
  }

  private static long countOf(byte[][] argv) throws ReplyException {
    long count = DEFAULT_COUNT;
    for (int i = 6; i < argv.length; i++) {
      if (i + 1 < argv.length && Args.is(argv[i], "count")) {
        count = RedisNumbers.parseLong(argv[++i]).orElse(0);
        Replies.require(count > 0 && count <= MAX_COUNT, "COUNT must be > 0");
      } else if (!Args.is(argv[i], "justid")) {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
    }
    return count;
  }

  private Reply takeFirst(Interval within, long count) {
    PendingList pending = group.pending();
    StreamKey stream = group.stream();
    Portion portion = Portion.toRead(step, count * ATTEMPTS, 1);
    List<StreamId> ids = pending.ids(pending.within(within).first(portion.entries() + 1));
    List<StreamId> tried = ids.subList(0, (int) Math.min(ids.size(), portion.entries()));
    List<Ranks> entries = stream.fitting(Together.map(tried, stream::withId), portion.bytes());
    pending.expect(tried);
    int next = 0;
    for (; next < entries.size() && (long) claimed.size() + deleted.size() < count; next++) {
      take(ids.get(next), entries.get(next));
    }
    StreamId cursor = next < ids.size() ? ids.get(next) : StreamId.MIN;
    return Replies.array(cursor.reply(), finish(), Replies.each(deleted, StreamId::reply));
  }

  private void take(StreamId id, Ranks entries) {
    Pending old = changes.containsKey(id) ? changes.get(id) : group.pending().get(id);
    if (entries.size() == 0) {
      deleted.add(id);
    } else if (old == null ? isForced : old.idleMillis(step.nowMillis()) >= minIdleMillis) {
      long counted = (old == null ? 1 : old.deliveries()) + (showsIdsOnly ? 0 : 1);
      changes.put(
          id, new Pending(id, consumer, deliveredMillis, deliveries < 0 ? counted : deliveries));
      claimed.add(id);
      claimedEntries.add(entries);
    }
  }

  /** Returns what has been claimed. */
  private Reply finish() {
    // A read after the writes would need their pages, and each miss would repeat all the writes.
    Reply reply = showClaimed();
    changes.values().forEach(group.pending()::put);
    group.pending().remove(deleted);
    if (claimed.isEmpty()) {
      group.onSeen(consumer, step, 0);
    } else {
      group.onActive(consumer, step, 0);
    }
    return reply;
  }

  private Reply showClaimed() {
    if (showsIdsOnly) {
      return Replies.each(claimed, StreamId::reply);
    }
    return new Reply.Array(
        group.stream().entriesOf(claimedEntries).stream()
            .flatMap(List::stream)
            .map(entry -> entry.shown(step.execution()))
            .toList());
  }

  private static long integer(byte[] word, String error) throws ReplyException {
    return RedisNumbers.parseLong(word).orElseThrow(() -> new ReplyException(Reply.err(error)));
  }
}
