package io.cartwheel.server.migration.replica;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.migration.report.Report;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a replication link to one master, and copies what it sends to a spool at line speed,
 * because a source drops a replica that falls behind. After a broken link it asks for the rest of
 * what it has received, so a cut costs nothing while the source's backlog reaches back that far.
 */
final class Receiver implements Closeable {
  private static final Logger log = LoggerFactory.getLogger(Receiver.class);

  /** As often as a Redis replica. The source drops one that is silent for a minute. */
  private static final long ACK_MILLIS = 1_000;

  /** The source has begun anew, so the rest of a feed is of no use. */
  static final class SupersededException extends IOException {
    private static final long serialVersionUID = 1;

    SupersededException() {
      super("the source sends another snapshot");
    }
  }

  /** An unbroken part of the source's stream: a snapshot or none, and the commands after it. */
  static final class Feed {
    final Spool spool;
    final boolean hasSnapshot;
    final long firstOffset;

    /** A new ID after a failover is valid for all earlier offsets too. */
    volatile String replicationId;

    /** The master as it was just before the latest link; only its fields can be read. */
    volatile ServerInfo server;

    private volatile long appliedOffset;

    private Feed(Spool spool, ReplicationLink.Start start, ServerInfo server) {
      this.server = server;
      this.spool = spool;
      this.hasSnapshot = start.hasSnapshot();
      this.firstOffset = start.offset().offset();
      this.replicationId = start.offset().replicationId();
    }
  }

  private final Supplier<ServerUrl> master;
  private final String psyncCommand;
  private final SpoolSpace space;
  private final Report report;
  private final Thread thread = new Thread(this::run, "import-receiver");

  /** What has been received without a gap; null if a snapshot is needed. For the thread. */
  private @Nullable StreamOffset received;

  private volatile @Nullable Feed feed;
  private @Nullable Feed taken;
  private @Nullable RedisConnection connection;
  private @Nullable IOException failure;
  private volatile boolean isStreaming;

  Receiver(Supplier<ServerUrl> master, String psyncCommand, SpoolSpace space, Report report) {
    this.master = master;
    this.psyncCommand = psyncCommand;
    this.space = space;
    this.report = report;
  }

  /**
   * @param from null to begin with a snapshot
   */
  void start(@Nullable StreamOffset from) {
    received = from;
    thread.setDaemon(true);
    thread.start();
  }

  /** Waits for a feed that has not been returned before. */
  synchronized Feed nextFeed() throws IOException {
    while (failure == null && (feed == null || feed == taken)) {
      await(0);
    }
    if (failure != null) {
      throw failure;
    }
    taken = feed;
    return Objects.requireNonNull(feed);
  }

  /** The source is told what is applied and not what is received, so that its WAIT is truthful. */
  synchronized void onApplied(Feed of, long offset) {
    if (of.appliedOffset != offset) {
      of.appliedOffset = offset;
      notifyAll();
    }
  }

  /** Whether the link is up, and past any snapshot. */
  boolean isStreaming() {
    return isStreaming;
  }

  long spooledBytes() {
    Feed current = feed;
    return current == null ? 0 : current.spool.backlogBytes();
  }

  /** Drops a link to any other server than the master, rather than wait for it to time out. */
  synchronized void followMaster() throws IOException {
    if (connection != null && !connection.url().equals(master.get())) {
      connection.close();
    }
  }

  private void run() {
    try {
      for (Retries retries = new Retries(); ; retries.pause()) {
        StreamOffset before = received;
        linkOnce();
        retries = Objects.equals(before, received) ? retries : new Retries();
      }
    } catch (IOException e) {
      fail(e);
    } catch (RuntimeException e) { // The edge of the thread: the applier must not wait for ever.
      log.error("the replication link met a defect", e);
      fail(new IOException("internal error; see the log"));
    } finally {
      report.resumes(this);
    }
  }

  /** Returns when the link has broken, and throws if another attempt would not help. */
  private void linkOnce() throws IOException {
    ServerUrl url = master.get();
    try (RedisConnection opened = RedisConnection.open(url)) {
      adopt(opened);
      receive(new ReplicationLink(opened), url, new ServerInfo(opened));
    } catch (LinkException | ErrorReplyException e) {
      if (e instanceof ErrorReplyException error && !error.isTransient() && isFirstLink()) {
        throw new IOException(
            "%s refuses a replica (%s); use --mode scan, or --psync-command if PSYNC is renamed"
                .formatted(url, error.withoutArguments()),
            e);
      } else if (isStreaming && !Thread.currentThread().isInterrupted()) {
        log.warn("import: the link has broken: {}", FailureText.of(e));
      }
      report.waits(this, FailureText.of(e));
    } finally {
      isStreaming = false;
    }
  }

  private synchronized boolean isFirstLink() {
    return feed == null && received == null;
  }

  private synchronized void adopt(RedisConnection opened) throws IOException {
    if (failure != null) {
      throw failure;
    }
    connection = opened;
  }

  private void receive(ReplicationLink link, ServerUrl url, ServerInfo server) throws IOException {
    ReplicationLink.Start start = link.synchronize(psyncCommand, received);
    log.info("import: {} resync with {}", start.hasSnapshot() ? "full" : "partial", url);
    if (start.hasSnapshot() && received != null) {
      report.warn(
          "a partial resync was not possible, so all keys are copied again; the source has"
              + " restarted, or needs a larger repl-backlog-size");
    }
    Feed current = feedFor(start, server);
    report.resumes(this);
    if (start.hasSnapshot()) {
      received = null;
      link.receiveSnapshot(current.spool);
      current.spool.endSnapshot();
    }
    StreamOffset end = start.offset();
    received = end;
    isStreaming = true;
    Thread acks = new Thread(() -> acknowledge(link, current), "import-acks");
    acks.setDaemon(true);
    acks.start();
    try {
      while (true) {
        end =
            new StreamOffset(
                end.replicationId(), end.offset() + link.receiveCommands(current.spool));
        received = end;
      }
    } finally {
      acks.interrupt();
    }
  }

  private synchronized Feed feedFor(ReplicationLink.Start start, ServerInfo server)
      throws IOException {
    if (failure != null) {
      throw failure;
    } else if (feed != null && !start.hasSnapshot()) {
      feed.replicationId = start.offset().replicationId();
      feed.server = server;
      return feed;
    } else if (feed != null) {
      feed.spool.abort(new SupersededException());
    }
    feed = new Feed(new Spool(space, this::onSpoolFull), start, server);
    notifyAll();
    return feed;
  }

  private void onSpoolFull() {
    report.warn(
        "the spool is full, so the source has to wait, and may drop the link; raise --spool-size,"
            + " or free disk space on the importing node");
  }

  /** On a thread of its own, since the receiving one waits while the spool is full. */
  private void acknowledge(ReplicationLink link, Feed of) {
    try {
      while (true) {
        long offset = of.appliedOffset;
        link.acknowledge(offset);
        synchronized (this) {
          if (of.appliedOffset == offset) {
            await(ACK_MILLIS);
          }
        }
      }
    } catch (IOException e) {
      log.debug("no more acknowledgements; the receiving thread handles a broken link", e);
    }
  }

  @SuppressWarnings("WaitNotInLoop") // The callers loop.
  private void await(long millis) throws InterruptedIOException {
    try {
      wait(millis);
    } catch (InterruptedException e) {
      throw new InterruptedIOException("cancelled");
    }
  }

  private synchronized void fail(IOException cause) {
    failure = failure == null ? cause : failure;
    notifyAll();
    try {
      if (feed != null) {
        feed.spool.abort(failure);
      }
      if (connection != null) {
        connection.close();
      }
    } catch (IOException e) {
      log.warn("import: cannot close the link or its spool: {}", FailureText.of(e));
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    fail(new InterruptedIOException("cancelled"));
  }
}
