package io.cartwheel.server.migration.live;

import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.SkippedKeyException;
import io.cartwheel.server.migration.sink.Selection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * One side of a {@link SampleCheck}: a server, or the masters of a Redis Cluster. It only reads.
 */
final class SampledServers {
  /** A longer collection is compared by its length. */
  private static final int MAX_ELEMENTS = 10_000;

  /** A value is not read beyond this. */
  private static final long MAX_KEY_BYTES = 32 << 20;

  private static final int ELEMENT_OVERHEAD_BYTES = 64;

  /** How many names are listed in all, and in at most how many pages of each database. */
  private static final int LISTED_KEYS = 2_048;

  private static final int LISTED_PAGES = 4;

  /** However many databases there are, each gets enough names for a sample of its own. */
  private static final int MIN_PAGE_KEYS = CopiedKeys.SAMPLED_PER_TYPE / LISTED_PAGES;

  private record Place(Shard shard, int database) {}

  private final Masters masters;
  private long readBytes;

  private SampledServers(Masters masters) {
    this.masters = masters;
  }

  /**
   * @param resources closes the connections
   */
  static SampledServers open(ServerUrl url, Shard.Options options, Resources resources)
      throws IOException {
    return new SampledServers(Masters.open(url, options, resources));
  }

  Shard first() {
    return masters.all().get(0);
  }

  /** As {@link KeyCounts#byDatabase}. */
  SortedMap<Integer, Long> keyCounts(Selection selection) throws IOException {
    return KeyCounts.byDatabase(masters.all(), selection);
  }

  /** About how much {@link #digests} has read in all. */
  long readBytes() {
    return readBytes;
  }

  /** Some selected keys from the start of each database, by their types. */
  Map<ValueKind, List<KeyName>> listSome() throws IOException {
    List<Place> places = new ArrayList<>();
    for (Shard master : masters.all()) {
      master
          .keyCounts()
          .forEach((database, keys) -> {
            if (keys > 0) {
              places.add(new Place(master, database));
            }
          });
    }
    Map<ValueKind, List<KeyName>> listed = new EnumMap<>(ValueKind.class);
    for (Place place : places) {
      int pageKeys = Math.max(MIN_PAGE_KEYS, LISTED_KEYS / LISTED_PAGES / places.size() + 1);
      List<byte[]> names = place.shard.listFirst(place.database, LISTED_PAGES, pageKeys);
      List<ValueKind> kinds = place.shard.kindsOf(names);
      for (int i = 0; i < names.size(); i++) {
        if (names.get(i).length <= CopiedKeys.MAX_SAMPLED_NAME_BYTES) {
          listed
              .computeIfAbsent(kinds.get(i), any -> new ArrayList<>())
              .add(KeyName.of(place.database, names.get(i)));
        }
      }
    }
    return listed;
  }

  /**
   * @param horizonMillis keys and fields that expire by then count as absent
   */
  Map<KeyName, Digest> digests(Collection<KeyName> keys, long horizonMillis) throws IOException {
    Map<Place, List<byte[]>> names = new LinkedHashMap<>();
    keys.forEach(
        key -> names.computeIfAbsent(placeOf(key), any -> new ArrayList<>()).add(key.bytes()));
    Map<KeyName, Digest> digests = new HashMap<>();
    for (Map.Entry<Place, List<byte[]>> batch : names.entrySet()) {
      Place place = batch.getKey();
      place.shard.read(
          place.database,
          batch.getValue(),
          key -> digests.put(KeyName.of(key.database(), key.name()), digestOf(key, horizonMillis)));
    }
    return digests;
  }

  private Place placeOf(KeyName key) {
    return new Place(masters.ownerOf(key.bytes()), key.database());
  }

  private Digest digestOf(RdbRecord.Key key, long horizonMillis) throws IOException {
    if (key.expiryMillis() != Part.NO_EXPIRY && key.expiryMillis() <= horizonMillis) {
      return Digest.ABSENT;
    } else if (key.value() instanceof PagedValue paged && paged.length() > MAX_ELEMENTS) {
      return Digest.ofLength(key, paged.length());
    }
    long limit = readBytes + MAX_KEY_BYTES;
    Parts bounded =
        () -> {
          Part part = key.value().next();
          readBytes += part == null ? 0 : part.sizeBytes() + ELEMENT_OVERHEAD_BYTES;
          if (readBytes > limit) {
            throw new SkippedKeyException(Problem.Reason.TOO_LARGE, "too large for a sample");
          }
          return part;
        };
    return Digest.of(key.withValue(bounded), horizonMillis).withoutEncoding();
  }
}
