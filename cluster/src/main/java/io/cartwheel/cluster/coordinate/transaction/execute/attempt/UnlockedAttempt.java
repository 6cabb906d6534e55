package io.cartwheel.cluster.coordinate.transaction.execute.attempt;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.read.bulk.Asking;
import io.cartwheel.cluster.coordinate.read.bulk.Need;
import io.cartwheel.cluster.coordinate.read.bulk.Outcome;
import io.cartwheel.cluster.coordinate.read.bulk.Outcome.Found;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Abort;
import io.cartwheel.cluster.coordinate.transaction.execute.context.BatchMember;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorMemory;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorShard;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Turns;
import io.cartwheel.cluster.coordinate.transaction.execute.run.CommandRunner;
import io.cartwheel.cluster.coordinate.transaction.execute.run.Run;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.AttemptClock;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.KeySources;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.Workspace;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a transaction that only reads, without any lock: reads the keys, runs the body,
 * and then reads their versions again. If none has changed, all keys had what was read at one
 * moment between the two reads. This is the double collect of Afek and others, "Atomic Snapshots of
 * Shared Memory" (1993). On its shard's loop only, except for a body that has a thread.
 */
@NullMarked
public final class UnlockedAttempt extends Operation implements Run.Host {
  /** So many keys are handled within one turn of the loop. */
  public static final int MAX_KEYS = 1_024;

  public enum Why {
    /** A key has been written, or has expired, meanwhile. */
    CONFLICT,
    /** Too few owners of a key have answered. */
    UNCONFIRMED,
    /** The keys are too large, too many or of a lower level, or the body writes or publishes. */
    UNSUITABLE
  }

  /** Is not told if the member has been answered. */
  public interface Listener {
    /**
     * @param key that has caused the failure; null if no single one has
     */
    void onFailed(Why why, @Nullable Key key);
  }

  private final ExecutorShard executor;
  private final BatchMember<?> member;
  private final Listener listener;
  private final ExecutorMemory.Account memory;
  private final Workspace workspace;
  private final CommandRunner runner;
  private final Map<WorkspaceKey, Long> versions = new LinkedHashMap<>();
  private @Nullable Why why;
  private @Nullable Key culprit;

  public UnlockedAttempt(ExecutorShard executor, BatchMember<?> member, Listener listener) {
    super(executor.shard());
    this.executor = executor;
    this.member = member;
    this.listener = listener;
    this.memory = executor.memory().open();
    // No other node hears of this attempt, so it needs neither an age nor witnesses.
    Attempt unknown = new Attempt(member.id(executor.ids()), shard.self(), 0, List.of());
    this.workspace =
        new Workspace(
            new KeySources(executor, unknown, /* isOptimistic= */ false, Set.of()),
            memory,
            new AttemptClock(shard.hybrid(), 0));
    this.runner = new CommandRunner(executor, workspace);
  }

  public void start() {
    workspace.require(member.request().keys(), member.request().values());
    fetch(0, this::runBody);
  }

  private void runBody() {
    if (workspace.aborted() != null) {
      finish();
      return;
    }
    Run<?> run = new Run<>(executor, workspace, runner, member, this);
    Executor thread = member.request().thread();
    if (thread == null) {
      run.start();
      return;
    }
    thread.execute(() -> {
      run.start();
      if (run.hasCommittedOnThread()) {
        shard.loop().execute(this::onEnded);
      }
    });
  }

  @Override
  public void fetch(long executed, Runnable then) {
    List<WorkspaceKey> keys = workspace.takeKeysToLoad();
    if (versions.size() + keys.size() > MAX_KEYS) {
      fail(Why.UNSUITABLE, keys.get(0));
    } else if (!workspace.takeKeysToFetch().isEmpty()) {
      fail(Why.UNSUITABLE, null);
    }
    new Collect(this::onLoaded, then).start(keys, Need.ALL_ROWS);
  }

  private void onLoaded(WorkspaceKey key, Found found) {
    if (found.rows().isSifted()) {
      versions.put(key, found.version());
      workspace.onReadUnlocked(key, found.rows());
    } else {
      fail(Why.UNCONFIRMED, key);
    }
  }

  /** Checks all keys that the body has used: no lock keeps those valid that were checked before. */
  @Override
  public void validate(Runnable then) {
    List<WorkspaceKey> used = new ArrayList<>(versions.keySet());
    used.removeIf(key -> !key.isUsed());
    Runnable onChecked =
        () -> {
          workspace.takeKeysToValidate();
          workspace.onValidated();
          then.run();
        };
    new Collect(this::onReadAgain, onChecked).start(used, Need.VERSION);
  }

  private void onReadAgain(WorkspaceKey key, Found found) {
    if (found.version() != Objects.requireNonNull(versions.get(key))) {
      fail(Why.CONFLICT, key);
    }
  }

  @Override
  public void onEnded() {
    if (runner.changes() > 0 || member.hasMessages()) {
      fail(Why.UNSUITABLE, null);
    }
    if (member.isAnswered() || workspace.aborted() != null || workspace.isValidated()) {
      finish();
    } else {
      validate(this::finish);
    }
  }

  private void finish() {
    end();
    memory.close();
    Abort aborted = workspace.aborted();
    if (member.isAnswered()) {
      return;
    }
    if (aborted == null) {
      shard.metrics().transactions.unlockedReads.inc();
      member.succeed(shard, Result.NOT_WRITTEN);
    } else if (why != null) {
      listener.onFailed(why, culprit);
    } else {
      listener.onFailed(aborted.cause() == Abort.Cause.LATE ? Why.CONFLICT : Why.UNSUITABLE, null);
    }
  }

  private void fail(Why cause, @Nullable WorkspaceKey key) {
    if (workspace.aborted() == null) {
      why = cause;
      culprit = key == null ? null : key.key();
      workspace.abort(Abort.of(Abort.Cause.RERUN));
    }
  }

  @Override
  protected void onTimer() {
    // Only the reads have timers.
  }

  /** One bulk read of some keys. It ends at the first failure, and never within its start. */
  private final class Collect {
    private final BiConsumer<WorkspaceKey, Found> onFound;
    private final Runnable then;
    private int awaited;

    Collect(BiConsumer<WorkspaceKey, Found> onFound, Runnable then) {
      this.onFound = onFound;
      this.then = then;
    }

    void start(List<WorkspaceKey> keys, Need need) {
      if (runner.changes() > 0) {
        fail(Why.UNSUITABLE, null);
      }
      for (WorkspaceKey key : keys) {
        if (!executor.reader().canRead(key.replicas(), key.replicas().policy().read())) {
          fail(Why.UNSUITABLE, key);
        }
      }
      if (keys.isEmpty() || workspace.aborted() != null) {
        Turns.next(shard.loop(), this::resume);
        return;
      }
      awaited = keys.size();
      for (WorkspaceKey key : keys) {
        executor
            .reader()
            .read(
                key.replicas(),
                key.replicas().policy().read(),
                need,
                Asking.FIRST_OWNERS,
                read -> onRead(key, read));
      }
    }

    private void onRead(WorkspaceKey key, Outcome read) {
      if (awaited == 0) {
        // The workspace may belong to the body's thread again.
        return;
      }
      if (read instanceof Found found) {
        onFound.accept(key, found);
      } else {
        fail(whyOf((Outcome.Missed) read), key);
      }
      awaited = workspace.aborted() == null ? awaited - 1 : 0;
      if (awaited == 0) {
        resume();
      }
    }

    private void resume() {
      runner.onNewTurn();
      then.run();
    }
  }

  private static Why whyOf(Outcome.Missed miss) {
    return switch (miss) {
      case TOO_LARGE -> Why.UNSUITABLE;
      case DIFFERENT -> Why.CONFLICT;
      case UNCONFIRMED -> Why.UNCONFIRMED;
    };
  }
}
