package io.cartwheel.server.migration.live;

import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.KeySink;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.Transfer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the keys of a running server with SCAN, and can then keep the copy up to date.
 *
 * <p>It subscribes to changes before the scan starts, and copies each changed key again, whole.
 * Since that is idempotent, the order of changes does not matter: once the source is quiet, the
 * target converges. If changes were missed, the only remedy is another scan.
 */
public final class LiveCopy {
  private static final long IDLE_MILLIS = 20;

  /** Cartwheel's invalidations come from other nodes, so a PING can overtake them. */
  private static final long INVALIDATION_MILLIS = 1_000;

  /**
   * What to copy, and how.
   *
   * @param follows whether to go on with changes after the scan, if the source announces them
   * @param deletesExtra a server whose selected keys are deleted if the source lacks them: the
   *     sink's, or null
   */
  public record Options(
      ServerUrl source,
      Shard.Options reading,
      OnConflict onConflict,
      boolean follows,
      @Nullable ServerUrl deletesExtra) {}

  private final Options options;
  private final Report report;
  private final BooleanSupplier isFinishing;
  private volatile List<Follower> followers = List.of();
  private volatile boolean isFollowing;
  private boolean hasScanned;
  private Retries retries = new Retries();

  /**
   * @param isFinishing once it holds, a copy that follows ends as soon as all that the source has
   *     then is copied
   */
  public LiveCopy(Options options, Report report, BooleanSupplier isFinishing) {
    this.options = options;
    this.report = report;
    this.isFinishing = isFinishing;
  }

  /** Whether the scan is complete, and only changes are copied. From any thread. */
  public boolean isFollowing() {
    return isFollowing;
  }

  /** How many changed keys wait to be copied. From any thread. */
  public long backlog() {
    return followers.stream().mapToLong(Follower::backlog).sum();
  }

  /**
   * Runs on the caller's thread; an interrupt cancels it. If the sink {@link KeySink#marksKeys}, a
   * new copy converges, so it is left to the caller to start one after missed changes.
   */
  public void run(KeySink.Opener target) throws IOException {
    boolean restarts = true;
    for (OnConflict onConflict = options.onConflict; ; onConflict = OnConflict.REPLACE) {
      try (Resources resources = new Resources()) {
        KeySink sink = resources.add(target.open());
        restarts = !sink.marksKeys();
        copy(resources, sink, onConflict);
        sink.finish();
        return;
      } catch (LinkException | ChangesLostException e) {
        if (!restarts || followers.isEmpty()) {
          throw e;
        }
        prepareRestart(e);
      }
    }
  }

  private void prepareRestart(IOException cause) throws IOException {
    if (options.onConflict == OnConflict.KEEP
        && (!hasScanned || report.count(Report.Outcome.KEPT) > 0)) {
      throw new IOException(
          "changes were missed ("
              + cause.getMessage()
              + "), and copying everything again would replace the target's own keys",
          cause);
    }
    isFollowing = false;
    report.beginStage("restarting", 0);
    retries.awaitRetry(cause);
    report.warn("changes were missed (" + cause.getMessage() + "), so all keys are copied again");
  }

  private void copy(Resources resources, KeySink sink, OnConflict onConflict) throws IOException {
    Transfer transfer = new Transfer(sink, report);
    List<Shard> shards = resources.addShards(options.source, options.reading);
    warnOfEviction(shards.get(0).info(), report);
    boolean isRestart = !followers.isEmpty();
    followers = subscribe(resources, shards, visitor(transfer, OnConflict.MIRROR));
    if (isRestart && options.deletesExtra == null) {
      report.add(
          Problem.general(
              Problem.Reason.INCOMPLETE,
              "keys that the source deleted while changes were missed are still at the target;"
                  + " import verify lists them, and --delete-extra deletes them"));
    }
    for (RdbRecord.Library library : shards.get(0).libraries(report)) {
      transfer.copy(library, onConflict);
    }
    sink.beginFullCopy();
    scan(shards, transfer, onConflict);
    sink.endFullCopy();
    hasScanned = true;
    if (options.deletesExtra != null) {
      deleteExtra(
          resources.add(Shard.open(options.deletesExtra, options.reading)), shards, transfer);
    }
    if (!followers.isEmpty()) {
      follow(transfer, shards.get(0).traits().isCartwheel());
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
      ChangeFeed feed = resources.add(ChangeFeed.open(shard, flags, options.reading.selection()));
      all.add(new Follower(shard, feed, mirror, report));
    }
    return all;
  }

  private void scan(List<Shard> shards, Transfer transfer, OnConflict onConflict)
      throws IOException {
    long total = 0;
    for (Shard shard : shards) {
      total += shard.keyCount();
    }
    report.beginStage("copying", total);
    for (Shard shard : shards) {
      shard.readAll(report, visitor(transfer, onConflict));
    }
    transfer.flush();
  }

  private void deleteExtra(Shard target, List<Shard> shards, Transfer transfer) throws IOException {
    report.beginStage("deleting", target.keyCount());
    for (int database : target.keyCounts().keySet()) {
      target.scan(
          database,
          null,
          report,
          names -> {
            for (Shard shard : shards) {
              for (byte[] name : shard.absent(database, names)) {
                transfer.copy(
                    new RdbRecord.Key(
                        database, name, Part.NO_EXPIRY, ValueKind.STRING, Parts.of(List.of())),
                    OnConflict.MIRROR);
              }
            }
          });
    }
    transfer.flush();
  }

  private void follow(Transfer transfer, boolean isCartwheel) throws IOException {
    report.beginStage("following", 0);
    isFollowing = true;
    while (!isFinishing.getAsBoolean()) {
      long startNanos = System.nanoTime();
      boolean hadChanges = false;
      for (Follower follower : followers) {
        hadChanges |= follower.copyChanges();
      }
      transfer.flush();
      report.onCaughtUpTo(startNanos);
      retries = new Retries();
      Retries.sleep(hadChanges ? 0 : IDLE_MILLIS);
    }
    Retries.sleep(isCartwheel ? INVALIDATION_MILLIS : 0);
    for (Follower follower : followers) {
      follower.drain();
    }
    transfer.flush();
  }

  private KeyVisitor visitor(Transfer transfer, OnConflict onConflict) {
    return new KeyVisitor() {
      @Override
      public void visit(RdbRecord.Key key) throws IOException {
        transfer.copy(key, onConflict);
      }

      @Override
      public void onSiblings(int database, byte[] name) {
        report.add(Report.Outcome.NEWEST_SIBLING);
      }
    };
  }
}
