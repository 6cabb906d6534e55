package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A write that creates keys without a coordinator, as a restore does. Every replica derives the
 * same rows from the same contents, so each can be sent the contents, any number of times.
 *
 * @param id random, and never used with other contents for a key; the top 16 bits do not count
 * @param millis the cluster time of the write
 */
public record FirstWrite(long id, long millis) {
  /** So many of the actor's lowest bits are zero. */
  private static final int MARK_BITS = 16;

  /** True for the actor of every first write, and for one in 65,536 other actors. */
  public static boolean mayHaveActor(long actor) {
    return Long.numberOfTrailingZeros(actor) >= MARK_BITS;
  }

  /** Whether the elements have well-formed stored names, in order and without duplicates. */
  public static boolean areInStoredOrder(List<Element> elements) {
    byte[] previous = Element.NO_VALUE;
    for (Element element : elements) {
      byte[] name = element.name();
      ElementKind kind = Arrays.compareUnsigned(previous, name) < 0 ? ElementKind.of(name) : null;
      if (kind == null || !kind.isWellFormed(name)) {
        return false;
      }
      previous = name;
    }
    return true;
  }

  public long actor() {
    return id << MARK_BITS;
  }

  /** The hybrid time of the write. */
  public long time() {
    return HybridClock.ofMillis(millis);
  }

  /** Whether a key's own row has this write, or has overwritten it. */
  public boolean isKnownTo(Row head) {
    return head.context().counterOf(actor()) > 0;
  }

  /**
   * All rows of a key, however many. A value without elements has only a head.
   *
   * @param value of a collection, its note
   * @param elements {@linkplain #areInStoredOrder in stored order}
   */
  public Pack rowsOf(byte type, byte[] value, long expiryMillis, List<Element> elements) {
    RequestId request = new RequestId(actor(), 0);
    if (elements.isEmpty()) {
      Dot dot = new Dot(actor(), 1);
      Sibling plain =
          new Sibling(dot, time(), expiryMillis, type, Sibling.Form.VALUE, value, request, false);
      return new Pack(new StoredRow(Row.of(plain), null), List.of());
    }
    Stamp stamp = new Stamp(new StoredRow.Mint(actor(), 1, 0), time(), request);
    byte[] metadata = new CollectionMetadata(millis, value).encode(Row.EMPTY, true);
    Row head =
        Row.of(stamp.head(type, metadata, expiryMillis))
            .knowing(new ElementContext(Frontier.of(actor(), time()), Frontier.EMPTY));
    List<Pack.Entry> entries = new ArrayList<>(elements.size());
    for (Element element : elements) {
      entries.add(
          new Pack.Entry(element.name(), new StoredRow(Row.of(element.toSibling(stamp)), null)));
    }
    return new Pack(new StoredRow(head, null), entries);
  }
}
