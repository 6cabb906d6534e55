package io.cartwheel.resp.command.list;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.collection.Bookmark;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * One part of an LTRIM or LREM that takes several transactions. The first part decides which items
 * the command is about, and the later ones remove only those, whatever others do in between.
 *
 * <p>Indexes shift with each push and pop, so the items are remembered as ranges of their names. A
 * push can get a name within such a range, after pops have made room. So an item also stays if it
 * was written after the first part.
 */
@NullMarked
final class ListSweep {
  private static final Reply.Error REWRITTEN =
      Reply.err("another LTRIM has rewritten the list while this command ran");

  /** The items still to be examined, from one name to another, inclusive; and from which end. */
  private record Stretch(End end, byte[] first, byte[] last) {}

  private final Step step;
  private final Elements items;
  private final Ranking byName;
  private final Deque<Stretch> stretches = new ArrayDeque<>();

  /** The time of the list's latest write before the first part. */
  private long cutoffTime;

  /** How many more items may be removed. */
  private long wanted;

  private ListSweep(Step step, long wanted) throws ReplyException {
    this.step = step;
    this.items = step.elements(0, ElementKind.ITEM);
    this.byName = items.byName();
    this.cutoffTime = step.key(0).latestWriteTime();
    this.wanted = wanted;
  }

  /** Only the first part uses the ranks of the items that are to stay. */
  static Reply trim(Step step, byte[][] argv, long keptFrom, long keptTo) throws ReplyException {
    ListSweep sweep = new ListSweep(step, Long.MAX_VALUE);
    if (!sweep.resume(argv)) {
      sweep.add(End.LEFT, 0, keptFrom);
      sweep.add(End.RIGHT, keptTo, sweep.items.size());
    }
    sweep.removeSome(item -> true, KeyEvent.LTRIM);
    return sweep.finish(Reply.OK, argv);
  }

  /**
   * @param wanted {@link Long#MAX_VALUE} for all items of the value
   */
  static Reply remove(Step step, byte[][] argv, End end, long wanted) throws ReplyException {
    ListSweep sweep = new ListSweep(step, wanted);
    if (!sweep.resume(argv)) {
      sweep.add(end, 0, sweep.items.size());
    }
    int removed = sweep.removeSome(item -> Arrays.equals(item.value(), argv[3]), KeyEvent.LREM);
    return sweep.finish(Reply.integer(removed), argv);
  }

  private void add(End end, long from, long to) {
    if (from < to) {
      stretches.add(new Stretch(end, nameAt(from), nameAt(to - 1)));
    }
  }

  private byte[] nameAt(long rank) {
    return byName.names(rank, rank + 1).get(0);
  }

  /** Examines a portion of the first stretch; returns how many items it has removed. */
  private int removeSome(Predicate<Element> matches, KeyEvent event) throws ReplyException {
    Stretch stretch = stretches.poll();
    if (stretch == null) {
      return 0;
    }
    long from = byName.rank(stretch.first);
    // With a zero added, a name is the least bound after itself.
    long to = byName.rank(Arrays.copyOf(stretch.last, stretch.last.length + 1));
    boolean isFromLeft = stretch.end == End.LEFT;
    ListPortion portion = ListPortion.of(step, 0);
    List<Element> seen =
        stretch.end.read(
            items,
            isFromLeft ? from : items.size() - to,
            Math.min(to - from, portion.items()),
            portion.bytes());
    if (seen.size() < to - from) {
      stretches.addFirst(
          isFromLeft
              ? new Stretch(End.LEFT, nameAt(from + seen.size()), stretch.last)
              : new Stretch(End.RIGHT, stretch.first, nameAt(to - seen.size() - 1)));
    }
    List<byte[]> names = new ArrayList<>();
    for (Element item : seen) {
      if (names.size() < wanted && matches.test(item) && isOld(item)) {
        names.add(item.name());
      }
    }
    if (!names.isEmpty()) {
      names.forEach(items::remove);
      step.tell(0, event);
    }
    wanted -= names.size();
    return names.size();
  }

  /**
   * @throws ReplyException if nobody can tell any more
   */
  private boolean isOld(Element item) throws ReplyException {
    long writtenTime = items.versions(item.name()).latestTime();
    RewriteNote rewrite = RewriteNote.of(step.key(0));
    if (writtenTime > cutoffTime && rewrite != null && rewrite.time() == writtenTime) {
      if (rewrite.latestItemTime() > cutoffTime) {
        throw new ReplyException(REWRITTEN);
      }
      return true;
    }
    return writtenTime <= cutoffTime;
  }

  /** Takes over from the previous part; false if there was none. */
  private boolean resume(byte[][] argv) {
    ByteReader in = Bookmark.in(argv);
    if (in == null) {
      return false;
    }
    cutoffTime = in.readLong();
    wanted = in.readLong();
    while (in.remaining() > 0) {
      End end = in.readBoolean() ? End.LEFT : End.RIGHT;
      stretches.add(new Stretch(end, in.readBytes(), in.readBytes()));
    }
    return true;
  }

  private Reply finish(Reply reply, byte[][] argv) {
    if (wanted == 0 || stretches.isEmpty()) {
      return reply;
    }
    ByteWriter out = Bookmark.begin().writeLong(cutoffTime).writeLong(wanted);
    for (Stretch stretch : stretches) {
      out.writeBoolean(stretch.end == End.LEFT).writeBytes(stretch.first).writeBytes(stretch.last);
    }
    return step.goOn(reply, Bookmark.put(out, argv));
  }
}
