package io.cartwheel.server.migration.live;

import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerClock;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.JsonLine;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.CountedParts;
import io.cartwheel.server.migration.sink.Selection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Compares every selected key of a source with the target's, and looks for keys that only the
 * target has. It writes to neither.
 *
 * <p>The two sides are not read at the same moment, and a running import lags. So a key that
 * differs is only a suspect, and is compared again a few times. It passes if it is ever equal.
 */
public final class Verification {
  private static final int RECHECKS = 3;
  private static final long MAX_SUSPECT_BYTES = 16 << 20;
  private static final int SUSPECT_OVERHEAD_BYTES = 384;

  /** An expiry that is computed from TIME and PTTL is off by the time between the two. */
  static final long INEXACT_EXPIRY_MILLIS = 1_000;

  private static final long RECHECK_MILLIS = 1_000;

  /** A load that a production Redis does not notice. */
  public static final long USUAL_KEYS_PER_SECOND = 10_000;

  /** The two servers, what to compare of them, and how fast; 0 for no limit. */
  public record Options(
      ServerUrl source, ServerUrl target, Selection selection, long keysPerSecond) {}

  private record Place(Shard shard, int database) {}

  /**
   * @param isChanging whether the source's key changed between the last two comparisons
   */
  private record Suspect(
      byte[] name, String difference, Digest source, Digest target, boolean isChanging) {}

  private final Options options;
  private final Report report;
  private Consumer<String> jsonLines = line -> {};
  private final Map<Place, List<Suspect>> suspects = new LinkedHashMap<>();
  private long suspectBytes;
  private final AtomicLong compared = new AtomicLong();
  private final AtomicLong differences = new AtomicLong();
  private final AtomicLong changing = new AtomicLong();

  /**
   * @param report only for the progress
   */
  public Verification(Options options, Report report) {
    this.options = options;
    this.report = report;
  }

  /** How many of the source's keys have been compared. From any thread, like the next two. */
  public long compared() {
    return compared.get();
  }

  public long differences() {
    return differences.get();
  }

  /** How many keys differed each time, but kept changing at the source. */
  public long changing() {
    return changing.get();
  }

  /**
   * Runs on the caller's thread; an interrupt cancels it.
   *
   * @param output takes a JSON line for each key that differs or keeps changing
   */
  public void run(Consumer<String> output) throws IOException {
    jsonLines = output;
    Shard.Options reading =
        new Shard.Options(
            options.selection, RedisConnection.MAX_STRING_BYTES, false, options.keysPerSecond);
    try (Resources resources = new Resources()) {
      List<Shard> shards = resources.addShards(options.source, reading);
      Shard target = resources.add(Shard.open(options.target, reading));
      long total = 0;
      for (Shard each : Stream.concat(shards.stream(), Stream.of(target)).toList()) {
        total += each.keyCount();
      }
      report.beginStage("verifying", total);
      for (Shard shard : shards) {
        for (int database : shard.keyCounts().keySet()) {
          shard.scan(
              database,
              report,
              names -> {
                check(new Place(shard, database), target, names);
                compared.addAndGet(names.size());
              });
        }
      }
      for (int database : target.keyCounts().keySet()) {
        target.scan(
            database,
            report,
            names -> {
              for (Shard shard : shards) {
                check(new Place(shard, database), target, shard.absent(database, names));
              }
            });
      }
      recheck(target);
    }
  }

  private void check(Place place, Shard target, List<byte[]> names) throws IOException {
    for (Suspect suspect : compare(place, target, names, Map.of())) {
      suspects.computeIfAbsent(place, _ -> new ArrayList<>()).add(suspect);
      suspectBytes += suspect.name.length + SUSPECT_OVERHEAD_BYTES;
    }
    if (suspectBytes > MAX_SUSPECT_BYTES) {
      recheck(target);
    }
  }

  private void recheck(Shard target) throws IOException {
    for (int round = 0; round < RECHECKS && !suspects.isEmpty(); round++) {
      Retries.sleep(RECHECK_MILLIS);
      for (Map.Entry<Place, List<Suspect>> entry : suspects.entrySet()) {
        Map<ByteBuffer, Digest> before = new LinkedHashMap<>();
        entry.getValue().forEach(one -> before.put(ByteBuffer.wrap(one.name), one.source));
        List<byte[]> names = entry.getValue().stream().map(Suspect::name).toList();
        entry.setValue(compare(entry.getKey(), target, names, before));
      }
      suspects.values().removeIf(List::isEmpty);
    }
    suspects.forEach((place, left) -> left.forEach(suspect -> report(place, suspect)));
    suspects.clear();
    suspectBytes = 0;
  }

  private List<Suspect> compare(
      Place place, Shard target, List<byte[]> names, Map<ByteBuffer, Digest> before)
      throws IOException {
    Map<ByteBuffer, Digest> atSource = digests(place.shard, place.database, names);
    Map<ByteBuffer, Digest> atTarget = digests(target, place.database, names);
    boolean isExact = place.shard.traits().hasExpiryTime() && target.traits().hasExpiryTime();
    long toleranceMillis = isExact ? 0 : INEXACT_EXPIRY_MILLIS;
    List<Suspect> differing = new ArrayList<>();
    for (ByteBuffer name : new LinkedHashSet<>(names.stream().map(ByteBuffer::wrap).toList())) {
      Digest source = atSource.getOrDefault(name, Digest.ABSENT);
      Digest copy = atTarget.getOrDefault(name, Digest.ABSENT);
      String difference = source.differenceTo(copy, toleranceMillis);
      if (difference != null) {
        Digest earlier = before.getOrDefault(name, source);
        boolean isChanging =
            !earlier.equals(source) && earlier.differenceTo(source, toleranceMillis) != null;
        differing.add(new Suspect(bytesOf(name), difference, source, copy, isChanging));
      }
    }
    return differing;
  }

  @SuppressWarnings("ByteBufferBackingArray") // Each buffer wraps a whole array.
  private static byte[] bytesOf(ByteBuffer name) {
    return name.array();
  }

  private Map<ByteBuffer, Digest> digests(Shard shard, int database, List<byte[]> names)
      throws IOException {
    Map<ByteBuffer, Digest> digests = new HashMap<>();
    if (shard.hasDatabase(database)) {
      ServerClock clock = shard.clock();
      shard.read(
          database,
          names,
          key ->
              digests.put(
                  ByteBuffer.wrap(key.name()),
                  Digest.of(
                      key.withValue(new CountedParts(key.value(), report)), clock.nowMillis())));
    }
    return digests;
  }

  private void report(Place place, Suspect suspect) {
    (suspect.isChanging ? changing : differences).incrementAndGet();
    jsonLines.accept(
        new JsonLine()
            .add("difference", suspect.isChanging ? "changing" : suspect.difference)
            .addKey(place.database, suspect.name)
            .add("source", suspect.source.toString())
            .add("target", suspect.target.toString())
            .toString());
  }
}
