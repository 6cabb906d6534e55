package io.cartwheel.cluster.message;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.Key;
import java.util.ArrayList;
import java.util.List;

/** All rows of a small collection, as the record in which a replica stores them. */
public record KeyedPack(Key key, PackRecord record) {
  /** The head, and then the elements. */
  public List<KeyedRow> rows() {
    List<KeyedRow> rows = new ArrayList<>(rowCount());
    rows.add(new KeyedRow(key, record.head().row()));
    for (Pack.Entry entry : record.pack().entries()) {
      rows.add(new KeyedRow(ElementId.of(key, entry.name()), entry.row().row()));
    }
    return rows;
  }

  public int rowCount() {
    return 1 + record.pack().entries().size();
  }

  /** About how many bytes it takes in a message. */
  public long sizeBytes() {
    return (long) key.key().length + record.bytes().length;
  }
}
