package io.cartwheel.cluster.coordinate.transaction.execute.schedule;

import io.cartwheel.cluster.coordinate.transaction.execute.run.LocalUpdate;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.FixedBody;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.ValueNeed;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import java.util.List;
import java.util.function.Consumer;

/** A write or a query that needs a transaction, as the body of one. */
public final class SingleUpdate<R> implements FixedBody<Result<R>> {
  private final List<Key> keys;
  private final Update<R> update;
  private final boolean isQuery;
  private boolean isNamed;

  /**
   * @param isQuery whether what it changes is dropped
   */
  public SingleUpdate(List<Key> keys, Update<R> update, boolean isQuery) {
    this.keys = keys;
    this.update = update;
    this.isQuery = isQuery;
  }

  public void submit(BatchScheduler scheduler, int w, Caller caller, Consumer<Result<R>> done) {
    scheduler.submit(
        new TransactionRequest<Result<R>>(
            keys,
            w,
            this,
            ValueNeed.of(update),
            TransactionRequest.Permit.NONE,
            true,
            null,
            caller,
            isLikelyReadOnly()),
        outcome ->
            done.accept(
                outcome.failure() != null
                    ? new Result<>(null, outcome.failure())
                    : new Result<>(
                        outcome.value().value(), outcome.value().failure(), outcome.owners())));
  }

  /** A probe must not answer as of an earlier moment: it would park a client after a push. */
  private boolean isLikelyReadOnly() {
    Traits traits = update.traits();
    return (isQuery || traits.isLikelyReadOnly()) && !traits.has(Trait.PROBE);
  }

  @Override
  public int commandCount() {
    return 1;
  }

  @Override
  public Update.Command command(int index) {
    return new Update.Command(keys, update.inTransaction());
  }

  @Override
  public void accept(TransactionRun<Result<R>> run) {
    if (!isNamed) {
      isNamed = true;
      update.onNamed(run.id());
    }
    Result<R> result =
        run.tryExecute(
            keys,
            isQuery ? new LocalUpdate<>(this::query, update.traits()) : update.inTransaction());
    if (result == null) {
      run.fetch(() -> accept(run));
    } else if (result.failure() == null) {
      run.commit(result);
    } else {
      run.rollback(result);
    }
  }

  private R query(WorkingSet drafts) {
    R result = update.inTransaction().execute(drafts);
    drafts.drafts().get(0).execution().abandon();
    return result;
  }
}
