package io.cartwheel.server.migration.live;

import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.KeySink;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.Transfer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the keys of a running server with SCAN, and can then keep the copy up to date.
 *
 * <p>It subscribes to changes before the scan starts, and copies each changed key again, whole.
 * Since that is idempotent, the order of changes does not matter: once the source is quiet, the
 * target converges. If changes were missed, the only remedy is another scan. Changes are copied
 * during scans too, and a scan is finished before the next begins, so its last keys never starve.
 */
public final class LiveCopy {
  private static final long IDLE_MILLIS = 20;

  /** For the names of each shard's changed keys. */
  private static final long MAX_BACKLOG_BYTES = 64 << 20;

  /** Cartwheel's invalidations come from other nodes, so a PING can overtake them. */
  private static final long INVALIDATION_MILLIS = 1_000;

  /**
   * What to copy, and how.
   *
   * @param follows whether to go on with changes after the scan, if the source announces them
   * @param deletesExtra whether the policy deletes the target's selected keys that the source lacks
   */
  public record Options(
      ServerUrl source,
      Shard.Options reading,
      OnConflict onConflict,
      boolean follows,
      boolean deletesExtra) {
    /** The same copy from another server of the source. */
    public Options from(ServerUrl otherSource) {
      return new Options(otherSource, reading, onConflict, follows, deletesExtra);
    }
  }

  private final Options options;
  private final Report report;
  private final BooleanSupplier isFinishing;
  private long maxBacklogBytes = MAX_BACKLOG_BYTES;
  private ScanPolicy policy = ScanPolicy.NONE;
  private volatile LongSupplier backlog = () -> 0;

  /** Null in a copy that does not follow, which writes each key once. */
  private @Nullable ForeignKeys foreign;

  private @Nullable SampleCheck check;
  private @Nullable UnannouncedChanges unannounced;

  private long scannedKeys;

  /** The code of the libraries that the latest scan has copied. */
  private final Set<ByteBuffer> copiedLibraries = new HashSet<>();

  /**
   * @param isFinishing once it holds, a copy that follows ends as soon as all that the source has
   *     then is copied
   */
  public LiveCopy(Options options, Report report, BooleanSupplier isFinishing) {
    this.options = options;
    this.report = report;
    this.isFinishing = isFinishing;
  }

  public LiveCopy withPolicy(ScanPolicy other) {
    policy = other;
    return this;
  }

  /** Gives a copy that follows what its predecessors have learned, and its final check. */
  public LiveCopy withGuards(ForeignKeys known, SampleCheck last) {
    foreign = known;
    check = last;
    return this;
  }

  /** Sets the change tracker of a following import that keeps keys. The sink must share it. */
  public LiveCopy watching(UnannouncedChanges changes) {
    unannounced = changes;
    return this;
  }

  /** Sets how many bytes the names of waiting keys may take before another scan is needed. */
  public LiveCopy withBacklogLimit(long bytes) {
    maxBacklogBytes = bytes;
    return this;
  }

  /** How many changed keys wait to be copied. From any thread. */
  public long backlog() {
    return backlog.getAsLong();
  }

  /**
   * Runs on the caller's thread; an interrupt cancels it. A broken connection ends it, and it is
   * left to the caller to find the servers again and to start a new copy.
   */
  public void run(KeySink.Opener target) throws IOException {
    if (options.follows && foreign == null) {
      foreign = new ForeignKeys(new CopiedKeys(true), report);
    }
    try (Resources resources = new Resources()) {
      KeySink sink = resources.add(target.open());
      Transfer transfer = new Transfer(sink, report);
      List<Shard> shards = resources.addShards(options.source, options.reading);
      warnOfEviction(shards.get(0).info(), report);
      Followers followers =
          new Followers(
              subscribe(resources, shards, visitor(transfer, OnConflict.MIRROR)), transfer, report);
      backlog = followers::backlog;
      scan(shards, sink, followers);
      while (!followers.isEmpty() && !follow(shards.get(0), sink, followers)) {
        report.warn("changes were missed (" + followers.gap() + "), so all keys are copied again");
        scan(shards, sink, followers);
      }
      for (Shard shard : shards) {
        shard.requireSameServer();
      }
      sink.finish();
    } finally {
      unannounced = null; // A node holds on to its last import for the status.
    }
  }

  public static void warnOfEviction(ServerInfo source, Report report) {
    String policy = source.field("maxmemory_policy");
    if (!policy.isEmpty()
        && !policy.equals("noeviction")
        && !source.field("maxmemory").equals("0")) {
      report.warn(
          "the source evicts keys (maxmemory-policy "
              + policy
              + "); Cartwheel evicts only in a keyspace with a limit: RING KEYSPACE SET prefix"
              + " MAX-SIZE "
              + source.field("maxmemory"));
    }
  }

  /** Empty unless all shards can be followed. */
  private List<Follower> subscribe(Resources resources, List<Shard> shards, KeyVisitor mirror)
      throws IOException {
    List<Follower> all = new ArrayList<>();
    for (Shard shard : options.follows ? shards : List.<Shard>of()) {
      boolean isCartwheel = shard.traits().isCartwheel();
      String flags = shard.info().keyspaceEvents();
      if (!isCartwheel && flags != null && !ChangeFeed.isComplete(flags)) {
        report.warn(
            "the source does not announce all changes, so writes during and after the scan are not"
                + " copied; stop its writers, or set notify-keyspace-events to EA there");
        return List.of();
      } else if (!isCartwheel) {
        report.warn(
            "scan mode copies a changed key again, whole; it cannot see FLUSHDB, FLUSHALL, SWAPDB or"
                + " FUNCTION, so run import verify before you switch over");
      }
      if (!isCartwheel && flags == null) {
        report.warn(
            "the source hides its settings; changes are copied only if its notify-keyspace-events"
                + " includes EA");
      }
      ChangeFeed feed =
          resources.add(
              ChangeFeed.open(shard, flags, options.reading.selection(), maxBacklogBytes));
      all.add(new Follower(shard, feed, mirror));
    }
    return all;
  }

  private void scan(List<Shard> shards, KeySink sink, Followers followers) throws IOException {
    Transfer transfer = new Transfer(sink, report);
    long startNanos = System.nanoTime();
    followers.onScanBegun();
    if (foreign != null) {
      foreign.onScanBegun(
          options.onConflict, options.deletesExtra, sink.marksKeys(), followers.namesDatabases());
    }
    OnConflict onConflict = policy.beforeScan(options.onConflict, followers::copyBetweenPages);
    copiedLibraries.clear();
    copyNewLibraries(shards.get(0), transfer, onConflict);
    sink.beginFullCopy();
    copyKeys(shards, visitor(transfer, onConflict), followers);
    sink.endFullCopy();
    if (foreign != null) {
      foreign.onScanEnded();
    }
    policy.afterCopy(
        new FullCopy(
            scannedKeys,
            (database, names) -> extraAmong(shards, database, names),
            transfer,
            followers::copyBetweenPages,
            report));
    report.onCaughtUpTo(startNanos);
    followers.onScanEnded();
    policy.afterScan();
  }

  private void copyNewLibraries(Shard source, Transfer transfer, OnConflict onConflict)
      throws IOException {
    for (RdbRecord.Library library : source.libraries(report)) {
      if (copiedLibraries.add(ByteBuffer.wrap(library.code()))) {
        transfer.copy(library, onConflict);
      }
    }
  }

  private void copyKeys(List<Shard> shards, KeyVisitor visitor, Followers followers)
      throws IOException {
    report.beginStage("copying", Shard.keyCount(shards));
    scannedKeys = 0;
    for (Shard shard : shards) {
      for (int database : emptyOnesFirst(shard.keyCounts())) {
        shard.scan(
            database,
            report,
            followers::copyBetweenPages,
            names -> {
              if (!names.isEmpty()) {
                followers.onKeysIn(database);
              }
              scannedKeys += names.size();
              shard.readPage(database, names, visitor, followers::copyBetweenPages);
            });
      }
    }
  }

  /**
   * Databases that seem empty are scanned too. If they came last, a copy would look complete for
   * seconds in which Ctrl-C still aborts it.
   */
  private static List<Integer> emptyOnesFirst(SortedMap<Integer, Long> keyCounts) {
    return keyCounts.entrySet().stream()
        .sorted(Comparator.comparing(database -> database.getValue() > 0))
        .map(Map.Entry::getKey)
        .toList();
  }

  private List<byte[]> extraAmong(List<Shard> shards, int database, List<byte[]> names)
      throws IOException {
    List<byte[]> candidates = new ArrayList<>(names);
    if (!options.deletesExtra && foreign != null && !foreign.copied().isOverfull()) {
      // A copied key deserves no warning: its deletion may only be waiting in the backlog.
      CopiedKeys copied = foreign.copied();
      candidates.removeIf(name -> copied.mayContain(KeyName.of(database, name)));
    }
    if (!shards.get(0).hasDatabase(database)) {
      return candidates; // Each master would name all of them.
    }
    List<byte[]> absent = new ArrayList<>();
    for (Shard shard : shards) {
      absent.addAll(shard.absent(database, candidates));
    }
    return absent;
  }

  /** Returns true once the copy is finished, and false as soon as changes were missed. */
  private boolean follow(Shard first, KeySink sink, Followers followers) throws IOException {
    Transfer transfer = new Transfer(sink, report);
    if (followers.gap() == null) {
      report.beginStage("following", 0);
    }
    while (followers.gap() == null && !isFinishing.getAsBoolean()) {
      Retries.sleep(followers.copyChanges() ? 0 : IDLE_MILLIS);
    }
    if (followers.gap() != null) {
      return false;
    }
    if (first.traits().isCartwheel()) {
      Retries.sleep(INVALIDATION_MILLIS);
      copyNewLibraries(first, transfer, OnConflict.REPLACE); // Their changes are not announced.
    }
    followers.drain();
    followers.copyUnannouncedTypes(
        (shard, database, names) -> copyAgain(shard, database, names, sink));
    SampleCheck.CatchUp catchUp =
        () -> {
          followers.drain();
          sink.requireIntact();
          return followers.gap() == null;
        };
    return followers.gap() == null && (check == null || check.run(options.source, catchUp));
  }

  /**
   * Most of these keys are unchanged, which is no reason to overwrite what a client has written.
   */
  private void copyAgain(Shard shard, int database, List<byte[]> names, KeySink sink)
      throws IOException {
    Transfer transfer = new Transfer(sink, report);
    KeyVisitor visitor =
        visitor(transfer, sink.marksKeys() ? options.onConflict : OnConflict.MIRROR);
    if (unannounced == null) {
      shard.read(database, names, visitor);
    } else if (!names.isEmpty()) {
      unannounced.beginPage();
      shard.read(database, names, visitor);
      sink.flush();
      shard.read(database, unannounced.endPage(), visitor(transfer, OnConflict.MIRROR));
    }
  }

  private KeyVisitor visitor(Transfer transfer, OnConflict onConflict) {
    return new KeyVisitor() {
      @Override
      public void beforeBatch(int database, List<byte[]> names) throws IOException {
        if (onConflict != OnConflict.KEEP) {
          transfer.expectOverwrites(database, names);
        }
      }

      @Override
      public void visit(RdbRecord.Key key) throws IOException {
        if (foreign != null) {
          foreign.copy(
              unannounced == null ? key : unannounced.recording(key), onConflict, transfer);
        } else {
          transfer.copy(key, onConflict);
        }
      }

      @Override
      public void onSiblings(int database, byte[] name) {
        report.add(Report.Outcome.NEWEST_SIBLING);
      }
    };
  }
}
