package io.cartwheel.cluster.site;

import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceOptions.OnFlush;
import io.cartwheel.cluster.ring.PrefixMap;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.NamedValue;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a site records about itself in the system database. Unlike a report, it outlasts cuts and
 * restarts.
 *
 * @param evictable the keys on whose eviction it has last found all sites to agree
 * @param releasedHomes the times of the first homes that have all its writes
 * @param watermarks of its feeds, by the id of the other site; a few seconds behind
 * @param flushes stored last, and only if some keys are kept
 */
record SiteProfile(
    PrefixMap<Keyspace.Conflicts> conflicts,
    PrefixMap<Consistency> levels,
    PrefixMap<Boolean> evictable,
    List<Long> releasedHomes,
    SortedMap<Long, Long> watermarks,
    PrefixMap<OnFlush> flushes) {
  private static final PrefixMap<OnFlush> NONE_KEPT = PrefixMap.of(OnFlush.DELETE, List.of());
  private static final String PREFIX = "sites/profile/";

  /** Null if the site has recorded none. Of concurrent ones, the latest counts. */
  static @Nullable SiteProfile of(SystemDatabase.Contents contents, long siteId) {
    SystemDatabase.Entry entry = contents.get(PREFIX + ClusterIdentity.text(siteId));
    byte[] value =
        entry == null
            ? null
            : Collections.max(entry.siblings(), Comparator.comparingLong(NamedValue::time)).value();
    return value == null ? null : read(new ByteReader(value));
  }

  SiteProfile releasing(List<Long> homes) {
    return new SiteProfile(
        conflicts,
        levels,
        evictable,
        Stream.concat(releasedHomes.stream(), homes.stream()).toList(),
        watermarks,
        flushes);
  }

  SystemDatabase.Change toChange(long siteId) {
    ByteWriter out = new ByteWriter();
    write(out, conflicts, Enum::name);
    write(out, levels, Enum::name);
    write(out, evictable, String::valueOf);
    out.writeList(releasedHomes, ByteWriter::writeLong);
    out.writeList(
        List.copyOf(watermarks.entrySet()),
        (to, mark) -> to.writeLong(mark.getKey()).writeLong(mark.getValue()));
    if (!flushes.equals(NONE_KEPT)) {
      write(out, flushes, Enum::name);
    }
    return new SystemDatabase.Change.Put(PREFIX + ClusterIdentity.text(siteId), out.toByteArray());
  }

  private static <T> void write(ByteWriter out, PrefixMap<T> map, Function<T, String> text) {
    out.writeList(
        map.rules(),
        (to, rule) ->
            to.writeInt(rule.database())
                .writeString(rule.prefix())
                .writeString(text.apply(rule.value())));
  }

  private static SiteProfile read(ByteReader in) {
    return new SiteProfile(
        readMap(in, Keyspace.Conflicts::valueOf),
        readMap(in, Consistency::valueOf),
        readMap(in, Boolean::valueOf),
        in.readList(ByteReader::readLong),
        readWatermarks(in),
        in.remaining() == 0 ? NONE_KEPT : readMap(in, OnFlush::valueOf));
  }

  private static <T> PrefixMap<T> readMap(ByteReader in, Function<String, T> parse) {
    List<PrefixMap.Rule<T>> rules =
        in.readList(one ->
            new PrefixMap.Rule<>(one.readInt(), one.readString(), parse.apply(one.readString())));
    return PrefixMap.of(rules.get(0).value(), rules);
  }

  private static SortedMap<Long, Long> readWatermarks(ByteReader in) {
    SortedMap<Long, Long> marks = new TreeMap<>();
    in.readList(one -> Map.entry(one.readLong(), one.readLong()))
        .forEach(mark -> marks.put(mark.getKey(), mark.getValue()));
    return marks;
  }

  /** Sites must agree on what plain writes leave, and one of cluster version 8 knows no tokens. */
  static Keyspace.Conflicts conflictsOf(Keyspace keyspace) {
    return keyspace.conflicts().withoutTokens();
  }
}
