package io.cartwheel.cluster.simulate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.collection.Score;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.List;

/** What one visit has put under one name. Its bytes tell its number. */
final class ElementValue {
  /** A score is a multiple of this, and the number. */
  private static final long SCORE_STEP = 1 << 24;

  /**
   * A visit has seen it and put an end to it.
   *
   * @param successor under the same name; null for a remove
   */
  record End(Visit by, ElementValue successor) {}

  final int number;
  final Visit by;
  final ElementId id;

  /** As it is stored, a character for each byte. */
  final String name;

  /** {@link Long#MAX_VALUE} for never. */
  final long expiryMillis;

  final List<End> ends = new ArrayList<>(1);

  /** Null until a disk has stored it. */
  Sibling stored;

  /** The item of another list that it was before; or null. */
  ElementValue movedFrom;

  /** The last acknowledged visit that has removed or overwritten it; or null. */
  Visit endedBy;

  ElementValue(int number, Visit by, byte[] storedName, long expiryMillis) {
    this.number = number;
    this.by = by;
    this.id = TestUpdates.element(History.bytes(by.key), storedName);
    this.name = nameOf(storedName);
    this.expiryMillis = Visit.deadline(expiryMillis);
  }

  static String nameOf(byte[] stored) {
    return new String(stored, ISO_8859_1);
  }

  /** A score, which serves all kinds; later ones are not always greater. */
  byte[] bytes() {
    return Score.encode((double) ((number * 7L % 11 - 5) * SCORE_STEP + number));
  }

  static int numberIn(byte[] bytes) {
    return (int) Math.floorMod((long) Score.decode(bytes), SCORE_STEP);
  }

  @Override
  public String toString() {
    return "value " + number + (stored == null ? "" : " " + stored.dot()) + " of " + by;
  }
}
