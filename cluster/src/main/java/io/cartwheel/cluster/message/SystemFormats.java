package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.SystemMessages.SystemPage;
import io.cartwheel.cluster.message.SystemMessages.SystemPull;
import io.cartwheel.cluster.message.SystemMessages.SystemPush;
import io.cartwheel.cluster.message.SystemMessages.SystemStored;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.DotRange;
import io.cartwheel.cluster.version.NamedValue;
import io.cartwheel.cluster.version.RowCodec;
import java.util.List;

/** The binary forms of the messages of the system database. */
final class SystemFormats {
  /** Tags never change; those of removed types are not used again. */
  static final List<Format<?>> ALL =
      List.of(
          new Format<>(
              110,
              SystemPull.class,
              (out, m) ->
                  RowCodec.writeVector(out.writeLong(m.id()).writeBoolean(m.isFirst()), m.known()),
              in -> new SystemPull(in.readLong(), in.readBoolean(), RowCodec.readVector(in))),
          new Format<>(111, SystemPage.class, SystemFormats::writePage, SystemFormats::readPage),
          new Format<>(
              112,
              SystemPush.class,
              (out, m) -> RowCodec.writeVector(out.writeLong(m.id()), m.version()),
              in -> new SystemPush(in.readLong(), RowCodec.readVector(in))),
          new Format<>(
              113,
              SystemStored.class,
              (out, m) -> out.writeLong(m.id()),
              in -> new SystemStored(in.readLong())));

  private SystemFormats() {}

  private static void writePage(ByteWriter out, SystemPage page) {
    RowCodec.writeVector(out.writeLong(page.id()), page.version());
    out.writeList(page.values(), (to, value) -> value.write(to))
        .writeBoolean(page.isLast())
        .writeList(
            page.removed(),
            (to, range) ->
                to.writeLong(range.actor()).writeVarint(range.first()).writeVarint(range.last()));
  }

  private static SystemPage readPage(ByteReader in) {
    return new SystemPage(
        in.readLong(),
        RowCodec.readVector(in),
        in.readList(NamedValue::read),
        in.readBoolean(),
        in.readList(
            range -> new DotRange(range.readLong(), range.readVarint(), range.readVarint())));
  }
}
