package io.cartwheel.server.migration.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.site.ReadOnlyKeys;
import io.cartwheel.resp.rdb.RdbReader;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.TargetLimits;
import io.cartwheel.server.migration.live.BetweenPages;
import io.cartwheel.server.migration.live.ExtraKeys;
import io.cartwheel.server.migration.live.FullCopy;
import io.cartwheel.server.migration.live.ImportPolicy;
import io.cartwheel.server.migration.live.KeyNameFile;
import io.cartwheel.server.migration.live.KeyVisitor;
import io.cartwheel.server.migration.live.Shard;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.KeySink;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.Selection;
import io.cartwheel.server.migration.sink.ServerSink;
import io.cartwheel.server.migration.sink.SortSpace;
import io.cartwheel.server.migration.sink.Transfer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Imports a snapshot or an append-only file, after checking all of it.
 *
 * <p>Commands are never sent to the target. There, FLUSHALL would delete the target's own keys,
 * INCR would add to them, and a RENAME could cross the selection. They are replayed on a {@link
 * ScratchNode} instead, whose keys are then copied like those of a snapshot. That also makes an
 * interrupted import safe to repeat.
 */
public final class FileImport {
  private static final String VALKEY_AS_REDIS = "7.2.4";

  /**
   * What to import, and how; {@code temporaryDirectory} is for the scratch node and for sorting.
   */
  public record Options(
      Path path,
      Selection selection,
      OnConflict onConflict,
      TargetLimits limits,
      Path temporaryDirectory) {
    public SortSpace sortSpace() {
      return new SortSpace(temporaryDirectory, () -> true);
    }
  }

  private final Options options;
  private final ScratchNode.Starter starter;
  private final Report report;
  private final int maxValueBytes;

  /** Of the server that has written the snapshot; empty without one. */
  private String redisVersion = "";

  private boolean hasSlotInfo;
  private long copiedKeys;

  /** Null in a run that writes nothing. */
  private @Nullable ImportPolicy extraKeys;

  public FileImport(Options options, ScratchNode.Starter starter, Report report) {
    this.options = options;
    this.starter = starter;
    this.report = report;
    this.maxValueBytes = options.limits.maxValueBytes();
  }

  /** Makes the import warn of the cluster's selected keys that the file lacks, or delete them. */
  public void handlingExtraKeysOf(ServerUrl cluster, boolean deletes) {
    Shard.Options listing = new Shard.Options(options.selection, maxValueBytes, false, 0);
    extraKeys =
        new ImportPolicy(
            new ExtraKeys(() -> cluster, listing, report),
            deletes ? ImportPolicy.OnExtra.FORCE : ImportPolicy.OnExtra.WARN,
            report);
  }

  /** Whether the imported file had the sizes of hash slots, which older servers do not save. */
  public boolean isFromRedisCluster() {
    return hasSlotInfo;
  }

  /** Runs on the caller's thread; an interrupt cancels it. */
  public void run(KeySink.Opener target) throws IOException {
    List<SavedFile> files = check(SourceFiles.filesOf(options.path));
    if (extraKeys != null) {
      extraKeys.beforeFirstWrite();
    }
    if (files.stream().anyMatch(SavedFile::hasCommands)) {
      try (ScratchNode node =
          ScratchNode.start(starter, options.temporaryDirectory, options.limits)) {
        replay(files, node.url());
        copyFrom(node.url(), target);
      }
    } else {
      copySnapshots(files, target);
    }
  }

  /** Makes a trial run if the selection allows a key that the target may not write. */
  public void requireWritable(ReadOnlyKeys readOnly) throws IOException {
    String refusal = options.selection.refusalBy(readOnly);
    if (refusal != null && extraKeys != null && extraKeys.deletes()) {
      throw readOnlyFailure(refusal);
    } else if (refusal != null) {
      new FileImport(options, starter, new Report(problem -> {}, warning -> {}))
          .run(() -> new WritableCheck(readOnly));
    }
  }

  private static IOException readOnlyFailure(String refusal) {
    return new IOException(
        "nothing was imported, because "
            + refusal
            + "; move the home here, or select other keys with --match or --db");
  }

  private record WritableCheck(ReadOnlyKeys readOnly) implements KeySink {
    @Override
    public void write(RdbRecord.Key key, OnConflict onConflict) throws IOException {
      String refusal = readOnly.refusalOf(key.database(), key.name());
      if (refusal != null) {
        throw readOnlyFailure(refusal);
      }
    }

    @Override
    public void write(RdbRecord.Library library, OnConflict onConflict) {}
  }

  private List<SavedFile> check(List<Path> paths) throws IOException {
    long totalBytes = 0;
    for (Path path : paths) {
      if (Files.exists(path) && !Files.isRegularFile(path)) {
        throw new IOException(path + " is not a regular file, and has to be read twice");
      }
      totalBytes += Files.size(path);
    }
    if (totalBytes == 0) {
      throw new IOException(options.path + " is empty");
    }
    report.beginFileStage("checking", totalBytes);
    List<SavedFile> files = new ArrayList<>();
    for (Path path : paths) {
      boolean isLast = files.size() == paths.size() - 1;
      SavedFile file = SavedFile.check(path, isLast, maxValueBytes, report);
      if (file.soundBytes() < file.sizeBytes()) {
        report.add(
            Problem.general(
                Problem.Reason.INCOMPLETE,
                "%s ends in an incomplete command or transaction; the %d bytes from offset %d are left out"
                    .formatted(path, file.sizeBytes() - file.soundBytes(), file.soundBytes())));
      }
      files.add(file);
    }
    return files;
  }

  private void copySnapshots(List<SavedFile> files, KeySink.Opener target) throws IOException {
    report.beginFileStage("copying", files.stream().mapToLong(SavedFile::snapshotBytes).sum());
    try (KeySink sink = target.open();
        KeyNameFile names = new KeyNameFile(options.sortSpace())) {
      Transfer transfer = new Transfer(sink, report);
      for (SavedFile file : files) {
        readSnapshot(
            file,
            transfer,
            key -> {
              if (options.selection.includes(key.database(), key.name())) {
                copy(key, transfer, names);
              }
            });
      }
      finish(transfer, names);
    }
  }

  /** An expired key counts as one that the source lacks. */
  private void copy(RdbRecord.Key key, Transfer transfer, KeyNameFile names) throws IOException {
    if (transfer.copyUnlessExpired(key, options.onConflict)) {
      copiedKeys++;
      if (extraKeys != null && extraKeys.needsSourceKeys()) {
        names.add(key.database(), key.name());
      }
    }
  }

  private void finish(Transfer transfer, KeyNameFile names) throws IOException {
    transfer.flush();
    if (extraKeys != null) {
      extraKeys.afterCopy(
          new FullCopy(copiedKeys, names, transfer, BetweenPages.NOTHING, report),
          enough -> copiedKeys);
    }
  }

  private void readSnapshot(SavedFile file, Transfer libraries, KeyVisitor keys)
      throws IOException {
    file.readSnapshot(
        maxValueBytes,
        report,
        record -> {
          switch (record) {
            case RdbRecord.Key key -> keys.visit(key);
            case RdbRecord.Library library -> libraries.copy(library, options.onConflict);
            case RdbRecord.Auxiliary field when field.name().matches("(redis|valkey)-ver") -> {
              // Valkey's own numbers say nothing about its likeness to Redis.
              redisVersion =
                  field.name().equals("redis-ver")
                      ? new String(field.value(), ISO_8859_1)
                      : VALKEY_AS_REDIS;
            }
            case RdbRecord.Auxiliary field ->
                hasSlotInfo |= field.name().equals(RdbReader.SLOT_INFO);
            case RdbRecord.Skipped skipped -> report.onSkipped(skipped);
          }
        });
  }

  /** All keys take part, selected or not: a command can make a selected key from another. */
  private void replay(List<SavedFile> files, ServerUrl node) throws IOException {
    report.beginFileStage("replaying", files.stream().mapToLong(SavedFile::soundBytes).sum());
    Report scratch =
        new Report(
            problem -> {
              byte[] key = problem.key();
              if (key == null || options.selection.includes(problem.database(), key)) {
                report.add(problem);
              }
            },
            report::warn);
    for (SavedFile file : files) {
      try (KeySink sink = ServerSink.open(node, options.sortSpace(), scratch)) {
        Transfer transfer = new Transfer(sink, scratch);
        readSnapshot(
            file, transfer, key -> transfer.copy(ExpiryShift.forward(key), OnConflict.REPLACE));
        transfer.flush();
      }
      try (RedisConnection connection = RedisConnection.open(node)) {
        new Replay(connection, redisVersion, scratch).run(file, maxValueBytes, report);
      }
    }
  }

  private void copyFrom(ServerUrl node, KeySink.Opener target) throws IOException {
    try (Shard shard =
            Shard.open(node, new Shard.Options(options.selection, maxValueBytes, true, 0));
        KeySink sink = target.open();
        KeyNameFile names = new KeyNameFile(options.sortSpace())) {
      Transfer transfer = new Transfer(sink, report);
      report.beginStage("copying", shard.keyCount());
      for (RdbRecord.Library library : shard.libraries(report)) {
        transfer.copy(library, options.onConflict);
      }
      shard.readAll(report, key -> copy(ExpiryShift.back(key), transfer, names));
      finish(transfer, names);
    }
  }
}
