package io.cartwheel.server.migration.live;

import io.cartwheel.cluster.ring.KeyspaceOptions;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares a sample of each type before a migration reports success. That no change waits to be
 * copied proves little, because a source can fail to announce changes, and a target can lose
 * writes. The check itself only reads.
 *
 * <p>A third of the sample is of the keys that were copied. A third is listed at the source, to
 * find keys that were never announced, and a third at the target, to find missed deletions. A type
 * that is in several databases is also sampled in each of them. Writers may still be running, so a
 * difference counts only if neither side's key changes while the migration catches up several
 * times.
 */
public final class SampleCheck {
  private static final int BATCH_KEYS = 16;

  /** No further batch of a type is begun once so much of it has been read from one side. */
  private static final long BYTES_PER_TYPE = 2 << 20;

  private static final int RECHECKS = 3;
  private static final long RECHECK_MILLIS = 300;

  /** What expires within this time may be gone at one side before the other is read. */
  private static final long EXPIRY_MARGIN_MILLIS = 5_000;

  /** As in {@link KeptKeyCheck}, whose equal keys count as copies. */
  private static final long TOLERANCE_MILLIS = Verification.INEXACT_EXPIRY_MILLIS;

  private static final int SHOWN_DATABASES = 16;

  /** Lets the migration copy all that the source has announced. */
  @FunctionalInterface
  public interface CatchUp {
    /** Returns false if that needs a new copy of all keys. */
    boolean run() throws IOException;
  }

  private record Difference(String kind, Digest source, Digest target) {}

  private final boolean isImport;
  private final ServerUrl targetUrl;
  private final Shard.Options reading;
  private final ForeignKeys foreign;
  private final CopiedKeys copied;
  private final Report report;
  private boolean deletesExtra;
  private Predicate<KeyName> isSpared = key -> false;

  private SampleCheck(
      boolean isImport,
      ServerUrl target,
      Shard.Options reading,
      ForeignKeys foreign,
      Report report) {
    this.isImport = isImport;
    this.targetUrl = target;
    this.reading = reading;
    this.foreign = foreign;
    this.copied = foreign.copied();
    this.report = report;
  }

  /**
   * The check of a cut-over. Clients may write to the cluster, whose marks tell which keys they
   * have.
   */
  public static SampleCheck ofImport(
      ServerUrl cluster, Shard.Options reading, CopiedKeys copied, Report report) {
    return new SampleCheck(true, cluster, reading, new ForeignKeys(copied, report), report);
  }

  public static SampleCheck ofExport(
      ServerUrl redis, Shard.Options reading, ForeignKeys foreign, Report report) {
    return new SampleCheck(false, redis, reading, foreign, report);
  }

  /**
   * Sets whether the migration has deleted extra keys, so that any but a spared one is a problem.
   */
  public SampleCheck deletingExtra(boolean deletes, SparedKeys spared) {
    isSpared = spared::contains;
    deletesExtra = deletes;
    return this;
  }

  /**
   * Reports each lasting difference as a problem. A migration that has a problem already reports no
   * success, and is not checked.
   *
   * @return false if the migration must copy all keys again first
   */
  public boolean run(ServerUrl source, CatchUp catchUp) throws IOException {
    if (report.problemCount() > 0) {
      return true;
    }
    try (Resources resources = new Resources()) {
      Comparison comparison;
      try {
        comparison =
            new Comparison(
                SampledServers.open(source, reading, resources),
                SampledServers.open(targetUrl, reading, resources));
        comparison.compareSample();
      } catch (ErrorReplyException refusal) {
        warnOf(refusal);
        return true;
      }
      if (!comparison.settle(catchUp)) {
        return false;
      } else if (report.problemCount() == 0 && reading.selection().includesAllNames()) {
        comparison.compareCounts();
      }
      return true;
    }
  }

  private void warnOf(ErrorReplyException refusal) {
    report.warn(
        "the final check of a sample is incomplete ("
            + refusal.withoutArguments()
            + "); run cartwheel import verify");
  }

  /** One run of the check, with its connections. */
  private final class Comparison {
    private final SampledServers source;
    private final SampledServers target;

    private final Map<KeyName, Difference> suspects = new LinkedHashMap<>();

    /** The keys that cannot be judged, by the reason. */
    private final Map<String, List<KeyName>> doubts = new LinkedHashMap<>();

    /** The keys that are in the sample only because the target has them. */
    private final Set<KeyName> fromTarget = new HashSet<>();

    private final SampleLoss loss = new SampleLoss();

    Comparison(SampledServers source, SampledServers target) {
      this.source = source;
      this.target = target;
    }

    void compareSample() throws IOException {
      Map<ValueKind, List<KeyName>> atSource = listSome(source);
      Map<ValueKind, List<KeyName>> atTarget = listSome(target);
      Set<KeyName> sampled = new HashSet<>();
      for (ValueKind kind : ValueKind.values()) {
        List<KeyName> keys = sampleOf(kind, atSource.getOrDefault(kind, List.of()));
        sampled.addAll(keys);
        compareWithinLimit(keys, source, BYTES_PER_TYPE);
      }
      compareEachDatabase(atSource.values(), sampled);
      for (List<KeyName> listed : atTarget.values()) {
        // Without the option, a key that was never copied is the target's own, and may stay.
        List<KeyName> keys =
            choose(
                    listed.stream()
                        .filter(isSpared.negate())
                        .filter(key ->
                            !sampled.contains(key) && (deletesExtra || copied.mayContain(key)))
                        .toList())
                .toList();
        fromTarget.addAll(keys);
        compareWithinLimit(keys, target, BYTES_PER_TYPE);
      }
    }

    /** A type's sample may have next to no key of a small database, whose loss would not show. */
    private void compareEachDatabase(Collection<List<KeyName>> listedByType, Set<KeyName> sampled)
        throws IOException {
      for (List<KeyName> listed : listedByType) {
        Map<Integer, List<KeyName>> byDatabase =
            listed.stream().collect(Collectors.groupingBy(KeyName::database));
        if (byDatabase.size() > 1) {
          for (List<KeyName> ofDatabase : byDatabase.values()) {
            List<KeyName> keys = choose(ofDatabase).filter(key -> !sampled.contains(key)).toList();
            sampled.addAll(keys);
            compareWithinLimit(keys, source, BYTES_PER_TYPE / byDatabase.size());
          }
        }
      }
    }

    private Map<ValueKind, List<KeyName>> listSome(SampledServers side) throws IOException {
      try {
        return side.listSome();
      } catch (ErrorReplyException refusal) {
        warnOf(refusal);
        return Map.of();
      }
    }

    private void compareWithinLimit(List<KeyName> keys, SampledServers side, long bytes)
        throws IOException {
      long limit = side.readBytes() + bytes;
      for (int from = 0; from < keys.size() && side.readBytes() < limit; from += BATCH_KEYS) {
        suspects.putAll(compare(keys.subList(from, Math.min(keys.size(), from + BATCH_KEYS))));
      }
    }

    private List<KeyName> sampleOf(ValueKind kind, List<KeyName> listed) {
      return Stream.concat(choose(listed), copied.sampleOf(kind).stream()).distinct().toList();
    }

    /** Chooses at random, but prefers the keys that were never copied. */
    private Stream<KeyName> choose(List<KeyName> listed) {
      List<KeyName> shuffled = new ArrayList<>(listed);
      Collections.shuffle(shuffled);
      return Stream.concat(
              shuffled.stream().filter(key -> !copied.mayContain(key)), shuffled.stream())
          .distinct()
          .limit(CopiedKeys.SAMPLED_PER_TYPE);
    }

    /** Only warns, since clients' writes and expired keys make the counts differ too. */
    void compareCounts() throws IOException {
      try {
        List<String> differences = differingCounts();
        if (!differences.isEmpty()) {
          Retries.sleep(RECHECK_MILLIS); // DBSIZE can ask a replica that lacks the last writes.
          differences = differingCounts();
        }
        if (!differences.isEmpty()) {
          report.warn(
              "the numbers of keys differ: "
                  + differences.stream().limit(SHOWN_DATABASES).collect(Collectors.joining(", "))
                  + "; cartwheel import verify lists the keys");
        }
      } catch (ErrorReplyException refusal) {
        warnOf(refusal);
      }
    }

    private List<String> differingCounts() throws IOException {
      return KeyCounts.differences(
          source.keyCounts(reading.selection()), target.keyCounts(reading.selection()));
    }

    /** Returns the differences that nothing explains. */
    private Map<KeyName, Difference> compare(Collection<KeyName> keys) throws IOException {
      long horizonMillis =
          Math.max(source.first().clock().nowMillis(), target.first().clock().nowMillis())
              + EXPIRY_MARGIN_MILLIS;
      Map<KeyName, Digest> originals = source.digests(keys, horizonMillis);
      Map<KeyName, Digest> copies = target.digests(keys, horizonMillis);
      Map<KeyName, Difference> differences = new LinkedHashMap<>();
      for (KeyName key : keys) {
        Digest original = originals.getOrDefault(key, Digest.ABSENT);
        Digest copy = copies.getOrDefault(key, Digest.ABSENT);
        if (copy.exists() && !fromTarget.contains(key)) {
          loss.onPresent(key, ValueKind.named(copy.type()));
        }
        String kind = original.differenceTo(copy, TOLERANCE_MILLIS);
        Difference difference = kind == null ? null : new Difference(kind, original, copy);
        if (difference != null && !isExplained(key, difference)) {
          differences.put(key, difference);
        }
      }
      return differences;
    }

    private boolean isExplained(KeyName key, Difference difference) throws IOException {
      if ((foreign.isConflict(key) && difference.target.exists())
          || (isSpared.test(key) && !difference.source.exists())
          || (isImport
              && difference.target.exists()
              && askTarget(key, "IMPORTER", "MARKED").equals(Reply.ZERO))) {
        return true;
      }
      boolean isGone = !difference.target.exists() && copied.mayContain(key);
      boolean mayHaveDefaultTtl =
          difference.source.expiryMillis() == Part.NO_EXPIRY
              && (isGone || difference.kind.equals("expiry"));
      if (!target.first().traits().isCartwheel() || !(isGone || mayHaveDefaultTtl)) {
        return false;
      }
      Map<String, String> policy =
          Replies.pairs(Replies.text(askTarget(key, "RING", "POLICY"))).get(0);
      return (isGone && isSet(policy, KeyspaceOptions.MAX_SIZE))
          || (mayHaveDefaultTtl && isSet(policy, "default-ttl"));
    }

    private static boolean isSet(Map<String, String> policy, String name) {
      return !policy.getOrDefault(name, "0").startsWith("0");
    }

    private Reply askTarget(KeyName key, String command, String subcommand) throws IOException {
      return target.first().call(key.database(), command, subcommand, key.bytes());
    }

    /**
     * Compares the suspects again, and reports those that are left. Returns as {@link
     * SampleCheck#run}.
     */
    boolean settle(CatchUp catchUp) throws IOException {
      doubt(
          "a server does not let them be read",
          (key, found) -> !found.source.isReadable() || !found.target.isReadable());
      copied.watch(suspects.keySet());
      Set<KeyName> changing = new HashSet<>();
      for (int round = 0; round < RECHECKS && !suspects.isEmpty(); round++) {
        Retries.sleep(RECHECK_MILLIS);
        if (!catchUp.run()) {
          return false;
        } else if (report.problemCount() > 0) {
          return true;
        }
        recheck(changing);
      }
      doubt("they keep changing", (key, found) -> changing.contains(key) || copied.hasChanged(key));
      if (isImport) {
        reportLossOfSample();
      }
      doubt(
          "their copies were deleted, but a client of the Redis may have created them again",
          (key, found) -> !found.source.exists() && foreign.isReleased(key));
      // The filter of copied keys has false positives, so these may be the target's own.
      doubt(
          "only the target has them",
          (key, found) -> !deletesExtra && !found.source.exists() && fromTarget.contains(key));
      // A deletion leaves no mark, and its tombstone is soon purged.
      doubt(
          "they are missing, but a client may have deleted them",
          (key, found) -> isImport && !found.target.exists() && copied.mayContain(key));
      doubt(
          "they differ, but the source's commands may have met a client's changes",
          (key, found) -> copied.mayBeTainted(key));
      doubts.forEach(this::warnOfDoubt);
      suspects.forEach(this::reportDifference);
      return true;
    }

    /** Clients' deletions explain single missing keys, but not an empty cluster. */
    private void reportLossOfSample() {
      Map<KeyName, ValueKind> missing = new LinkedHashMap<>();
      suspects.forEach((key, found) -> {
        if (!found.target.exists() && copied.mayContain(key)) {
          missing.put(key, ValueKind.named(found.source.type()));
        }
      });
      List<KeyName> lost = loss.lostAmong(missing);
      if (!lost.isEmpty()) {
        String detail =
            "this and %d other sampled keys are missing, as after a flush of the cluster; import again"
                .formatted(lost.size() - 1);
        KeyName first = lost.get(0);
        report.add(new Problem(Problem.Reason.INCOMPLETE, first.database(), first.bytes(), detail));
        lost.forEach(suspects::remove);
      }
    }

    private void recheck(Set<KeyName> changing) throws IOException {
      Map<KeyName, Difference> latest = compare(suspects.keySet());
      suspects.keySet().retainAll(latest.keySet());
      latest.forEach((key, found) -> {
        Difference first = Objects.requireNonNull(suspects.get(key));
        if (first.source.differenceTo(found.source, TOLERANCE_MILLIS) != null
            || first.target.differenceTo(found.target, TOLERANCE_MILLIS) != null) {
          changing.add(key);
        }
      });
    }

    private void doubt(String why, BiPredicate<KeyName, Difference> applies) {
      List<KeyName> keys =
          suspects.entrySet().stream()
              .filter(one -> applies.test(one.getKey(), one.getValue()))
              .map(Map.Entry::getKey)
              .toList();
      if (!keys.isEmpty()) {
        doubts.put(why, keys);
        keys.forEach(suspects::remove);
      }
    }

    private void warnOfDoubt(String why, List<KeyName> keys) {

      report.warn(
          "the final check cannot judge %d of its keys, such as %s: %s; run cartwheel import verify"
              .formatted(keys.size(), keys.get(0).shown(), why));
    }

    private void reportDifference(KeyName key, Difference found) {
      String detail =
          "the copy differs (%s); source: %s; target: %s; cartwheel import verify compares all keys"
              .formatted(found.kind, found.source, found.target);
      report.add(new Problem(Problem.Reason.INCOMPLETE, key.database(), key.bytes(), detail));
    }
  }
}
