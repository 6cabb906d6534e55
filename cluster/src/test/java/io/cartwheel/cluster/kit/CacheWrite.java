package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.VersionVector;
import java.util.List;
import java.util.Map;

/**
 * Fills a cache in tests.
 *
 * @param fields how many fields of a hash it sets; 0 to set a string
 * @param bytes of each value
 */
public record CacheWrite(int fields, int bytes) implements TestUpdate {
  private static final String WORD = "CACHE ";

  /** Decodes these updates, and leaves all others to {@code others}. */
  public static Update.Decoder besides(Update.Decoder others) {
    return update -> {
      String text = TestUpdates.text(update);
      if (!text.startsWith(WORD)) {
        return others.decode(update);
      }
      String[] words = text.split(" ", -1);
      return new CacheWrite(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
    };
  }

  /** What the manual says that the rows of a stored record count toward a limit. */
  public static long countedBytes(byte[] rowKey, byte[] record) {
    long bytes = 0;
    for (Map.Entry<byte[], byte[]> row : RowProbe.unpack(rowKey, record).entrySet()) {
      EntryId id = RecordDecoder.entryAt(row.getKey());
      long values =
          RowProbe.row(row.getValue()).row().siblings().stream()
              .filter(Sibling::hasValue)
              .mapToLong(value -> 64L + value.value().length)
              .sum();
      bytes += values == 0 ? 0 : values + id.key().length + id.element().length;
    }
    return bytes;
  }

  public WriteRequest<byte[]> to(Key key) {
    return new WriteRequest<>(
        List.of(key),
        fields == 0 ? Kind.PLAIN : Kind.ELEMENT_OVERWRITE,
        this,
        VersionVector.EMPTY,
        0);
  }

  @Override
  public Traits traits() {
    return Traits.READ_MODIFY_WRITE.with(Trait.USES_ELEMENTS, fields > 0);
  }

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    return new Decision(
        List.of(new Change.Put(new byte[bytes], Sibling.STRING, Sibling.NO_EXPIRY)), new byte[0]);
  }

  @Override
  public byte[] run(List<Draft> keys, List<Event> events) {
    if (keys.get(0).type() == Sibling.STRING) {
      keys.get(0).delete();
    }
    for (int i = 0; i < fields; i++) {
      keys.get(0)
          .elements(ElementKind.FIELD)
          .put(new Element(TestUpdates.bytes("f" + i), new byte[bytes]));
    }
    return new byte[0];
  }

  @Override
  public byte[] encode() {
    return TestUpdates.bytes(WORD + fields + " " + bytes);
  }
}
