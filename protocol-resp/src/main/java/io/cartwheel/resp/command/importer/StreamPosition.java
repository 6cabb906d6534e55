package io.cartwheel.resp.command.importer;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/**
 * How far one stream has been applied.
 *
 * @param version grows with each batch
 * @param mark that its keys get, see {@link Marks}
 * @param offset the importer's own bytes; empty if the stream needs a full resync
 * @param notes of the last batch, for an importer that has missed the reply
 */
record StreamPosition(long version, int mark, byte[] offset, List<Note> notes) {
  static final StreamPosition START =
      new StreamPosition(0, Sibling.NOT_IMPORTED, new byte[0], List.of());

  /** Says that the command at this index of a batch has failed, or has met a client's key. */
  record Note(int command, String text) {}

  /** Of two concurrent positions: neither's version nor its generation may be used again. */
  StreamPosition furthest(StreamPosition other) {
    int later = Marks.areOfOneStream(mark, other.mark) ? Math.max(mark, other.mark) : mark;
    return new StreamPosition(Math.max(version, other.version), later, offset, notes);
  }

  StreamPosition lost() {
    return new StreamPosition(version + 1, mark, START.offset, List.of());
  }

  boolean isLost() {
    return version > 0 && offset.length == 0;
  }

  Reply notesAsReply() {
    return new Reply.Array(
        notes.stream()
            .<Reply>map(note ->
                new Reply.Array(List.of(Reply.integer(note.command), Reply.bulk(note.text))))
            .toList());
  }

  void write(ByteWriter out) {
    out.writeVarint(version).writeInt(mark).writeBytes(offset);
    out.writeList(notes, (to, note) -> to.writeVarint(note.command).writeString(note.text));
  }

  static StreamPosition read(ByteReader in) {
    return new StreamPosition(
        in.readVarint(),
        in.readInt(),
        in.readBytes(),
        in.readList(note -> new Note(note.readVarint(Integer.MAX_VALUE), note.readString())));
  }
}
