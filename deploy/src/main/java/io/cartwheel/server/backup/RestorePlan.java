package io.cartwheel.server.backup;

import io.cartwheel.cluster.site.ReadOnlyKeys;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.backup.RestoreOptions.Kind;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.backup.RestorePosition.Run;
import io.cartwheel.server.backup.RestorePosition.Session;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.TargetSite;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Checks that a backup fits its target, and finds where its restore starts. It writes nothing. */
final class RestorePlan {
  private final BackupSelection selection;
  private final RestoreOptions options;
  private final PositionStore positions;
  private final RedisConnection target;
  private final Listener listener;

  /** Whether the target has a position that this run continues. */
  private boolean isResumed;

  RestorePlan(BackupSelection selection, PositionStore positions, Listener listener) {
    this.selection = selection;
    this.options = selection.options();
    this.positions = positions;
    this.target = positions.target();
    this.listener = listener;
  }

  /** Where the restore starts, and which keys it leaves out. */
  record Start(RestorePosition position, TargetCheck.Verdict verdict) {}

  /** Tells the listener what is going to change. */
  Start make() throws IOException {
    if (!options.selectsAll() && selection.first(any -> true) == null) {
      listener.note(
          "warning: the selection by "
              + (options.isOneKey() ? "--key-name" : "--prefix")
              + " and --db matches no key of "
              + (options.part().isWhole() ? "the backup" : "this part"));
    }
    requireFit(selection.manifest());
    RestorePosition start = start(selection.job(), selection.newFlushWatch(listener));
    Run run = start.run();
    requireWritable(run);
    // The interrupted run has passed this check, and may have deleted keys since.
    boolean skipsUnfit = options.skipsUnfit() || isResumed;
    TargetCheck.Verdict verdict =
        new TargetCheck(selection, target, listener).run(start, skipsUnfit);
    if (run.mode() == Mode.OVERWRITE && options.intoDatabase() == null) {
      listener.note(
          "warning: counters and fencing tokens go back to their values in the backup, so their numbers can be handed out twice");
    }
    DefinitionChanges changes =
        new DefinitionChanges(selection.definitions().toRestore(run.skipped(), target), run.mode());
    for (Kind kind : Kind.values()) {
      boolean isAhead =
          kind == Kind.USERS || (start.chunk() == RestorePosition.PREPARING && !run.isStarted());
      List<String> lines =
          isAhead && options.restores(kind, run.skipped()) ? changes.of(kind, target) : List.of();
      if (!lines.isEmpty()) {
        String name = kind.name().toLowerCase(Locale.ROOT);
        listener.note("changes of " + name + " (--skip " + name + " leaves them alone):");
        lines.forEach(line -> listener.note("  " + line));
      }
    }
    return new Start(start, verdict);
  }

  private void requireWritable(Run run) throws IOException {
    ReadOnlyKeys readOnly = TargetSite.readOnlyKeys(target);
    String refusal = null;
    if (!readOnly.isEmpty()) {
      StoredPart found =
          selection.first(part -> readOnly.refusalOf(part.database(), part.key()) != null);
      if (found != null) {
        refusal = readOnly.refusalOf(found.database(), found.key());
      } else if (run.mode() == Mode.REPLACE) {
        refusal = new TargetKeys(target, options).refusalToDelete(readOnly);
      }
    }
    if (refusal != null) {
      throw new IOException(
          "nothing was restored, because "
              + refusal
              + "; move the home here, or select other keys with --prefix or --db");
    }
    if (options.restores(Kind.KEYSPACES, run.skipped()) && TargetSite.isLinked(target)) {
      requireNoNewLevel();
    }
  }

  /** A keyspace that stops being eventual at a site takes no writes until it has a home. */
  private void requireNoNewLevel() throws IOException {
    List<KeyspaceLine> present =
        KeyspaceLine.parse(Replies.text(target.call("RING", "KEYSPACE", "LIST")).lines().toList());
    for (KeyspaceLine line : KeyspaceLine.parse(selection.definitions().keyspaces())) {
      if (!line.isEventual()
          && present.stream()
              .noneMatch(there -> there.name().equals(line.name()) && !there.isEventual())) {
        throw new IOException(
            "nothing was restored, because keyspace "
                + line.name()
                + " is not eventual in the backup; give it that consistency and a home here, or pass --skip keyspaces");
      }
    }
  }

  private void requireFit(Manifest manifest) throws IOException {
    int version = manifest.facts().clusterVersion();
    if (version > RingInfo.of(target).clusterVersion()) {
      throw new IOException(
          "the backup is of cluster version " + version + "; upgrade the target first");
    }
    for (int database : manifest.facts().keys().keySet()) {
      int written = options.targetOf(database);
      if (options.selects(database) && target.ask("SELECT", written) instanceof Reply.Error e) {
        throw new IOException(
            "the backup has keys %s database %s, but the target answers: %s; see --db and --into-db"
                .formatted(written == database ? "in" : "for", written, e.text()));
      }
    }
    target.call("SELECT", 0);
  }

  private RestorePosition start(String job, FlushWatch flushes) throws IOException {
    long beganMillis = flushes.requireNone(target);
    RestorePosition own = positions.load(options.part().number());
    RestorePosition stored = own != null && counts(own) ? own : null;
    boolean isSameJob = stored != null && stored.run().job().equals(job);
    boolean hasKeys = new TargetKeys(target, options).exist();
    if (options.resumes() && stored != null) {
      if (isSameJob && (options.mode() == Mode.EMPTY || options.mode() == stored.run().mode())) {
        isResumed = true;
        return resumed(stored, hasKeys, flushes)
            .with(stored.run().resumedBy(positions.run(), options.skipped(), beganMillis));
      } else if (hasKeys) {
        throw new IOException(stored.run().mismatch());
      }
    }
    if (hasKeys && options.mode() == Mode.EMPTY) {
      throw new IOException(
          "the target has data; nothing was restored. "
              + (isSameJob ? "--resume continues its unfinished restore, " : "")
              + "--merge keeps its keys and adds the others, --replace deletes them first,"
              + " --overwrite replaces only those that the backup has");
    }
    RingPart part = options.part();
    Session session =
        part.isFirst() && !part.isWhole() ? new Session(positions.run(), false) : null;
    Set<Kind> skipped = new KeptDefinitions(selection, target, listener).toSkip(hasKeys);
    RestorePosition fresh =
        RestorePosition.beginning(
            new Run(job, positions.run(), options.mode(), skipped, beganMillis, session));
    // A restore that is begun again overwrites the keys of the interrupted window, so it settles
    // it. That holds for a further part too, whose session the first part may have replaced.
    boolean overwrites = options.mode() == Mode.EMPTY || options.mode() == Mode.REPLACE;
    return own != null && own.run().job().equals(job) && overwrites
        ? fresh.withWindow(own.window())
        : fresh;
  }

  private RestorePosition resumed(RestorePosition stored, boolean hasKeys, FlushWatch flushes)
      throws IOException {
    long beganMillis = stored.run().beganMillis();
    String flush = beganMillis == 0 ? null : flushes.harmfulAfter(beganMillis);
    if (flush != null) {
      listener.note("starting over, because a " + flush + " has run since the restore began");
    }
    // Without keys, the target may have been flushed by a node that has restarted since.
    boolean needsNone =
        stored.chunk() == RestorePosition.FINISHED && stored.counts().written() == 0;
    RestorePosition from =
        (hasKeys || needsNone) && flush == null
            ? stored
            : stored.at(RestorePosition.PREPARING, 0, false, Counts.NONE);
    listener.note("resuming after " + from.counts().written() + " keys");
    return from;
  }

  /**
   * A further part's position counts while its session lasts, and until the part has learned that
   * the restore is complete.
   */
  private boolean counts(RestorePosition own) throws IOException {
    if (options.part().isFirst()) {
      return true;
    }
    RestorePosition first = positions.load(1);
    RestorePosition lead = first != null ? first : positions.loadReceipt();
    return lead != null && lead.run().sharesSessionWith(own.run());
  }
}
