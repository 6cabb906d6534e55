package io.cartwheel.resp.command.transaction;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.FixedBody;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.plan.AtomicStep;
import io.cartwheel.resp.command.plan.CommandArrivals;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.ResultSizes;
import io.cartwheel.resp.command.update.StepTimes;
import io.cartwheel.resp.command.update.UpdateResult;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Executes {@link AtomicStep}s in one run of a transaction across slots. A step that lacks a lock
 * or a row is repeated once that has been fetched; the steps before it are not. The result is an
 * {@link UpdateResult.Sequence}, which ends early at a condition that is not met.
 *
 * <p>On the thread that the run is on, one thread at a time.
 */
final class TransactionDriver {
  /**
   * The transaction, which gets a new driver for each run.
   *
   * @param whole all steps as one update, which learns the transaction's id
   * @param keys to which the steps' indices refer
   * @param maxResultBytes of all results together: short commands can have long ones
   * @param batch null unless the steps are a batch
   */
  record Body(
      CommandUpdate whole,
      List<Key> keys,
      List<AtomicStep> steps,
      long maxResultBytes,
      @Nullable CommandArrivals batch,
      Clock clock)
      implements FixedBody<UpdateResult> {
    @Override
    public void accept(TransactionRun<UpdateResult> run) {
      whole.onNamed(run.id());
      new TransactionDriver(run, this).proceed();
    }

    @Override
    public int commandCount() {
      return steps.size();
    }

    @Override
    public Update.Command command(int index) {
      return new Update.Command(steps.get(index).keysAmong(keys), steps.get(index).update());
    }
  }

  private final TransactionRun<UpdateResult> run;
  private final List<Key> keys;
  private final List<AtomicStep> steps;
  private final long maxResultBytes;
  private final @Nullable CommandArrivals batch;
  private final StepTimes times;
  private final List<UpdateResult> results = new ArrayList<>();

  private final ResultSizes sizes = new ResultSizes();

  private TransactionDriver(TransactionRun<UpdateResult> run, Body body) {
    this.run = run;
    this.keys = body.keys;
    this.steps = body.steps;
    this.maxResultBytes = body.maxResultBytes;
    this.batch = body.batch;
    this.times = new StepTimes(body.clock::monotonicNanos, steps.size());
  }

  /** Executes the remaining steps, and commits or rolls back. */
  private void proceed() {
    while (results.size() < steps.size()) {
      if (batch != null && batch.endsBefore(results.size(), run)) {
        break;
      }
      AtomicStep step = steps.get(results.size());
      CommandUpdate update = step.update().after(results);
      Result<UpdateResult> executed = run.tryExecute(step.keysAmong(keys), update);
      if (executed == null) {
        run.fetch(this::proceed);
        return;
      }
      UpdateResult result = Failures.orFailed(executed);
      if (result instanceof UpdateResult.Failed || result instanceof UpdateResult.Aborted) {
        run.rollback(result);
        return;
      }
      results.add(result);
      times.onStepEnded();
      sizes.add(update, result);
      if (sizes.bytes() > maxResultBytes) {
        run.rollback(Failures.orFailed(new Result<>(null, new Failure.TooLarge())));
        return;
      }
      run.reserve(sizes.bytes());
      if (result instanceof UpdateResult.Unmet) {
        break;
      }
    }
    run.commit(new UpdateResult.Sequence(results, times));
  }
}
