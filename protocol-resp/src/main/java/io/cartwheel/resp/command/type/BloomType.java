package io.cartwheel.resp.command.type;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.version.KeyType;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.bloom.BloomCommands;
import io.cartwheel.resp.command.bloom.FilterElements;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.resp.rdb.ValueReader;
import java.util.List;

/** Bloom filters. Clients count items, but the elements are layers and blocks of bits. */
final class BloomType extends CollectionType {
  BloomType() {
    super(
        KeyType.BLOOM,
        ValueKind.BLOOM,
        Identity.ID,
        new ClientCommands("BF.CARD", "BF.LOADCHUNK", "BF.INFO"),
        new ConsoleView(Paging.PROPERTIES, "item", "items", List.of("Property", "Value")));
  }

  @Override
  public List<CommandSpec> commands() {
    return BloomCommands.specs();
  }

  @Override
  public RedisModule module() {
    return new RedisModule("bf", 80_000);
  }

  @Override
  public String encoding(Draft key, EncodingLimits limits) {
    return "raw";
  }

  @Override
  public Reply dump(Draft key) {
    return FilterElements.dump(key);
  }

  @Override
  public ElementSource decoder(ValueReader value, int clusterVersion) {
    return new FilterElements(value)::next;
  }

  @Override
  public byte[] encode(List<Element> elements) {
    return piecesOf(elements);
  }

  @Override
  public void add(Draft key, List<Element> elements, EncodingLimits limits) {
    for (ElementKind kind : ElementKind.ofType(keyType().code())) {
      List<Element> ofKind =
          elements.stream()
              .filter(piece -> ElementKind.of(piece.name()) == kind)
              .map(piece -> new Element(kind.nameIn(piece.name()), piece.value()))
              .toList();
      key.elements(kind).expect(ofKind.stream().map(Element::name).toList());
      ofKind.forEach(key.elements(kind)::put);
    }
  }
}
