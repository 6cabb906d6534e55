package io.cartwheel.cluster.replica.rows.cache;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.VersionVector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * How a row without its values is kept in memory. Most rows hold what one write has left that knew
 * of nothing else: they take half of what {@link RowCodec} would need, because processes, of which
 * there are few, are named by one byte. For one thread.
 *
 * <pre>
 * row      0, block size (varint), count, length of each value (varint),
 *             as {@link RowCodec#writeVersions}
 *          or flags (1 byte), process of the request (1), its sequence (varint),
 *             [MINTED: process (1)], actor (8), counter (varint), time (8), [TYPED: type (1)],
 *             [not DELETED: length of the value (varint)]
 * </pre>
 */
final class VersionFormat {
  private static final int USUAL = 0x01;

  /** This node has minted the row's dot, and no other for the row since. */
  private static final int MINTED = 0x02;

  private static final int READ_MODIFY_WRITE = 0x04;
  private static final int DELETED = 0x08;

  /** It is no string. */
  private static final int TYPED = 0x10;

  /** What one byte can name. */
  private static final int MAX_PROCESSES = 256;

  private long[] processes = new long[4];
  private int count;

  /** Appends a row to what the writer holds; its values are left out. */
  void write(ByteWriter out, StoredRow stored) {
    if (!isUsual(stored)) {
      out.writeByte(0)
          .writeVarint(stored.blockBytes())
          .writeList(stored.row().siblings(), (to, s) -> to.writeVarint(s.storedBytes()));
      RowCodec.writeVersions(out, stored);
      return;
    }
    Sibling only = stored.row().sibling(0);
    RequestId request = only.request();
    StoredRow.Mint mint = stored.mint();
    out.writeByte(
        USUAL
            | (mint != null ? MINTED : 0)
            | (only.readModifyWrite() ? READ_MODIFY_WRITE : 0)
            | (only.type() != Sibling.STRING ? TYPED : 0)
            | (only.form() == Sibling.Form.TOMBSTONE ? DELETED : 0));
    out.writeByte(placeOf(request.process())).writeVarint(request.sequence());
    if (mint != null) {
      out.writeByte(placeOf(mint.process()));
    }
    out.writeLong(only.actor()).writeVarint(only.counter()).writeLong(only.time());
    if (only.type() != Sibling.STRING) {
      out.writeByte(only.type());
    }
    if (only.hasValue()) {
      out.writeVarint(only.storedBytes());
    }
  }

  StoredRow read(byte[] bytes, int from, int length) {
    if (bytes[from] == 0) {
      return readUnusual(new ByteReader(bytes, from + 1, length - 1));
    }
    ByteReader in = new ByteReader(bytes, from, length);
    int flags = in.readByte();
    RequestId request = new RequestId(processes[in.readByte()], in.readVarint());
    boolean isMinted = (flags & MINTED) != 0;
    long minter = isMinted ? processes[in.readByte()] : 0;
    Dot dot = new Dot(in.readLong(), in.readVarint());
    long time = in.readLong();
    Sibling only =
        new Sibling(
            dot,
            time,
            Sibling.NO_EXPIRY,
            (flags & TYPED) != 0 ? (byte) in.readByte() : Sibling.STRING,
            (flags & DELETED) != 0 ? Sibling.Form.TOMBSTONE : Sibling.Form.OMITTED,
            null,
            request,
            (flags & READ_MODIFY_WRITE) != 0);
    VersionVector context = VersionVector.of(dot, time);
    return new StoredRow(
        new Row(context, List.of(only.hasValue() ? only.omitting((int) in.readVarint()) : only)),
        isMinted ? new StoredRow.Mint(dot.actor(), dot.counter(), minter) : null);
  }

  private static StoredRow readUnusual(ByteReader in) {
    int blockBytes = (int) in.readVarint();
    List<Long> lengths = in.readList(ByteReader::readVarint);
    StoredRow stored = RowCodec.decodeVersions(in.array(), in.position(), in.remaining());
    Row row = stored.row();
    if (row.isWhole()) {
      return stored;
    }
    List<Sibling> siblings = new ArrayList<>(row.count());
    for (int i = 0; i < row.count(); i++) {
      Sibling one = row.sibling(i);
      siblings.add(
          one.form() == Sibling.Form.OMITTED ? one.omitting(lengths.get(i).intValue()) : one);
    }
    return new StoredRow(
        new Row(row.context(), siblings).knowing(row.elements()), stored.mint(), blockBytes);
  }

  private boolean isUsual(StoredRow stored) {
    Row row = stored.row();
    if (row.count() != 1 || row.context().size() != 1 || !row.elements().isEmpty()) {
      return false;
    }
    Sibling only = row.sibling(0);
    StoredRow.Mint mint = stored.mint();
    return row.context().counterAt(0) == only.counter()
        && row.context().timeAt(0) == only.time()
        && only.expiryMillis() == Sibling.NO_EXPIRY
        && only.importMark() == Sibling.NOT_IMPORTED
        && only.derivation() == null
        && !only.isCollection()
        && !stored.isSplit()
        && only.form() != Sibling.Form.STRIPPED
        && placeOf(only.request().process()) >= 0
        && (mint == null
            || (mint.actor() == only.actor()
                && mint.counter() == only.counter()
                && placeOf(mint.process()) >= 0));
  }

  /** Which of the processes it is; -1 if there are too many already. */
  private int placeOf(long process) {
    for (int i = 0; i < count; i++) {
      if (processes[i] == process) {
        return i;
      }
    }
    if (count == MAX_PROCESSES) {
      return -1;
    }
    if (count == processes.length) {
      processes = Arrays.copyOf(processes, 2 * count);
    }
    processes[count] = process;
    return count++;
  }
}
