package io.cartwheel.resp.command.stream;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.plan.ReplyException;
import java.util.List;

/** What the commands on keys need of streams. */
public final class Streams {
  private Streams() {}

  /** An element whose name tells its kind; the value of an entry is only its fields. */
  static Element piece(ElementKind kind, Element element) {
    return new Element(kind.stored(element.name()), element.value());
  }

  /**
   * Adds the next pieces of a {@link StreamReader}; throws what the draft does.
   *
   * @throws ReplyException if somebody has added a later entry since the previous pieces
   */
  public static void add(Draft key, List<Element> pieces, EncodingLimits limits)
      throws ReplyException {
    StreamKey stream = new StreamKey(key);
    for (ElementKind kind : ElementKind.ofType(Sibling.STREAM)) {
      List<Element> elements =
          pieces.stream()
              .filter(piece -> ElementKind.of(piece.name()) == kind)
              .map(piece -> new Element(kind.nameIn(piece.name()), piece.value()))
              .toList();
      key.elements(kind).expect(elements.stream().map(Element::name).toList());
      if (kind != ElementKind.ENTRY) {
        elements.forEach(key.elements(kind)::put);
      } else if (!elements.isEmpty()) {
        Replies.require(
            !stream.topId().isAfter(StreamId.of(elements.get(0).name())),
            "the stream got an entry while it was restored");
        elements.forEach(entry -> stream.append(entry.name(), entry.value(), limits));
      }
    }
  }
}
