package io.cartwheel.server.backup;

import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.server.backup.RestoreOptions.Kind;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.backup.RestorePosition.Run;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerUrl;
import java.io.IOException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Writes a backup, or one part of it, to a cluster of which it is given one node. It knows no
 * address of the original.
 */
public final class RestoreJob {
  private final Repository repository;
  private final ServerUrl url;
  private final RestoreOptions options;
  private final RingPart part;
  private final Listener listener;
  private final PathChoice choice;
  private final String id = UUID.randomUUID().toString();

  /** Whether this run may write: it is undivided, the first part, or has been let in by that. */
  private boolean hasJoined;

  /** Whether it is a further part that has restored its keys, and only waits for the others. */
  private boolean awaitsReceipt;

  public RestoreJob(
      Repository repository, ServerUrl target, RestoreOptions options, Listener listener) {
    this.repository = repository;
    this.url = target;
    this.options = options;
    this.part = options.part();
    this.listener = listener;
    this.choice = new PathChoice(listener, options.selectsAll());
  }

  /**
   * Changes nothing in the target unless the backup is whole and passes the {@link RestorePlan}.
   * Keys that the target refuses are named to the listener, and counted as failed. A part returns
   * when all parts are complete, with the sum of their counts.
   */
  public Counts run(String backup) throws IOException {
    BackupSelection selection = BackupSelection.verified(repository, backup, options, listener);
    RestorePosition start;
    UnfitKeys unfit;
    try (RedisConnection target = RedisConnection.open(url)) {
      PositionStore positions = new PositionStore(target, part, id);
      RestorePlan.Start plan = new RestorePlan(selection, positions, listener).make();
      start = plan.position();
      unfit = plan.verdict().unfit();
      if (part.isFirst() || start.run().session() != null) {
        positions.takeOver(start);
      }
    }
    hasJoined = part.isFirst() || start.chunk() != RestorePosition.PREPARING;
    FlushWatch flushes = selection.ofAllParts().newFlushWatch(listener);
    RestorePosition end;
    try {
      end = persist(selection, unfit, start, flushes);
    } catch (PositionStore.TakenOverException e) {
      throw e;
    } catch (IOException | MalformedException e) {
      // The users that the first part restores can take this one's rights away.
      String text =
          awaitsReceipt
              ? "this part is restored, but cannot ask about the others: %s; see the output of part 1"
              : "the restore is unfinished: %s; --resume continues it";
      throw new IOException(text.formatted(e.getMessage()), e);
    }
    flushes.warnOfUnknown(end.run().beganMillis());
    String flush = flushes.harmfulAfter(end.run().beganMillis());
    if (flush != null) {
      throw new IOException(
          "the restore has written its %d keys, but a %s ran meanwhile, and may have deleted some; restore again with --overwrite or --replace"
              .formatted(end.counts().written(), flush));
    }
    return end.counts();
  }

  /**
   * Makes the checks of {@link #run}, lists its changes of definitions, and counts its changes of
   * keys. It writes nothing.
   */
  public Forecast dryRun(String backup) throws IOException {
    BackupSelection selection = BackupSelection.verified(repository, backup, options, listener);
    try (RedisConnection target = RedisConnection.open(url)) {
      RestorePlan.Start plan =
          new RestorePlan(selection, new PositionStore(target, part, id), listener).make();
      return new Forecaster(selection, plan.verdict(), target)
          .count(plan.position().run().mode(), listener);
    }
  }

  /** Goes on from the stored position after each failure that may pass, while that advances. */
  private RestorePosition persist(
      BackupSelection selection, UnfitKeys unfit, RestorePosition start, FlushWatch flushes)
      throws IOException {
    Retries retries = new Retries();
    @Nullable RestorePosition last = null;
    while (true) {
      try (RedisConnection target = RedisConnection.open(url)) {
        PositionStore positions = new PositionStore(target, part, id);
        RestoreParts parts = new RestoreParts(positions, flushes, listener);
        if (!hasJoined) {
          parts.join(start);
          hasJoined = true;
        }
        RestorePosition position = positions.loadOwn();
        retries = position.withWindow(null).equals(last) ? retries : new Retries();
        last = position.withWindow(null);
        return new Attempt(selection, unfit, positions, parts, flushes).from(position);
      } catch (LinkException | ErrorReplyException | RetryException e) {
        if (e instanceof ErrorReplyException error && !error.isTransient()) {
          throw e;
        }
        listener.note("trying again: " + e.getMessage());
        retries.awaitRetry(e);
      }
    }
  }

  /** The steps of a restore, on one connection to the target. */
  private final class Attempt {
    private final BackupSelection selection;
    private final UnfitKeys unfit;
    private final PositionStore positions;
    private final RestoreParts parts;
    private final FlushWatch flushes;
    private final RedisConnection target;

    Attempt(
        BackupSelection selection,
        UnfitKeys unfit,
        PositionStore positions,
        RestoreParts parts,
        FlushWatch flushes) {
      this.selection = selection;
      this.unfit = unfit;
      this.positions = positions;
      this.parts = parts;
      this.flushes = flushes;
      this.target = positions.target();
    }

    /** Returns the final position, which for a part is the sum of all. */
    RestorePosition from(RestorePosition stored) throws IOException {
      RestorePosition position = stored;
      if (position.chunk() == RestorePosition.PREPARING && part.isFirst()) {
        position = defined(position);
      }
      RestorePosition.Window interrupted = position.window();
      if (interrupted != null) {
        PageWindows.settle(interrupted, selection, url);
        choice.onSettled(interrupted.segments());
        position = position.withWindow(null);
        positions.store(position);
      }
      if (position.chunk() == RestorePosition.PREPARING) {
        long undeleted =
            position.run().mode() == Mode.REPLACE
                ? new TargetKeys(target, options).delete(positions, unfit, listener)
                : 0;
        position = position.at(0, 0, false, new Counts(0, 0, 0, undeleted));
        positions.store(position);
      }
      flushes.poll(target);
      if (position.chunk() != RestorePosition.FINISHED) {
        position = position.at(RestorePosition.FINISHED, 0, false, loadKeys(position));
      }
      return part.isWhole() ? complete(position) : completeWithOthers(position);
    }

    private DefinitionLoader definitions(Run run) throws IOException {
      return new DefinitionLoader(
          target,
          selection.definitions().toRestore(run.skipped(), target),
          run.mode() == Mode.MERGE,
          listener);
    }

    /** What the target may refuse comes first, before any key is deleted. */
    private RestorePosition defined(RestorePosition position) throws IOException {
      if (position.run().isStarted()) {
        return position;
      }
      Run run = part.isWhole() ? position.run() : parts.awaitVerified(position);
      DefinitionLoader definitions = definitions(run);
      if (options.restores(Kind.KEYSPACES, run.skipped())) {
        definitions.loadKeyspaces();
      }
      if (options.restores(Kind.FUNCTIONS, run.skipped())) {
        if (run.mode() == Mode.REPLACE) {
          Retries.call(target, "FUNCTION", "FLUSH");
        }
        definitions.loadFunctions();
      }
      if (options.restores(Kind.SCRIPTS, run.skipped())) {
        definitions.loadScripts();
      }
      return part.isWhole() ? position : parts.start(position);
    }

    private Counts loadKeys(RestorePosition position) throws IOException {
      try (LoadConnections connections = new LoadConnections(url, position.counts(), listener);
          PageWindows pages = new PageWindows(target, connections, choice)) {
        try {
          return new KeyLoader(positions, connections, pages, selection, position)
              .load(unfit, flushes, listener);
        } catch (RetryException e) {
          choice.useCommands(String.valueOf(e.getMessage()));
          connections.drain(); // So that no command of this attempt overtakes the next.
          throw e;
        }
      }
    }

    private RestorePosition completeWithOthers(RestorePosition own) throws IOException {
      positions.store(own);
      listener.note(
          "part %s has restored its %d keys; the restore is complete when all parts have"
              .formatted(part, own.counts().written()));
      if (part.isFirst()) {
        return complete(parts.awaitFinished(own));
      }
      awaitsReceipt = true;
      RestorePosition sum = parts.awaitReceipt(own);
      flushes.poll(target);
      positions.clear();
      return sum;
    }

    private RestorePosition complete(RestorePosition sum) throws IOException {
      flushes.poll(target); // Before the users, which can take this connection's rights away.
      positions.loadOwn();
      if (options.restores(Kind.USERS, sum.run().skipped())) {
        DefinitionLoader definitions = definitions(sum.run());
        definitions.loadUsers(false);
        definitions.loadUsers(true);
      }
      try {
        if (!part.isWhole()) {
          positions.storeReceipt(sum);
        }
        positions.clear();
      } catch (IOException e) {
        // The connection's own user may just have lost the right. Clearing earlier would leave no
        // way to resume the last step.
        listener.note("all is restored, but the target still has the position: " + e.getMessage());
      }
      return sum;
    }
  }
}
