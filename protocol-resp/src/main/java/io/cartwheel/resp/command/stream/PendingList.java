package io.cartwheel.resp.command.stream;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.collection.Together;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The pending entries of one group: by name in order of their IDs, by value in order of consumer
 * and ID. Of concurrent deliveries the latest counts, and any wins over an acknowledgement.
 */
final class PendingList {
  private final Elements elements;
  private final ExecutionContext execution;
  private final byte[] group;

  /** With which all names and values begin. */
  private final byte[] prefix;

  PendingList(Draft draft, byte[] group) {
    this.elements = draft.elements(ElementKind.PENDING);
    this.execution = draft.execution();
    this.group = group;
    this.prefix = new ByteWriter().writeBytes(group).toByteArray();
  }

  Ranks within(Interval ids) {
    return Ranks.of(elements.byName(), prefix, ids);
  }

  Ranks of(byte[] consumer, Interval ids) {
    return Ranks.of(elements.byValue(), owner(group, consumer).writeRaw(prefix).toByteArray(), ids);
  }

  /** The consumers that have any, in order, and how many; O(log n) for each. */
  SortedMap<byte[], Long> counts() {
    SortedMap<byte[], Long> counts = new TreeMap<>(Arrays::compareUnsigned);
    List<Ranks> open = List.of(Ranks.of(elements.byValue(), prefix));
    // Bisects level by level: a walk in order would run the command again for each page on the
    // disk.
    while (!open.isEmpty()) {
      open =
          Together.map(open, range -> countMiddle(range, counts)).stream()
              .flatMap(List::stream)
              .toList();
    }
    return counts;
  }

  /**
   * Counts the entries of the consumer in the middle of a range; returns the ranges on both sides.
   */
  private List<Ranks> countMiddle(Ranks range, SortedMap<byte[], Long> counts) {
    if (range.size() == 0) {
      return List.of();
    }
    Ranking order = range.order();
    byte[] consumer = afterPrefix(order.at(range.from() + range.size() / 2).value()).readBytes();
    Ranks owned = of(consumer, Interval.ALL);
    counts.put(consumer, owned.size());
    return List.of(
        new Ranks(order, range.from(), owned.from()), new Ranks(order, owned.to(), range.to()));
  }

  /** Reads no rows. */
  List<StreamId> ids(Ranks ranks) {
    return ranks.names().stream().map(name -> StreamId.read(afterPrefix(name))).toList();
  }

  /** Those of these IDs that are pending. Reads no rows. */
  List<StreamId> among(List<StreamId> ids) {
    return Together.map(ids, id -> ids(within(new Interval(id, id)))).stream()
        .flatMap(List::stream)
        .toList();
  }

  List<Pending> read(Ranks ranks) {
    List<StreamId> ids = ids(ranks);
    expect(ids);
    return ids.stream().map(id -> Objects.requireNonNull(get(id))).toList();
  }

  /** As {@link Elements#expect}. */
  void expect(List<StreamId> ids) {
    // Each name repeats that of the group.
    if ((long) ids.size() * prefix.length > execution.coordinator().maxBytes()) {
      throw new StepTooLarge();
    }
    elements.expect(ids.stream().map(id -> name(group, id)).toList());
  }

  @Nullable Pending get(StreamId id) {
    Element element = elements.get(name(group, id));
    if (element == null) {
      return null;
    }
    ByteReader in = afterPrefix(element.value());
    byte[] consumer = in.readBytes();
    execution.onShown(consumer.length);
    return new Pending(id, consumer, in.readLong(), in.readLong());
  }

  void put(Pending pending) {
    elements.put(element(group, pending));
  }

  static Element element(byte[] group, Pending pending) {
    return new Element(
        name(group, pending.id()),
        owner(group, pending.consumer())
            .writeLong(pending.deliveredMillis())
            .writeLong(pending.deliveries())
            .toByteArray());
  }

  /** Returns how many were there. */
  long remove(List<StreamId> ids) {
    long before = elements.size();
    expect(ids);
    ids.forEach(id -> elements.remove(name(group, id)));
    return before - elements.size();
  }

  private static byte[] name(byte[] group, StreamId id) {
    return new ByteWriter().writeBytes(group).writeRaw(id.bytes()).toByteArray();
  }

  private static ByteWriter owner(byte[] group, byte[] consumer) {
    return new ByteWriter().writeBytes(group).writeBytes(consumer);
  }

  private ByteReader afterPrefix(byte[] bytes) {
    return new ByteReader(bytes, prefix.length, bytes.length - prefix.length);
  }
}
