package io.cartwheel.cluster.inspect;

import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * About how many commands have named a key.
 *
 * @param position tells keys apart, also those whose names are cut
 * @param name at most {@link #MAX_NAME_BYTES} of it
 * @param length of the whole name
 */
@SuppressWarnings("ArrayRecordComponent")
public record HotKey(
    long position, int database, byte[] name, int length, long reads, long writes) {
  public static final int MAX_NAME_BYTES = 1_024;

  private static final Comparator<HotKey> BUSIEST_FIRST =
      Comparator.comparingLong(HotKey::commands).reversed().thenComparingLong(HotKey::position);

  static HotKey of(Key key, long reads, long writes) {
    byte[] name = key.bytes();
    byte[] kept = name.length > MAX_NAME_BYTES ? Arrays.copyOf(name, MAX_NAME_BYTES) : name;
    return new HotKey(key.position(), key.database(), kept, name.length, reads, writes);
  }

  public boolean isCut() {
    return name.length < length;
  }

  long commands() {
    return reads + writes;
  }

  HotKey plus(long moreReads, long moreWrites) {
    return new HotKey(position, database, name, length, reads + moreReads, writes + moreWrites);
  }

  /** Adds up the counts of each key, and returns the busiest ones in order. */
  static List<HotKey> busiest(Collection<List<HotKey>> lists, int limit) {
    Map<Long, HotKey> sums = new LinkedHashMap<>();
    for (List<HotKey> list : lists) {
      list.forEach(key -> sums.merge(key.position, key, (a, b) -> a.plus(b.reads, b.writes)));
    }
    return sums.values().stream().sorted(BUSIEST_FIRST).limit(limit).toList();
  }

  static void write(ByteWriter out, HotKey key) {
    out.writeLong(key.position).writeVarint(key.database).writeBytes(key.name);
    out.writeVarint(key.length).writeVarint(key.reads).writeVarint(key.writes);
  }

  static HotKey read(ByteReader in) {
    return new HotKey(
        in.readLong(),
        in.readVarint(Database.SYSTEM),
        in.readBytes(),
        in.readVarint(Integer.MAX_VALUE),
        in.readVarint(),
        in.readVarint());
  }
}
