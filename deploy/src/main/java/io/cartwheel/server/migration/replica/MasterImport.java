package io.cartwheel.server.migration.replica;

import io.cartwheel.cluster.ring.Position;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.rdb.RdbException;
import io.cartwheel.resp.rdb.RdbReader;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.SlotOwner;
import io.cartwheel.server.migration.live.KeyName;
import io.cartwheel.server.migration.live.KeyNameFile;
import io.cartwheel.server.migration.live.Throttle;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.migration.sink.BatchSink;
import io.cartwheel.server.migration.sink.BatchWriter;
import io.cartwheel.server.migration.sink.ImportTarget;
import io.cartwheel.server.migration.sink.Transfer;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Imports the keys of one master: its snapshot if the stored position cannot be continued, and then
 * its commands. A position has an offset only once the snapshot is applied, and the keys that it
 * did not bring are removed.
 */
final class MasterImport {
  /** A source that drops every link before the import has caught up is not burdened for ever. */
  private static final int MAX_SNAPSHOTS_IN_A_ROW = 10;

  private static final int THROTTLE_KEYS = 100;

  private final ImportTarget target;
  private final String stream;
  private final Translator translator;
  private final ReplicaOptions options;
  private final Report report;

  private volatile ServerUrl master;
  private volatile @Nullable Receiver receiver;

  /** Null until the snapshot is applied. */
  private volatile @Nullable StreamOffset settled;

  private int snapshotsInARow;

  MasterImport(
      ImportTarget target,
      String stream,
      ServerUrl master,
      Translator translator,
      ReplicaOptions options) {
    this.target = target;
    this.stream = stream;
    this.master = master;
    this.translator = translator;
    this.options = options;
    this.report = target.report();
  }

  /** How far the cluster has the master's data; null during a snapshot. From any thread. */
  @Nullable StreamOffset settled() {
    return settled;
  }

  long spooledBytes() {
    Receiver current = receiver;
    return current == null ? 0 : current.spooledBytes();
  }

  /** Tells where the master is now. From any thread. */
  void onMaster(ServerUrl url) throws IOException {
    master = url;
    Receiver current = receiver;
    if (current != null) {
      current.followMaster();
    }
  }

  /** Runs until it fails or is interrupted. */
  void run(Snapshots snapshots) throws IOException {
    for (Retries retries = new Retries(); ; retries.pause()) {
      try {
        options.guard().awaitIfRefused(stream, this::asMasters);
        followOneLink(snapshots);
      } catch (BatchWriter.OvertakenException e) {
        // A predecessor's last batch has come late. If the job is closed, the next read throws.
      }
    }
  }

  private void followOneLink(Snapshots snapshots) throws IOException {
    BatchWriter writer = target.stream(stream);
    try (writer;
        Receiver link =
            new Receiver(() -> master, options.psyncCommand(), options.spool(), report)) {
      receiver = link;
      resume(writer, link, snapshots);
    } finally {
      settled = null;
    }
  }

  private List<SlotOwner> asMasters() {
    return List.of(new SlotOwner(master, translator.slots(), List.of()));
  }

  private boolean admitsSnapshotOf(Receiver.Feed feed) throws IOException {
    try {
      return options
          .guard()
          .admits(stream, List.of(stream), asMasters(), List.of(LossGuard.identityOf(feed.server)));
    } catch (LinkException | ErrorReplyException e) {
      if (e instanceof ErrorReplyException error && !error.isTransient()) {
        throw e;
      }
      return false;
    }
  }

  private void resume(BatchWriter writer, Receiver link, Snapshots snapshots) throws IOException {
    Status.Line stored = writer.firstPosition();
    link.start(
        stored.has("offset") ? new StreamOffset(stored.text("id"), stored.number("offset")) : null);
    BatchSink sink =
        new BatchSink(writer, options.limits(), options.sortSpace(), report)
            .reportingTo(options.kept().get());
    while (true) {
      Receiver.Feed feed = link.nextFeed();
      try {
        if (feed.hasSnapshot && !admitsSnapshotOf(feed)) {
          return;
        }
        int database = (int) stored.number("db");
        if (feed.hasSnapshot) {
          try (KeyNameFile names = new KeyNameFile(options.sortSpace())) {
            database = load(feed, writer, sink, names, snapshots);
          }
          // A successor that finds an offset cannot discover the snapshot's problems again.
          options.progress().flush();
        } else {
          snapshots.onResumed(stream, stored);
        }
        CommandApplier.Master of =
            new CommandApplier.Master(
                stream, () -> master, link::isStreaming, translator, options, report);
        try (CommandApplier applier =
            new CommandApplier(feed, database, writer, sink::position, of)) {
          if (feed.hasSnapshot) {
            applier.storePosition();
          }
          follow(applier, link, feed);
        }
        writer.apply(List.of(BatchWriter.Step.moveTo(sink::position)));
        return;
      } catch (Receiver.SupersededException e) {
        settled = null;
      }
    }
  }

  /** Applies the snapshot, and returns the database that the stream after it begins in. */
  private int load(
      Receiver.Feed feed,
      BatchWriter writer,
      BatchSink sink,
      KeyNameFile names,
      Snapshots snapshots)
      throws IOException {
    if (++snapshotsInARow > MAX_SNAPSHOTS_IN_A_ROW) {
      throw new IOException(
          "%s has sent %d snapshots, and the import never caught up; raise --spool-size, and repl-backlog-size there"
              .formatted(master, MAX_SNAPSHOTS_IN_A_ROW));
    }
    sink.beginFullCopy();
    Transfer transfer = new Transfer(sink, report);
    Throttle throttle = new Throttle(options.keysPerSecond());
    int database = 0;
    long keys = 0;
    long imported = 0;
    Set<String> libraries = new HashSet<>();
    int keysAtOnce = throttle.batchKeys(THROTTLE_KEYS);
    try {
      RdbReader reader = new RdbReader(feed.spool.snapshot(), translator.maxValueBytes());
      reader.versionWarning().ifPresent(report::warn);
      for (RdbRecord record = reader.next(); record != null; record = reader.next()) {
        switch (record) {
          case RdbRecord.Key key -> {
            if (keys % keysAtOnce == 0) {
              throttle.admit(keysAtOnce);
            }
            imported += copy(key, transfer, names);
            keys++;
          }
          case RdbRecord.Library library -> {
            libraries.add(ImportedLibraries.hashOf(library.code()));
            options.libraries().beforeLoad(stream, writer, List.of(library.code()));
            transfer.copy(library, options.onConflict());
          }
          case RdbRecord.Skipped skipped when skipped.equals(RdbRecord.Skipped.SLOT_IMPORT) -> {
            // No loss: those keys are imported from the master that still owns their slots.
          }
          case RdbRecord.Skipped skipped -> report.onSkipped(skipped);
          case RdbRecord.Auxiliary field when field.name().equals("lua") ->
              writer.callRepeatable(List.of(List.of("SCRIPT", "LOAD", field.value())));
          case RdbRecord.Auxiliary field when field.name().equals("repl-stream-db") ->
              database = (int) RedisNumbers.parseLong(field.value()).orElse(0);
          case RdbRecord.Auxiliary _ -> {}
        }
      }
    } catch (Receiver.SupersededException | BatchWriter.OvertakenException e) {
      // The next snapshot brings these keys again.
      report.advance(-imported, -keys);
      throw e;
    } catch (RdbException e) {
      throw new IOException(
          "the snapshot of " + master + " cannot be read: " + e.getMessage() + "; try --mode scan",
          e);
    }
    // The receiver may not yet have seen the end of the snapshot.
    feed.spool.snapshot().transferTo(OutputStream.nullOutputStream());
    sink.endFullCopy();
    options.libraries().retainOnly(stream, writer, libraries);
    snapshots.onApplied(
        stream, imported, (number, listed) -> names.absent(number, inOwnSlots(listed)), transfer);
    return database;
  }

  private List<byte[]> inOwnSlots(List<byte[]> names) {
    return names.stream().filter(name -> translator.slots().get(Position.slotOf(name))).toList();
  }

  /**
   * Copies also a key whose time has passed: its renewal may be in the stream.
   *
   * @return 1 if the key is selected, else 0
   */
  private int copy(RdbRecord.Key key, Transfer transfer, KeyNameFile names) throws IOException {
    boolean isImported = translator.imports(key.database(), key.name());
    if (isImported) {
      transfer.copy(key, options.onConflict());
      options.copied().onCopied(KeyName.of(key.database(), key.name()), key.kind());
      if (options.extraKeys().needsSourceKeys()) {
        names.add(key.database(), key.name());
      }
    }
    int imported = isImported ? 1 : 0;
    report.advance(imported, 1);
    return imported;
  }

  /** Returns if a new snapshot is needed. */
  private void follow(CommandApplier applier, Receiver link, Receiver.Feed feed)
      throws IOException {
    do {
      link.onApplied(feed, applier.appliedOffset());
      settled = new StreamOffset(feed.replicationId, applier.settledOffset());
      snapshotsInARow = applier.isIdle() ? 0 : snapshotsInARow;

    } while (applier.applyNext());
  }
}
