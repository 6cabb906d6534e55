package io.cartwheel.server.migration.live;

import io.cartwheel.resp.command.Migrations.ImportHealth;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.KeySink;
import io.cartwheel.server.migration.sink.OnConflict;
import java.io.Closeable;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes to a Redis as long as the cluster does not import from it; see {@link CopyLoops}. It
 * repeats that check once a second, because a restart or a failover changes the servers'
 * identities.
 */
public final class ExportSink implements KeySink {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long ANNOUNCEMENT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Resources resources;
  private final RedisConnection node;
  private final RedisConnection redis;
  private final KeySink sink;
  private final Report report;
  private @Nullable RedisConnection announcement;
  private List<String> announcedIds = List.of();
  private long dueNanos;

  private ExportSink(
      Resources resources,
      RedisConnection node,
      RedisConnection redis,
      KeySink sink,
      Report report) {
    this.resources = resources;
    this.node = node;
    this.redis = redis;
    this.sink = sink;
    this.report = report;
  }

  /**
   * @param target opens the sink that writes to {@code redis}
   */
  public static ExportSink open(
      ServerUrl cartwheel, ServerUrl redis, KeySink.Opener target, Report report)
      throws IOException {
    Resources resources = new Resources();
    try {
      ExportSink opened =
          new ExportSink(
              resources,
              resources.add(RedisConnection.openKeptAlive(cartwheel)),
              resources.add(RedisConnection.openKeptAlive(redis)),
              resources.add(target.open()),
              report);
      resources.add((Closeable) opened::endAnnouncement);
      opened.check(0);
      return opened;
    } catch (IOException e) {
      resources.close();
      throw e;
    }
  }

  /** Waits so long for an import to announce its source. Nothing is written meanwhile. */
  private void check(long patienceNanos) throws IOException {
    dueNanos = System.nanoTime() + INTERVAL_NANOS;
    List<String> ids = new ServerInfo(redis).identities();
    if (!ids.equals(announcedIds)) {
      announce(ids);
    }
    List<String> sources = CopyLoops.importSources(node, report);
    long deadlineNanos = System.nanoTime() + patienceNanos;
    while (sources.contains(ImportHealth.UNKNOWN_SOURCE)) {
      if (System.nanoTime() - deadlineNanos >= 0) {
        throw new IOException(
            "an import is running, and this node cannot tell whether "
                + redis.url()
                + " is its source; stop it, or try again at the node that cartwheel import status names,"
                + " if that is newer than 1.0.0");
      }
      Retries.sleep(TimeUnit.NANOSECONDS.toMillis(INTERVAL_NANOS));
      sources = CopyLoops.importSources(node, report);
    }
    if (!Collections.disjoint(ids, sources)) {
      throw new IOException(
          redis.url()
              + " is the source of the running import, and the two would corrupt it; first run cartwheel import stop --wait");
    }
  }

  private void announce(List<String> ids) throws IOException {
    endAnnouncement();
    announcement = RedisConnection.open(node.url());
    announcedIds = ids;
    try {
      CopyLoops.announceExport(announcement, ids);
    } catch (ErrorReplyException e) {
      report.warn(
          "an import from the target would not be refused while this export runs: " + e.text());
    }
  }

  private void endAnnouncement() throws IOException {
    if (announcement != null) {
      announcement.close();
    }
  }

  private KeySink checked() throws IOException {
    try {
      if (System.nanoTime() - dueNanos >= 0) {
        check(ANNOUNCEMENT_NANOS);
      }
    } catch (ErrorReplyException e) {
      if (!e.isTransient()) { // Wrapped, or it would count as the problem of a single key.
        throw new IOException(e.getMessage(), e);
      }
    }
    return sink;
  }

  @Override
  public void write(RdbRecord.Key key, OnConflict onConflict) throws IOException {
    checked().write(key, onConflict);
  }

  @Override
  public void write(RdbRecord.Library library, OnConflict onConflict) throws IOException {
    checked().write(library, onConflict);
  }

  @Override
  public void flush() throws IOException {
    checked().flush();
  }

  @Override
  public void close() throws IOException {
    resources.close();
  }
}
