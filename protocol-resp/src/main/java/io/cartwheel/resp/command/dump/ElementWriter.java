package io.cartwheel.resp.command.dump;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.version.HeldExpiry;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.hash.Hashes;
import io.cartwheel.resp.command.sortedset.SortedSets;
import io.cartwheel.resp.command.stream.StreamWriter;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.RdbOutput;
import io.cartwheel.resp.rdb.RdbVersion;
import io.cartwheel.resp.rdb.ValueKind;
import java.util.List;
import java.util.function.Function;

/** Writes a collection, or a slice of one, as a payload that {@link ElementReader} reads. */
final class ElementWriter {
  /**
   * Our own type, for slices of a stream between nodes: names and values in turn. They are stored
   * unchecked, so no client may send it.
   */
  static final int STREAM_PIECES = 255;

  private ElementWriter() {}

  /** That of a collection. */
  static byte[] payload(Draft key) {
    if (key.type() == Sibling.STREAM) {
      return DumpPayload.encode(ValueKind.STREAM, StreamWriter.parts(key));
    }
    ElementKind kind = ElementKind.ofType(key.type()).get(0);
    List<Element> all = kind == ElementKind.FIELD ? Hashes.compact(key) : null;
    if (all == null) {
      Elements elements = key.elements(kind);
      all =
          (kind == ElementKind.SCORE ? elements.byValue() : elements.byName())
              .range(0, elements.size());
    }
    return payload(kind, all);
  }

  static byte[] payload(ElementKind kind, List<Element> elements) {
    return switch (kind) {
      case ITEM -> encode(ValueKind.LIST, elements, one -> new Part.Text(one.value()));
      case MEMBER -> encode(ValueKind.SET, elements, one -> new Part.Text(one.name()));
      case SCORE ->
          encode(
              ValueKind.ZSET, elements, one -> new Part.Scored(one.name(), SortedSets.score(one)));
      case ENTRY -> {
        RdbOutput out = new RdbOutput().u8(STREAM_PIECES);
        elements.forEach(piece -> out.string(piece.name()).string(piece.value()));
        yield DumpPayload.seal(out.toBytes(), RdbVersion.REDIS_5);
      }
      default -> encode(ValueKind.HASH, elements, ElementWriter::fieldOf);
    };
  }

  private static byte[] encode(
      ValueKind kind, List<Element> elements, Function<Element, Part> toPart) {
    return DumpPayload.encode(kind, elements.stream().map(toPart).toList());
  }

  private static Part fieldOf(Element field) {
    long millis = HeldExpiry.real(field.expiryMillis());
    return new Part.Field(
        field.name(), field.value(), millis == Sibling.NO_EXPIRY ? Part.NO_EXPIRY : millis);
  }
}
