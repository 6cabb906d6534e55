package io.cartwheel.resp.command.stream;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayList;
import java.util.List;

/**
 * How far a group has come. It is owed each entry after {@code startId} that is in no span of
 * {@code delivered}; the last ID and the count are only for show.
 *
 * @param epoch how often XGROUP SETID has made it begin again
 * @param entriesRead or {@link Totals#UNKNOWN}
 * @param delivered a {@link Span#union}; as a rule one span for each writer
 */
record GroupProgress(
    long epoch, StreamId startId, StreamId lastId, long entriesRead, List<Span> delivered) {
  /** What the concurrent values of an existing group's row mean together. */
  static GroupProgress merged(Row row) {
    return Element.valuesOf(row).map(GroupProgress::of).reduce(GroupProgress::merge).orElseThrow();
  }

  static GroupProgress of(byte[] value) {
    ByteReader in = new ByteReader(value);
    List<Span> delivered = new ArrayList<>();
    for (int left = in.readCount(Span.BYTES); left > 0; left--) {
      delivered.add(Span.of(in.readRaw(Span.BYTES)));
    }
    return new GroupProgress(
        in.readVarint(), StreamId.read(in), StreamId.read(in), in.readLong(), delivered);
  }

  byte[] bytes() {
    ByteWriter out = new ByteWriter().writeVarint(delivered.size());
    delivered.forEach(span -> out.writeRaw(span.bytes()));
    return out.writeVarint(epoch)
        .writeRaw(startId.bytes())
        .writeRaw(lastId.bytes())
        .writeLong(entriesRead)
        .toByteArray();
  }

  /** With a concurrent one: what either was to deliver and neither has delivered is owed. */
  GroupProgress merge(GroupProgress other) {
    if (epoch != other.epoch) {
      return epoch > other.epoch ? this : other;
    }
    List<Span> both = new ArrayList<>(delivered);
    both.addAll(other.delivered);
    return new GroupProgress(
        epoch,
        startId.min(other.startId),
        lastId.max(other.lastId),
        Totals.UNKNOWN,
        Span.union(both));
  }

  /** Nothing up to this ID is owed any more. */
  GroupProgress skippingTo(StreamId id) {
    return new GroupProgress(epoch, id, id, entriesRead, delivered);
  }
}
