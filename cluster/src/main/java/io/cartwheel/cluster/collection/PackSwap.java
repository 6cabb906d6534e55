package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A write of a pack as a compare-and-swap of its record. A replica whose record has the fingerprint
 * {@link #base} stores the new bytes, and needs nothing else of its old record. Any other replica
 * merges the changed rows. For one thread.
 *
 * <pre>
 * swap = base (8 bytes), length (varint), new pack, length (varint), replaced rows as a pack
 * </pre>
 *
 * The replaced rows are for hash trees, counts and all else that follows a replica's rows.
 */
public final class PackSwap {
  private final long base;
  private final PackRecord next;
  private final List<Draft.Made> changes;

  /** Encoded once for all replicas. */
  private byte @Nullable [] replaced;

  private PackSwap(long base, PackRecord next, List<Draft.Made> changes) {
    this.base = base;
    this.next = next;
    this.changes = changes;
  }

  /** The swap from one record of a key to a pack that writes have made of it. */
  public static PackSwap between(Key key, PackRecord base, PackRecord next) {
    List<Pack.Entry> before = base.pack().entries();
    List<Pack.Entry> after = next.pack().entries();
    List<Draft.Made> changes = new ArrayList<>();
    changes.add(new Draft.Made(key, base.pack().head(), next.pack().head()));
    for (int b = 0, a = 0; b < before.size() || a < after.size(); ) {
      int order = order(before, b, after, a);
      byte[] name = (order < 0 ? before.get(b) : after.get(a)).name();
      StoredRow was = order <= 0 ? before.get(b++).row() : StoredRow.ABSENT;
      StoredRow is = order >= 0 ? after.get(a++).row() : StoredRow.ABSENT;
      if (!Objects.equals(was, is)) {
        changes.add(new Draft.Made(ElementId.of(key, name), was, is));
      }
    }
    return new PackSwap(base.fingerprint(), next, changes);
  }

  /** Compares the names at two indexes; the end of a list comes after every name. */
  private static int order(List<Pack.Entry> before, int b, List<Pack.Entry> after, int a) {
    if (b == before.size()) {
      return 1;
    }
    return a == after.size()
        ? -1
        : Arrays.compareUnsigned(before.get(b).name(), after.get(a).name());
  }

  public Key key() {
    return (Key) changes.get(0).id();
  }

  /** The fingerprint of the record that it replaces. */
  public long base() {
    return base;
  }

  public PackRecord next() {
    return next;
  }

  /** The head, and then the changed elements by name. One that the floor has passed is absent. */
  public List<Draft.Made> changes() {
    return changes;
  }

  /** The ids of the {@link #changes}. */
  public List<EntryId> ids() {
    List<EntryId> ids = new ArrayList<>(changes.size());
    for (int i = 0; i < changes.size(); i++) {
      ids.add(changes.get(i).id());
    }
    return ids;
  }

  /** The same swap for a node that has, and keeps, these local fields. */
  public PackSwap withMint(StoredRow.@Nullable Mint mint) {
    Draft.Made head = changes.get(0);
    if (Objects.equals(mint, head.before().mint()) && Objects.equals(mint, head.after().mint())) {
      return this;
    }
    PackRecord own = next.withMint(mint);
    List<Draft.Made> ownChanges = new ArrayList<>(changes);
    ownChanges.set(
        0, new Draft.Made(head.id(), new StoredRow(head.before().row(), mint), own.pack().head()));
    return new PackSwap(base, own, ownChanges);
  }

  /** About how many bytes it takes in a message. */
  public long sizeBytes() {
    return 2L * Long.BYTES + key().bytes().length + next.bytes().length + replaced().length;
  }

  private byte[] replaced() {
    if (replaced == null) {
      List<Pack.Entry> entries = new ArrayList<>(changes.size() - 1);
      for (int i = 1; i < changes.size(); i++) {
        entries.add(new Pack.Entry(changes.get(i).id().element(), changes.get(i).before()));
      }
      replaced = PackRecord.encode(new Pack(changes.get(0).before(), entries));
    }
    return replaced;
  }

  public void write(ByteWriter out) {
    out.writeLong(base).writeBytes(next.bytes()).writeBytes(replaced());
  }

  /**
   * @throws MalformedException if the bytes are not a swap
   */
  public static PackSwap read(Key key, ByteReader in) {
    long base = in.readLong();
    PackRecord next = PackRecord.received(in.readBytes());
    byte[] replaced = in.readBytes();
    Pack before = PackCodec.decode(replaced, 0, replaced.length);
    List<Draft.Made> changes = new ArrayList<>(1 + before.entries().size());
    changes.add(new Draft.Made(key, before.head(), next.pack().head()));
    for (Pack.Entry entry : before.entries()) {
      changes.add(
          new Draft.Made(
              ElementId.of(key, entry.name()), entry.row(), next.pack().find(entry.name())));
    }
    PackSwap swap = new PackSwap(base, next, changes);
    swap.replaced = replaced;
    return swap;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PackSwap that
        && base == that.base
        && next.fingerprint() == that.next.fingerprint()
        && changes.equals(that.changes);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(base ^ next.fingerprint());
  }

  @Override
  public String toString() {
    return "swap " + Long.toHexString(base) + " for " + Long.toHexString(next.fingerprint());
  }
}
