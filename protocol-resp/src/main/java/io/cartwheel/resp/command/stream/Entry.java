package io.cartwheel.resp.command.stream;

import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.resp.protocol.Reply;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * An entry of a stream. Its name is its ID and eight more bytes, so that two entries which were
 * given one ID on two sides of a cut both stay.
 */
record Entry(Element element) {
  private static final int FIELDS_AT = Span.BYTES + StreamId.BYTES;

  /** Fields and values in turn, as they are stored. */
  static byte[] pack(List<byte[]> fields) {
    ByteWriter out = new ByteWriter();
    fields.forEach(out::writeBytes);
    return out.toByteArray();
  }

  /** For an ID that a client has chosen: to send the same entry to both sides makes one. */
  static byte[] name(StreamId id, byte[] packed) {
    return name(id, Hashing.xxh3_64().hashBytesToLong(packed));
  }

  /** For an ID that was made up for a request. */
  static byte[] name(StreamId id, RequestId request) {
    return name(id, request.process() + request.sequence());
  }

  static byte[] name(StreamId id, long distinction) {
    return ByteBuffer.allocate(StreamId.BYTES + Long.BYTES)
        .put(id.bytes())
        .putLong(distinction)
        .array();
  }

  static Entry of(byte[] name, Span span, StreamId node, byte[] packed) {
    ByteBuffer value = ByteBuffer.allocate(FIELDS_AT + packed.length);
    return new Entry(
        new Element(name, value.put(span.bytes()).put(node.bytes()).put(packed).array()));
  }

  StreamId id() {
    return StreamId.of(element.name());
  }

  /** It ends at this entry's position; all else that its writer had put there has been removed. */
  Span span() {
    return Span.of(element.value());
  }

  /** As {@link Tail#node}, when this was added. */
  StreamId node() {
    return StreamId.read(new ByteReader(element.value(), Span.BYTES, StreamId.BYTES));
  }

  /** Fields and values in turn. */
  List<byte[]> fields() {
    ByteReader in = new ByteReader(element.value(), FIELDS_AT, element.value().length - FIELDS_AT);
    List<byte[]> fields = new ArrayList<>();
    while (in.remaining() > 0) {
      fields.add(in.readBytes());
    }
    return fields;
  }

  Reply reply() {
    return Replies.array(id().reply(), Replies.each(fields(), Reply::bulk));
  }

  /** For a command that may name it any number of times: each reply is a copy. */
  Reply shown(ExecutionContext context) {
    context.onShown(element.value().length);
    return reply();
  }

  static List<Entry> in(Ranks byName) {
    return byName.elements().stream().map(Entry::new).toList();
  }
}
