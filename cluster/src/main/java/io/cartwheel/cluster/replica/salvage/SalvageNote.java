package io.cartwheel.cluster.replica.salvage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.storage.Damage;
import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.util.List;

/**
 * What a salvage leaves in {@code meta} for {@link SalvageRecovery}.
 *
 * @param id random, and part of the note's key: the write log may still hold the deletion of an
 *     earlier note, and is replayed after this one has been stored
 * @param keepsOlder whether the operator accepts that deleted values return
 * @param isOnlyMember whether no other node has the system database
 */
public record SalvageNote(long id, Damage damage, boolean keepsOlder, boolean isOnlyMember) {
  static final KeyRange KEYS = new KeyRange("salvage/".getBytes(UTF_8), "salvage0".getBytes(UTF_8));

  private static final int FORMAT = DataFormat.SALVAGE.only();

  /** The write that stores it. */
  public WriteBatch.Operation toWrite() {
    ByteWriter out = new ByteWriter().writeByte(FORMAT).writeLong(id);
    out.writeList(damage.files(), ByteWriter::writeString);
    out.writeList(
        damage.losses(),
        (to, loss) ->
            to.writeString(loss.table().name())
                .writeBytes(loss.range().from())
                .writeBytes(loss.range().to()));
    out.writeBoolean(damage.mayLackMore()).writeBoolean(keepsOlder).writeBoolean(isOnlyMember);
    return new WriteBatch.Operation(NodeStore.META, key(), out.toByteArray());
  }

  byte[] key() {
    return new ByteWriter().writeRaw(KEYS.from()).writeLong(id).toByteArray();
  }

  static SalvageNote decode(byte[] stored) {
    ByteReader in = new ByteReader(stored);
    if (in.readByte() != FORMAT) {
      throw new MalformedException("the note of a salvage by a later release");
    }
    long id = in.readLong();
    List<String> files = in.readList(ByteReader::readString);
    List<Damage.Loss> losses =
        in.readList(from ->
            new Damage.Loss(
                new Table(from.readString()), new KeyRange(from.readBytes(), from.readBytes())));
    Damage damage = new Damage(files, losses, in.readBoolean());
    return new SalvageNote(id, damage, in.readBoolean(), in.readBoolean());
  }
}
