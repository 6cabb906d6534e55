package io.cartwheel.server.migration.export;

import io.cartwheel.resp.command.Migrations.ImportHealth;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.SlotOwner;
import io.cartwheel.server.migration.live.Capacity;
import io.cartwheel.server.migration.live.ChangesLostException;
import io.cartwheel.server.migration.live.CopyLoops;
import io.cartwheel.server.migration.live.Resources;
import io.cartwheel.server.migration.live.UnportableKeys;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.KeptKeys;
import io.cartwheel.server.migration.sink.KeySink;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.ServerSink;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes to a Redis as long as the cluster does not import from it; see {@link CopyLoops}. It
 * repeats that check once a second, because a restart or a failover changes the servers'
 * identities. The same check notices evictions, a node that has left the ring, and a lost or
 * replaced master while nothing is being written.
 */
final class ExportSink implements KeySink {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long ANNOUNCEMENT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Resources resources;
  private final RedisConnection node;
  private final SourceNodes nodes;
  private final TargetServers target;
  private final List<RedisConnection> masters = new ArrayList<>();
  private final Map<ServerUrl, ServerInfo> firstInfos = new HashMap<>();
  private final KeySink sink;
  private final OverwriteGuard guard;
  private final Report report;
  private final TargetEvictions evictions;
  private @Nullable RedisConnection announcement;
  private List<String> announcedIds = List.of();
  private long dueNanos;

  private ExportSink(
      Resources resources,
      SourceNodes nodes,
      RedisConnection node,
      TargetServers target,
      KeySink sink,
      OverwriteGuard guard,
      Report report) {
    this.resources = resources;
    this.nodes = nodes;
    this.node = node;
    this.target = target;
    this.sink = sink;
    this.guard = guard;
    this.report = report;
    this.evictions = new TargetEvictions(report);
  }

  /**
   * @param keptKeys gives the listener for the keys that one master keeps
   */
  static ExportSink open(
      SourceNodes nodes,
      TargetServers target,
      Function<ServerUrl, KeptKeys> keptKeys,
      Function<UnportableKeys, OverwriteGuard> guardOf,
      Report report)
      throws IOException {
    Resources resources = new Resources();
    try {
      List<KeySink> sinks = new ArrayList<>();
      for (SlotOwner master : target.masters()) {
        sinks.add(
            resources
                .add(ServerSink.openForExport(master.url(), report))
                .reportingTo(keptKeys.apply(master.url())));
      }
      KeySink sink =
          target.isCluster() ? new RedisClusterSink(target.masters(), sinks) : sinks.get(0);

      RedisConnection node = resources.add(RedisConnection.openKeptAlive(nodes.current()));
      OverwriteGuard guard =
          guardOf.apply(
              UnportableKeys.open(target.firstMaster(), Capacity.of(nodes.current()), resources));
      ExportSink opened = new ExportSink(resources, nodes, node, target, sink, guard, report);
      for (SlotOwner master : target.masters()) {
        opened.masters.add(resources.add(RedisConnection.openKeptAlive(master.url())));
      }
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
    nodes.requireStillMember(node);
    List<String> ids = new ArrayList<>();
    for (RedisConnection master : masters) {
      ServerInfo info = new ServerInfo(master);
      target.requireSameMasters(info);
      if (info.hasReplaced(firstInfos.computeIfAbsent(master.url(), url -> info))) {
        throw ChangesLostException.ofReplaced(master.url());
      }
      evictions.check(master.url(), info);
      ids.addAll(info.identities());
    }
    if (!ids.equals(announcedIds)) {
      announce(ids);
    }
    List<String> sources = CopyLoops.importSources(node, report);
    long deadlineNanos = System.nanoTime() + patienceNanos;
    while (sources.contains(ImportHealth.UNKNOWN_SOURCE)) {
      if (System.nanoTime() - deadlineNanos >= 0) {
        throw new IOException(
            "an import is running, and this node cannot tell whether "
                + target.firstMaster()
                + " is its source; stop it, or try again at the node that cartwheel import status names,"
                + " if that is newer than 1.0.0");
      }
      Retries.sleep(TimeUnit.NANOSECONDS.toMillis(INTERVAL_NANOS));
      sources = CopyLoops.importSources(node, report);
    }
    if (!Collections.disjoint(ids, sources)) {
      throw new IOException(
          target.firstMaster()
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
    guard.write(key, onConflict, checked());
  }

  @Override
  public void expectOverwrites(int database, List<byte[]> names) throws IOException {
    guard.expect(database, names);
  }

  @Override
  public void write(RdbRecord.Library library, OnConflict onConflict) throws IOException {
    checked().write(library, onConflict);
  }

  @Override
  public boolean lacks(RdbRecord.Key key) throws IOException {
    return checked().lacks(key);
  }

  @Override
  public void flush() throws IOException {
    checked().flush();
  }

  @Override
  public void finish() throws IOException {
    sink.flush();
    requireIntact();
  }

  /** The last writes count only if they have reached the current masters. */
  @Override
  public void requireIntact() throws IOException {
    check(ANNOUNCEMENT_NANOS);
    target.requireStableSlots();
  }

  @Override
  public void close() throws IOException {
    resources.close();
  }
}
