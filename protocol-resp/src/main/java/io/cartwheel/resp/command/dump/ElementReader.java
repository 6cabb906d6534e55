package io.cartwheel.resp.command.dump;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.argument.Name;
import io.cartwheel.resp.command.collection.StepSize;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.sortedset.SortedSets;
import io.cartwheel.resp.command.stream.StreamReader;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.RdbInput;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.resp.rdb.ValueReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the collection in a payload as elements, a few at a time. The items of a list have no
 * names. Each method throws the client's error if the bytes make no sense.
 */
final class ElementReader {
  /** Yields null at the end. */
  @FunctionalInterface
  private interface Source {
    @Nullable Element next() throws IOException;
  }

  private final RdbInput in;
  private final int maxValueBytes;
  private final ElementKind kind;
  private final Source source;
  private @Nullable Element ahead;
  private long takenBytes;

  /**
   * @param payload sealed, and with at least one element
   * @param clusterVersion whose formats the elements get
   */
  ElementReader(byte[] payload, int maxValueBytes, int clusterVersion) throws ReplyException {
    this.in = Payload.body(payload, maxValueBytes);
    this.maxValueBytes = maxValueBytes;
    try {
      if (payload[0] == (byte) ElementWriter.STREAM_PIECES) {
        in.u8();
        this.kind = ElementKind.ENTRY;
        this.source = this::nextPiece;
      } else {
        ValueReader value = DumpPayload.value(payload, in);
        this.kind = kindOf(value.type().kind());
        this.source =
            kind == ElementKind.ENTRY
                ? new StreamReader(value, clusterVersion)::next
                : () -> elementOf(value.next());
      }
    } catch (IOException e) {
      throw Payload.refusal(e);
    }
    if (!hasMore()) {
      throw Payload.badFormat();
    }
  }

  private static ElementKind kindOf(ValueKind kind) throws ReplyException {
    return switch (kind) {
      case LIST -> ElementKind.ITEM;
      case SET -> ElementKind.MEMBER;
      case ZSET -> ElementKind.SCORE;
      case HASH -> ElementKind.FIELD;
      case STREAM -> ElementKind.ENTRY;
      case STRING, JSON, OTHER -> throw Payload.badFormat();
    };
  }

  ElementKind kind() {
    return kind;
  }

  /** Of the names and values so far. */
  long takenBytes() {
    return takenBytes;
  }

  boolean hasMore() throws ReplyException {
    try {
      ahead = ahead == null ? source.next() : ahead;
    } catch (IOException e) {
      throw Payload.refusal(e);
    }
    if (ahead == null && in.remaining() > 0) {
      throw Payload.badFormat();
    }
    return ahead != null;
  }

  /** The next elements; no name may come twice among these. */
  List<Element> take(StepSize most) throws ReplyException {
    List<Element> taken = new ArrayList<>();
    Set<Name> names = new HashSet<>();
    long before = takenBytes;
    while (taken.size() < most.elements() && takenBytes - before < most.bytes() && hasMore()) {
      Element next = Objects.requireNonNull(ahead);
      ahead = null;
      if (Math.max(next.name().length, next.value().length) > maxValueBytes) {
        throw new ReplyException(Arguments.TOO_LARGE);
      } else if (kind != ElementKind.ITEM && !names.add(new Name(next.name()))) {
        throw Payload.badFormat();
      }
      takenBytes += next.name().length + next.value().length;
      taken.add(next);
    }
    return taken;
  }

  private @Nullable Element nextPiece() throws IOException {
    Element piece = in.remaining() == 0 ? null : new Element(in.string(), in.string());
    in.endValue();
    return piece;
  }

  private @Nullable Element elementOf(@Nullable Part part) {
    if (part instanceof Part.Text text) {
      return kind == ElementKind.ITEM
          ? new Element(Element.NO_VALUE, text.bytes())
          : new Element(text.bytes(), Element.NO_VALUE);
    } else if (part instanceof Part.Scored scored) {
      return SortedSets.member(scored.member(), scored.score());
    } else if (part instanceof Part.Field field) {
      long millis = field.expiryMillis();
      return new Element(
          field.name(), field.value(), millis == Part.NO_EXPIRY ? Sibling.NO_EXPIRY : millis);
    }
    return null;
  }
}
