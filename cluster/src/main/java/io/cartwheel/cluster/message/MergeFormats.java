package io.cartwheel.cluster.message;

import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.message.MergeMessages.Merge;
import io.cartwheel.cluster.message.MergeMessages.MergedAll;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import java.util.List;
import java.util.stream.Stream;

/** The binary forms of a turn's writes and of their acknowledgement. */
final class MergeFormats {
  private static final int PASSES_OVER = 1;
  private static final int TO_DISK = 2;

  private static final List<Class<?>> REPLIES =
      List.of(
          MergeMessages.Merged.class,
          Message.StaleEpoch.class,
          Message.NotServing.class,
          Message.Overloaded.class);

  private static final List<Format<?>> REPLY_FORMATS =
      Stream.concat(RowFormats.ALL.stream(), NodeFormats.ALL.stream())
          .filter(format -> REPLIES.contains(format.type()))
          .toList();

  static final List<Format<?>> ALL =
      List.of(
          new Format<>(
                  41,
                  MergeAll.class,
                  (out, m) -> out.writeLong(m.id()).writeList(m.parts(), MergeFormats::writePart),
                  MergeFormats::readMergeAll)
              .since(Feature.MERGE_ALL),
          new Format<>(
                  42,
                  MergedAll.class,
                  (out, m) ->
                      out.writeLong(m.id())
                          .writeLong(m.stored())
                          .writeLong(m.current())
                          .writeList(m.others(), MergeFormats::writeOther),
                  in ->
                      new MergedAll(
                          in.readLong(),
                          in.readLong(),
                          in.readLong(),
                          in.readList(MergeFormats::readOther)))
              .since(Feature.MERGE_ALL));

  private MergeFormats() {}

  private static void writePart(ByteWriter out, Merge part) {
    out.writeVarint((part.passesOver() ? PASSES_OVER : 0) | (part.toDisk() ? TO_DISK : 0));
    out.writeVarint(part.id()).writeVarint(part.partition()).writeVarint(part.epoch());
    Fields.rows(out, part.rows());
    out.writeLong(part.readTime());
    Fields.nullableName(out, part.hintFor());
    out.writeList(part.replies(), RowFormats::forwarded);
  }

  private static MergeAll readMergeAll(ByteReader in) {
    MergeAll read = new MergeAll(in.readLong(), in.readList(MergeFormats::readPart));
    if (read.parts().isEmpty() || read.parts().size() > MergeAll.MAX_PARTS) {
      throw new MalformedException("a merge of " + read.parts().size() + " parts");
    }
    return read;
  }

  private static Merge readPart(ByteReader in) {
    int flags = in.readVarint(PASSES_OVER | TO_DISK);
    return new Merge(
        in.readVarint(MergeAll.MAX_PARTS - 1),
        Fields.partition(in),
        in.readVarint(),
        Fields.rows(in),
        in.readLong(),
        (flags & PASSES_OVER) != 0,
        Fields.nullableName(in),
        (flags & TO_DISK) != 0,
        in.readList(RowFormats::readForwarded));
  }

  private static void writeOther(ByteWriter out, Message.Reply reply) {
    REPLY_FORMATS.stream()
        .filter(format -> format.type().isInstance(reply))
        .findFirst()
        .orElseThrow()
        .write(out, reply);
  }

  private static Message.Reply readOther(ByteReader in) {
    int tag = in.readByte();
    Format<?> format =
        REPLY_FORMATS.stream()
            .filter(each -> each.tag() == tag)
            .findFirst()
            .orElseThrow(() -> new MalformedException("a part's reply of type " + tag));
    Message.Reply reply = (Message.Reply) format.read().apply(in);
    if (reply.id() < 0 || reply.id() >= MergeAll.MAX_PARTS) {
      throw new MalformedException("a reply to part " + reply.id());
    }
    return reply;
  }
}
