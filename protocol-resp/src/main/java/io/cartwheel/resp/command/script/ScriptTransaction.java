package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.request.ValueNeed;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.OrderedMessages;
import io.cartwheel.resp.command.plan.CommandArrivals;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.ResultSizes;
import io.cartwheel.resp.command.update.StepTimes;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.command.walk.KeyCollector;
import io.cartwheel.resp.lua.Halt;
import io.cartwheel.resp.lua.Meter;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.Tracker;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs scripts, and the other commands of their MULTI, as one transaction on a script thread of the
 * client's node. Its result is the {@code Sequence} of their results, up to a condition that is not
 * met; or the error that has rolled it back.
 */
final class ScriptTransaction implements Plan.ScriptRun {
  private static final Logger LOG = LoggerFactory.getLogger(ScriptTransaction.class);

  /**
   * A batch ends once its scripts have done this much, which takes some tens of milliseconds. Its
   * commands may share one instant, so more would use up the times to live of the later ones.
   */
  private static final long MAX_BATCH_WORK = 16 * ShortPath.MAX_WORK;

  private final ScriptResources resources;
  private final Call call;
  private final TransactionRequest.Permit thread;

  /** Grows until the first run, under this object's monitor. */
  private final List<Plan.Write> steps;

  /** As in {@link Plan.ScriptRunner#run}. */
  private final @Nullable CommandArrivals batch;

  private boolean hasRun;

  private List<Key> firstKeys = List.of();
  private final long limitBytes;
  private final @Nullable Tracker noLoopTracker;

  // Written by the script thread before it ends its run, and read after the transaction's result.
  private List<Key> written = List.of();
  private @Nullable RunTouches touches;
  private int stoppedStep = -1;
  private boolean hasUsedUndeclaredKeys;
  private @Nullable ScriptCounts counts;
  private int runs;

  /** Of the scripts of the present run. */
  private long work;

  /** The error of that step. It holds for later runs, should this one have been aborted. */
  private @Nullable UpdateResult stopped;

  /** On the connection's loop. */
  ScriptTransaction(
      ScriptResources resources,
      Call call,
      List<Plan.Write> steps,
      @Nullable CommandArrivals batch) {
    this.batch = batch;
    this.resources = resources;
    this.call = call;
    this.thread = resources.threadPermits.newHandle();
    this.steps = new ArrayList<>(steps);

    this.limitBytes = call.services().config().transactionMaxBytes();
    Tracker tracker = call.client().tracker();
    this.noLoopTracker = tracker.isNoLoop() ? tracker : null;
  }

  /**
   * @param w as for a write
   * @param done called on the connection's loop
   */
  ScriptTransaction start(int w, Consumer<UpdateResult> done) {
    firstKeys = declaredKeys();
    TransactionRequest<UpdateResult> request =
        new TransactionRequest<>(
            firstKeys,
            w,
            this::runOnThread,
            ValueNeed.UNKNOWN,
            thread,
            batch == null,
            resources.threads::start,
            call.client().caller(),
            isLikelyReadOnly());
    long askedNanos = resources.threads.monotonicNanos();
    thread.acquire(() -> {
      // Only other clients' scripts take the threads for so long.
      call.client().caller().onHeldUp(resources.threads.monotonicNanos() - askedNanos);
      transact(request, done);
    });
    return this;
  }

  private boolean isLikelyReadOnly() {
    for (int i = 0; i < steps.size(); i++) {
      if (!steps.get(i).update().traits().isLikelyReadOnly()) {
        return false;
      }
    }
    return true;
  }

  /** The backlog of messages may have filled while this transaction waited for a thread. */
  private void transact(TransactionRequest<UpdateResult> request, Consumer<UpdateResult> done) {
    Runnable retry = () -> call.client().blocking().execute(() -> transact(request, done));
    if (!call.services().switchboard().messages().backlog().defers(retry)) {
      call.services().coordinator().transact(request, result -> onResult(result, done));
    }
  }

  @Override
  public synchronized boolean tryAppend(Plan.Write step) {
    return !hasRun && steps.add(step);
  }

  private List<Key> declaredKeys() {
    Set<Key> keys = new LinkedHashSet<>();
    for (Plan.Write step : steps) {
      if (step.update() instanceof ScriptUpdate script) {
        keys.addAll(script.call().keys());
      } else {
        keys.addAll(step.keys());
      }
    }
    return List.copyOf(keys);
  }

  private List<ScriptCall> scriptCalls() {
    List<ScriptCall> calls = new ArrayList<>(steps.size());
    for (Plan.Write step : steps) {
      if (step.update() instanceof ScriptUpdate script) {
        calls.add(script.call());
      }
    }
    return calls;
  }

  @Override
  public int stoppedStep() {
    return stoppedStep;
  }

  @Override
  public boolean hasUsedUndeclaredKeys() {
    return hasUsedUndeclaredKeys;
  }

  private void onResult(Result<UpdateResult> result, Consumer<UpdateResult> done) {
    thread.release();
    call.ledger().note(written, result);
    if (touches != null && mayHaveCommitted(result)) {
      touches.onCommitted();
    }
    OrderedMessages.await(
        result,
        call,
        outcome -> {
          releaseCounts();
          done.accept(outcome);
        });
  }

  private void releaseCounts() {
    if (counts != null) {
      counts.release();
    }
  }

  private static boolean mayHaveCommitted(Result<UpdateResult> result) {
    return result.failure() == null
        ? !(result.value() instanceof UpdateResult.Aborted)
        : result.failure() instanceof Failure.NoQuorum none && none.mayTakeEffect();
  }

  private void runOnThread(TransactionRun<UpdateResult> run) {
    synchronized (this) {
      hasRun = true;
    }
    if (noLoopTracker != null) {
      noLoopTracker.onOwnWrite(run.id());
    }
    FamilyReadAhead families = new FamilyReadAhead(resources.families, scriptCalls(), run::expect);
    releaseCounts();
    counts = new ScriptCounts(run, resources.threads, call, ++runs);
    boolean mayWrite = steps.stream().anyMatch(step -> !step.update().isQuery());
    TransactionKeys keys =
        new TransactionKeys(run, resources.threads, call, firstKeys, families, counts, mayWrite);
    UpdateResult result;
    try {
      result = stopped != null ? stopped : runSteps(run, keys);
    } catch (Halt halt) {
      result = new UpdateResult.Aborted(new Reply.Error(String.valueOf(halt.getMessage())));
    } catch (RuntimeException defect) {
      // The edge of the thread: a run that never ended would keep its locks.
      LOG.error("a script has failed", defect);
      result = new UpdateResult.Aborted(Reply.err("internal error; nothing was written"));
    }
    written = keys.written();
    touches = keys.touches();
    if (result instanceof UpdateResult.Sequence) {
      run.commit(result);
    } else {
      run.rollback(result);
    }
  }

  private UpdateResult runSteps(TransactionRun<UpdateResult> run, TransactionKeys keys) {
    List<UpdateResult> results = new ArrayList<>(steps.size());
    ResultSizes sizes = new ResultSizes();
    StepTimes times = new StepTimes(resources.threads::monotonicNanos, steps.size());
    LateReads lateReads = new LateReads();
    work = 0;
    for (Plan.Write step : steps) {
      if (batch != null && batch.beginsCommand(results.size())) {
        if (work > MAX_BATCH_WORK || batch.endsBefore(results.size(), run)) {
          break;
        }
        keys.beginBatchedCommand();
      }
      UpdateResult result =
          switch (step.update()) {
            case ScriptUpdate script -> runScript(script, results.size(), run, keys, sizes.bytes());
            case WalkUpdate walk -> runWalk(walk, run, keys, sizes.bytes());
            default -> keys.execute(step.keys(), step.update().after(results));
          };
      if (result instanceof UpdateResult.Aborted) {
        return result;
      }
      if (step.update() instanceof ScriptUpdate script
          && result instanceof UpdateResult.Evaluated evaluated
          && evaluated.report() != null) {
        lateReads.add(script, evaluated.report());
      }
      results.add(result);
      times.onStepEnded();
      sizes.add(step.update(), result);
      reserve(run, sizes.bytes());
      if (result instanceof UpdateResult.Unmet) {
        break;
      }
    }
    lateReads.track(run, resources.threads);
    return new UpdateResult.Sequence(results, times);
  }

  /** Unlike a script's, these replies go to the client, and share the limit of one. */
  private UpdateResult runWalk(
      WalkUpdate walk, TransactionRun<UpdateResult> run, TransactionKeys keys, long heldBytes) {
    long memoryBytes = call.services().config().clientsMaxMemoryBytes();
    return new UpdateResult.Done(
        keys.walk(
            walk,
            newScans(
                run, heldBytes, bytes -> KeyCollector.refusalOf(heldBytes + bytes, memoryBytes))));
  }

  private ScriptScans newScans(
      TransactionRun<UpdateResult> run, long heldBytes, LongFunction<@Nullable Reply> refusals) {
    return new ScriptScans(
        call,
        resources.threads,
        limitBytes - heldBytes,
        bytes -> reserve(run, heldBytes + bytes),
        refusals);
  }

  private void reserve(TransactionRun<UpdateResult> run, long bytes) {
    if (bytes > limitBytes) {
      throw Halt.beyond("transaction.max-memory (" + limitBytes + " bytes)");
    }
    run.reserve(bytes);
    if (run.isAborted()) {
      throw new Halt(Failures.ABORTED.text());
    }
  }

  private UpdateResult runScript(
      ScriptUpdate script,
      int index,
      TransactionRun<UpdateResult> run,
      TransactionKeys keys,
      long heldBytes) {
    LongScripts.Run killable = new LongScripts.Run(script.call(), call.nowMillis());
    ScriptScans scans = newScans(run, heldBytes, _ -> null);
    ScriptSupervisor supervisor =
        new ScriptSupervisor(
            resources,
            killable,
            call.services().config().scriptTimeLimitMillis(),
            run,
            scans::onLuaMemory);

    keys.beginScript(script.call(), steps.size() - index - 1, supervisor::check, scans);
    Meter meter = new Meter(supervisor);
    UpdateResult result;
    try (supervisor) {
      result = script.run(keys, meter);
    }
    keys.endScript();
    work += meter.work();
    hasUsedUndeclaredKeys |= keys.hasUsedUndeclared();
    if (result instanceof UpdateResult.Evaluated) {
      resources.onRun(
          script.call().source(), keys.hasUsedUndeclared() || meter.work() > ShortPath.MAX_WORK);
    }
    if (killable.isKilled()) {
      result = new UpdateResult.Aborted(new Reply.Error(killable.killedError()));
    }
    if (killable.isKilled() || supervisor.hasTimedOut()) {
      stoppedStep = index;
      stopped = result;
    }
    return result;
  }
}
