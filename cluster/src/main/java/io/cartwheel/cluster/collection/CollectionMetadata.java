package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Deadlines;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.KeyType;
import io.cartwheel.cluster.version.MergeRule;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.util.Arrays;

/**
 * The value of a collection's own row, after what {@link Deadlines} keeps there.
 *
 * @param bornMillis when it got its first element
 * @param note a few bytes that are the front end's
 */
public record CollectionMetadata(long bornMillis, byte[] note) {
  /**
   * @param value of a sibling that {@linkplain Sibling#isCollection() is a collection}
   */
  public static CollectionMetadata of(byte[] value) {
    ByteReader in = new ByteReader(value);
    Deadlines.readSettings(in);
    return new CollectionMetadata(in.readLong(), in.readRaw(in.remaining()));
  }

  /**
   * What the next write inherits from concurrent heads, by the type's {@link MergeRule}.
   *
   * @param latest the head in {@code row} that the key shows
   */
  public static CollectionMetadata merged(Sibling latest, Row row, long nowMillis) {
    CollectionMetadata merged = of(latest.value());
    if (row.count() == 1
        || KeyType.mergeRuleOf(latest.type()) != MergeRule.BY_ELEMENT_WITH_GREATEST_NOTE) {
      return merged;
    }
    for (Sibling head : row.siblings()) {
      if (head.type() == latest.type() && head.isLive(nowMillis)) {
        byte[] note = of(head.value()).note;
        if (Arrays.compareUnsigned(note, merged.note) > 0) {
          merged = new CollectionMetadata(merged.bornMillis, note);
        }
      }
    }
    return merged;
  }

  /**
   * Whether a key's row has one live head of the type that its elements have, or neither is there.
   */
  public static boolean agrees(Row row, ElementIndex index, long nowMillis) {
    Row heads = row.without(sibling -> !sibling.isCollection());
    return index.live() == 0
        ? heads.count() == 0
        : heads.count() == 1
            && heads.sibling(0).isLive(nowMillis)
            && heads.sibling(0).type() == index.type()
            && row.elements().covers(index.context());
  }

  /**
   * The value of the head that replaces those of a row.
   *
   * @param setsDeadline whether it chooses its deadline, or only repeats it
   */
  public byte[] encode(Row replaced, boolean setsDeadline) {
    ByteWriter out = new ByteWriter();
    Deadlines.writeSettings(out, replaced, setsDeadline);
    return out.writeLong(bornMillis).writeRaw(note).toByteArray();
  }

  /**
   * What stays of a key's row beside the next head: strings that were written concurrently, since
   * nobody has seen them. And if a collection had expired at one replica before the live one was
   * born at another, its elements go, though they were unknown there. So do those that a write has
   * {@linkplain Deadlines#overlooked overlooked}.
   *
   * @param stored with all live values
   */
  public static Row besideNext(Row stored, long nowMillis) {
    Row row = Deadlines.imposedOn(stored, nowMillis);
    ElementContext elements = row.elements().without(Deadlines.overlooked(stored, nowMillis));
    for (int i = 0; i < row.count(); i++) {
      Sibling old = row.sibling(i);
      if (old.isCollection()
          && !old.isLive(nowMillis)
          && old.expiryMillis() <= firstBornMillis(row, nowMillis)) {
        elements = elements.without(Frontier.of(old.actor(), old.time()));
      }
    }
    return row.without(sibling -> !staysBeside(sibling, row, nowMillis)).knowing(elements);
  }

  /** Where only the newest is shown, a dead string hides an earlier one. */
  private static boolean staysBeside(Sibling string, Row row, long nowMillis) {
    return !string.isCollection()
        && string.type() != Sibling.EMPTIED
        && row.siblings().stream()
            .anyMatch(live ->
                !live.isCollection() && live.isLive(nowMillis) && !live.isLaterThan(string));
  }

  /**
   * The writes that expire with the heads in a row. Later ones are of another collection, whose
   * head has not come, or has gone for want of them.
   */
  static Frontier writtenUnder(Row row) {
    return row.elements()
        .written()
        .upTo(
            row.siblings().stream()
                .filter(Sibling::isCollection)
                .mapToLong(Sibling::time)
                .max()
                .orElse(0));
  }

  private static long firstBornMillis(Row row, long nowMillis) {
    return row.siblings().stream()
        .filter(sibling -> sibling.isCollection() && sibling.isLive(nowMillis))
        .mapToLong(sibling -> of(sibling.value()).bornMillis)
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
