package io.cartwheel.cluster.coordinate.transaction.execute.run;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.RemoteKey;
import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Abort;
import io.cartwheel.cluster.coordinate.transaction.execute.context.BatchMember;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorShard;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Turns;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.Workspace;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.ValueNeed;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Sibling;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of a member's body on its attempt's workspace. For one thread at a time. */
public final class Run<R> implements TransactionRun<R> {
  private static final Logger log = LoggerFactory.getLogger(Run.class);

  /** A read counts index items too, and the rows that it has fetched are already accounted for. */
  private static final int READ_ELEMENT_BYTES = 256;

  /** The attempt; called on its loop. */
  public interface Host {
    /**
     * Gets what the workspace misses, and then runs the task in a new turn.
     *
     * @param executed how many commands the run has executed
     */
    void fetch(long executed, Runnable then);

    /** Validates what the workspace has read, and then runs the task. */
    void validate(Runnable then);

    /** The member has rolled back, or has committed without a thread of its own. */
    void onEnded();

    /** Whether the running member has arrived after its attempt asked for its first locks. */
    default boolean isLatecomerRunning() {
      return false;
    }
  }

  /** Removes fields that have expired, where there are too many for a command to pass over. */
  private static final Update<Boolean> REMOVE_EXPIRED =
      new LocalUpdate<>(
          keys -> {
            keys.drafts().forEach(Draft::removeExpired);
            return true;
          },
          Traits.READ_MODIFY_WRITE.with(Trait.USES_ELEMENTS).with(Trait.IGNORES_VALUES));

  private final ExecutorShard executor;
  private final Workspace workspace;
  private final CommandRunner runner;
  private final BatchMember<R> member;
  private final Host host;
  private final RequestId id;
  private final long changesBefore;
  private final long bytesBefore;
  private final int filledBefore;
  private final AtomicBoolean isEnded = new AtomicBoolean();
  private long commands;
  private long bodyBytes;
  private boolean hasCommittedOnThread;

  /** As the last command has left it: see {@link ExecutionContext#importAs}. */
  private int importMark = Sibling.NOT_IMPORTED;

  /** Set once a command was too large for the loop. */
  private boolean needsWorker;

  public Run(
      ExecutorShard executor,
      Workspace workspace,
      CommandRunner runner,
      BatchMember<R> member,
      Host host) {
    this.executor = executor;
    this.workspace = workspace;
    this.runner = runner;
    this.member = member;
    this.host = host;
    this.id = member.id(executor.ids());
    this.changesBefore = runner.changes();
    this.bytesBefore = workspace.usedBytes();
    this.filledBefore = workspace.filled().beginRun();
  }

  /** On the attempt's loop, or on the thread of a body that blocks. */
  public void start() {
    workspace.time().beginRun();
    guard(() -> member.request().body().accept(this));
  }

  /** A body that throws has touched only its workspace, so it need not stop the node. */
  private void guard(Runnable body) {
    try {
      body.run();
    } catch (RuntimeException defect) {
      log.error("a transaction has failed", defect);
      end(false, () -> member.fail(executor.shard(), new Failure.Defect()));
    }
  }

  @Override
  public RequestId id() {
    return id;
  }

  @Override
  public long nowMillis() {
    return workspace.time().fixInstant();
  }

  @Override
  public <T> @Nullable Result<T> tryExecute(List<Key> keys, Update<T> update) {
    return tryExecute(keys, update, false);
  }

  private <T> @Nullable Result<T> tryExecute(List<Key> keys, Update<T> update, boolean isShared) {
    boolean isOnLoop = !needsWorker && loop().inLoop();
    boolean hasTooManyKeys = isOnLoop && keys.size() > Turns.KEYS;
    needsWorker |= hasTooManyKeys;
    if (keys.size() > Turns.KEYS && !executor.memory().fitsCommand(keys.size())) {
      workspace.abort(Abort.of(Abort.Cause.TOO_LARGE));
    }
    Result<T> result = null;
    if (!isAborted()
        && !hasTooManyKeys
        && !(isOnLoop && runner.isTurnOver())
        && workspace.require(keys, ValueNeed.of(update))) {
      result = execute(keys, update, isOnLoop, isShared);
    }
    return isAborted() ? new Result<>(null, new Failure.Aborted()) : result;
  }

  @Override
  public <T> @Nullable Result<T> tryExecuteShared(List<Key> keys, Update<T> update) {
    // A draft stores one import mark, and an undeclared key may be one of the command's own.
    boolean canShare =
        importMark == Sibling.NOT_IMPORTED && !update.traits().has(Trait.USES_UNDECLARED_KEYS);
    return tryExecute(keys, update, canShare);
  }

  private <T> @Nullable Result<T> execute(
      List<Key> keys, Update<T> update, boolean isOnLoop, boolean isShared) {
    long limitBytes = executor.memory().limitBytes();
    long maxBytes = isOnLoop ? executor.shard().settings().writeLimitBytes() : limitBytes;
    ExecutionContext context = runner.newContext(keys, id, maxBytes);
    context.numberCommand(commands);
    context.importAs(importMark);
    context.limitMemory(limitBytes, bytesBefore);
    if (!isOnLoop) {
      context.limitElements(
          limitBytes / READ_ELEMENT_BYTES,
          (limitBytes - sizeBytes()) / RemoteKey.ROW_OVERHEAD_BYTES);
    }
    try {
      T result =
          runner.execute(
              keys, update, context, isOnLoop ? Turns.KEYS : Integer.MAX_VALUE, isShared);
      commands++;
      importMark = context.importMark();
      return new Result<>(result, null);
    } catch (CacheMiss miss) {
      if (context.isOverdue()) {
        Result<Boolean> removal = execute(runner.usedKeys(), REMOVE_EXPIRED, isOnLoop, false);
        if (removal != null && removal.failure() != null) {
          return new Result<>(null, removal.failure());
        }
      }
    } catch (ReadOnlyException refused) {
      return new Result<>(null, new Failure.ReadOnly(refused.reason));
    } catch (StepTooLarge tooMuch) {
      needsWorker |= isOnLoop;
      if (!isOnLoop) {
        workspace.abort(Abort.of(Abort.Cause.TOO_LARGE));
      }
    } catch (RuntimeException defect) {
      log.error("a command of a transaction has failed", defect);
      return new Result<>(null, new Failure.Defect());
    }
    return null;
  }

  @Override
  public void fetch(Runnable ready) {
    Runnable resume = () -> guard(ready);
    onLoop(() ->
        host.fetch(commands, needsWorker ? () -> executor.workers().execute(resume) : resume));
  }

  @Override
  public void validate(Runnable ready) {
    onLoop(() -> host.validate(() -> guard(ready)));
  }

  @Override
  public boolean expect(List<Key> keys) {
    return !member.readsAhead() || workspace.require(keys, ValueNeed.UNKNOWN);
  }

  @Override
  public boolean isAborted() {
    return workspace.aborted() != null;
  }

  @Override
  public long sizeBytes() {
    return workspace.usedBytes();
  }

  @Override
  public long limitBytes() {
    return executor.memory().limitBytes();
  }

  @Override
  public void reserve(long bytes) {
    workspace.resizeBody(bodyBytes, bytes);
    bodyBytes = bytes;
  }

  @Override
  public boolean tryBeginCommand(long arrivalMicros) {
    return workspace.filled().tryPass(filledBefore, arrivalMicros);
  }

  @Override
  public void requireNoEarlierChanges() {
    if (changesBefore > 0) {
      workspace.abort(Abort.of(Abort.Cause.AFTER_CHANGES));
    }
  }

  @Override
  public boolean existedBefore(Key key) {
    return workspace.entryOf(key).existedAt(workspace.time().instantMillis());
  }

  @Override
  public void abort() {
    workspace.abort(Abort.of(Abort.Cause.RERUN));
  }

  /** Whether it has changed the workspace. */
  private boolean hasChanges() {
    return runner.changes() != changesBefore;
  }

  @Override
  public void commit(R result) {
    Runnable outcome =
        () -> {
          member.onRun(result, hasChanges(), executor.shard().hybrid().now());
          member.onFilled(workspace.filled().wakeUpSince(filledBefore));
        };
    if (member.request().thread() == null) {
      end(true, outcome);
    } else if (isEnded.compareAndSet(false, true)) {
      outcome.run();
      hasCommittedOnThread = true;
    }
  }

  /** Whether a body that blocks has committed. Its thread goes on, and the host is not told. */
  public boolean hasCommittedOnThread() {
    return hasCommittedOnThread;
  }

  @Override
  public void rollback(R result) {
    if (!isAborted() && !workspace.isValidated()) {
      validate(() -> rollback(result));
      return;
    }

    // Decided here: a body that has seen the abort only unwinds, and its result means nothing.
    boolean counts = !isAborted();
    end(
        false,
        () -> {
          if (counts) {
            member.onRun(result, false, 0);
          }
          // The locks may have been broken before a latecomer arrived, which only a witness knows.
          if (counts && !host.isLatecomerRunning()) {
            member.succeed(executor.shard(), Result.NOT_WRITTEN);
          }
        });
  }

  private void end(boolean isCommit, Runnable outcome) {
    if (isEnded.compareAndSet(false, true)) {
      onLoop(() -> {
        outcome.run();
        if (!isCommit) {
          reserve(0);
        }
        if (!isCommit && hasChanges()) {
          workspace.abort(Abort.of(Abort.Cause.RERUN));
        }
        host.onEnded();
      });
    }
  }

  private EventLoop loop() {
    return executor.shard().loop();
  }

  private void onLoop(Runnable task) {
    if (loop().inLoop()) {
      task.run();
    } else {
      loop().execute(task);
    }
  }
}
