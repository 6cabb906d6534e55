package io.cartwheel.resp.command.sortedset;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Bookmark;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What is left of a ZREMRANGEBYSCORE that takes several transactions. Each part removes only
 * members whose scores are in the range at that moment. The sweep passes over the set once, so that
 * others cannot keep it going by adding members.
 *
 * <p>Rows are stored in the order of their names' hashes, so each member that is found by its score
 * needs an index page of its own. If a good share of the set goes, it is cheaper to read all of it
 * in the stored order.
 *
 * @param low the lowest score that goes, as it is stored
 * @param high the highest one
 * @param cursor where a scan goes on, as a bound in the order by name
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent")
record ScoreSweep(boolean isScan, byte[] low, byte[] high, byte[] cursor) {
  /** A member with its own index page costs about as much as so many in the stored order. */
  private static final int SCANNED_PER_FOUND = 16;

  /** A member with its own index page takes about so many times the usual memory. */
  private static final int MEMORY_PER_FOUND = 4;

  /** The whole command: a sweep if it runs in parts, and otherwise as the other ranges. */
  static Action.Removal parse(byte[][] argv) throws ReplyException {
    Action usual = Removals.ofRange(Selection.By.SCORE, KeyEvent.ZREMRANGEBYSCORE).parse(argv);
    return step -> step.isPart() ? run(step, argv) : usual.run(step);
  }

  private static Reply run(Step step, byte[][] argv) throws ReplyException {
    if (step.hasLostCollection(ElementKind.SCORE)) {
      return Reply.ZERO;
    }
    Elements members = SortedSets.members(step, 0);
    ByteReader in = Bookmark.in(argv);
    ScoreSweep sweep;
    if (in != null) {
      sweep = new ScoreSweep(in.readBoolean(), in.readBytes(), in.readBytes(), in.readBytes());
    } else {
      RankRange span =
          Selection.parse(Selection.By.SCORE, argv[2], argv[3], false).in(members.byValue());
      if (span.size() == 0) {
        return Reply.ZERO;
      }
      sweep =
          new ScoreSweep(
              span.size() * SCANNED_PER_FOUND > members.size(),
              members.byValue().at(span.from()).value(),
              members.byValue().at(span.to() - 1).value(),
              Element.NO_VALUE);
    }
    return sweep.isScan
        ? sweep.scan(step, argv, members.byName())
        : sweep.search(step, argv, members.byValue());
  }

  private Reply scan(Step step, byte[][] argv, Ranking byName) throws ReplyException {
    long from = byName.rank(cursor);
    long to = from + byName.fitting(from, from + step.slice(), false, step.sliceBytes());
    List<byte[]> names =
        byName.range(from, to).stream().filter(this::isInRange).map(Element::name).toList();
    List<byte[]> next = byName.names(to, to + 1);
    Reply removed = remove(step, names);
    if (next.isEmpty()) {
      return removed;
    }
    byte[] stored = ElementKind.SCORE.stored(next.get(0));
    return new ScoreSweep(true, low, high, Arrays.copyOfRange(stored, 1, stored.length))
        .goOn(step, argv, removed);
  }

  private boolean isInRange(Element member) {
    return Arrays.compareUnsigned(member.value(), low) >= 0
        && Arrays.compareUnsigned(member.value(), high) <= 0;
  }

  private Reply search(Step step, byte[][] argv, Ranking byScore) throws ReplyException {
    byte[] aboveHigh =
        ByteBuffer.allocate(Long.BYTES).putLong(ByteBuffer.wrap(high).getLong() + 1).array();
    RankRange span = new RankRange(byScore.rank(low), byScore.rank(aboveHigh));
    RankRange most = span.limited(0, Math.max(1, step.slice() / MEMORY_PER_FOUND), false);
    RankRange slice = Removals.slice(step, byScore, most, false);
    byte[] nextLow = slice.size() == span.size() ? null : byScore.at(slice.to()).value();
    Reply removed = remove(step, byScore.names(slice.from(), slice.to()));
    return nextLow == null
        ? removed
        : new ScoreSweep(false, nextLow, high, cursor).goOn(step, argv, removed);
  }

  private static Reply remove(Step step, List<byte[]> names) throws ReplyException {
    return Reply.integer(Removals.remove(step, 0, names, KeyEvent.ZREMRANGEBYSCORE));
  }

  private Reply goOn(Step step, byte[][] argv, Reply removed) {
    return step.goOn(
        removed,
        Bookmark.put(
            Bookmark.begin()
                .writeBoolean(isScan)
                .writeBytes(low)
                .writeBytes(high)
                .writeBytes(cursor),
            argv));
  }
}
