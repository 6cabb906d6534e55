package io.cartwheel.cluster.message;

import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.message.StreamMessages.FetchPage;
import io.cartwheel.cluster.message.StreamMessages.FetchedPage;
import io.cartwheel.cluster.message.StreamMessages.Filling;
import io.cartwheel.cluster.message.StreamMessages.TakePartition;
import io.cartwheel.cluster.message.StreamMessages.Taken;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/** The binary forms of the {@link StreamMessages}. */
final class StreamFormats {
  static final List<Format<?>> ALL =
      List.of(
          new Format<>(220, FetchPage.class, StreamFormats::write, in -> readFetch(in, false))
              .since(Feature.PAGE_STREAMS),
          new Format<>(
                  159,
                  FetchPage.class,
                  (out, m) -> {
                    write(out, m);
                    out.writeBoolean(m.keepsPacks());
                  },
                  in -> readFetch(in, true))
              .since(Feature.PACKS_IN_PAGES),
          new Format<>(
                  221,
                  FetchedPage.class,
                  (out, m) -> write(out, m, false),
                  in -> readPage(in, false))
              .since(Feature.PAGE_STREAMS),
          new Format<>(
                  160, FetchedPage.class, (out, m) -> write(out, m, true), in -> readPage(in, true))
              .since(Feature.PACKS_IN_PAGES),
          new Format<>(
                  222,
                  TakePartition.class,
                  (out, m) -> {
                    Fields.request(out, m);
                    out.writeLong(m.move());
                  },
                  in ->
                      new TakePartition(
                          in.readLong(), Fields.partition(in), in.readVarint(), in.readLong()))
              .since(Feature.PAGE_STREAMS),
          new Format<>(
                  223,
                  Taken.class,
                  (out, m) -> out.writeLong(m.id()),
                  in -> new Taken(in.readLong()))
              .since(Feature.PAGE_STREAMS),
          new Format<>(
                  224,
                  Filling.class,
                  (out, m) -> Fields.partitions(out.writeLong(m.id()), m.partitions()),
                  in -> new Filling(in.readLong(), Fields.partitions(in)))
              .since(Feature.PAGE_STREAMS));

  private StreamFormats() {}

  private static void write(ByteWriter out, FetchPage asked) {
    Fields.request(out, asked);
    out.writeBoolean(asked.isMove());
    Fields.place(out, asked.from());
    Fields.place(out, asked.to());
    out.writeVarint(asked.maxBytes());
    Fields.longs(out, asked.held());
    Fields.entries(out, asked.keptForOthers());
  }

  private static FetchPage readFetch(ByteReader in, boolean knowsPacks) {
    return new FetchPage(
        in.readLong(),
        Fields.partition(in),
        in.readVarint(),
        in.readBoolean(),
        Fields.place(in),
        Fields.place(in),
        in.readVarint(Integer.MAX_VALUE),
        Fields.longs(in),
        Fields.entries(in),
        knowsPacks && in.readBoolean());
  }

  /** A source can be asked for packs a moment before it activates their layout; it sends rows. */
  private static void write(ByteWriter out, FetchedPage page, boolean knowsPacks) {
    out.writeLong(page.id()).writeLong(page.readTime());
    Fields.place(out, page.until());
    if (knowsPacks) {
      Fields.rows(out, page.rows());
      out.writeList(
          page.packs(),
          (to, pack) -> Fields.entry(to, pack.key()).writeBytes(pack.record().bytes()));
    } else {
      List<KeyedRow> rows = new ArrayList<>(page.rows());
      page.packs().forEach(pack -> rows.addAll(pack.rows()));
      Fields.rows(out, rows);
    }
    Fields.largeRows(out, page.large());
    out.writeLong(page.coveredBytes()).writeBoolean(page.isFromEmpty());
  }

  private static FetchedPage readPage(ByteReader in, boolean knowsPacks) {
    return new FetchedPage(
        in.readLong(),
        in.readLong(),
        Fields.place(in),
        Fields.rows(in),
        knowsPacks ? in.readList(StreamFormats::readPack) : List.of(),
        Fields.largeRows(in),
        in.readLong(),
        in.readBoolean());
  }

  private static KeyedPack readPack(ByteReader in) {
    return new KeyedPack(Fields.key(in), PackRecord.adopt(in.readBytes()));
  }
}
