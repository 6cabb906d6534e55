package io.cartwheel.cluster.coordinate.write.execute;

import io.cartwheel.cluster.collection.DiskNeeds;
import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.read.CollectionOperation;
import io.cartwheel.cluster.coordinate.write.PendingWrite;
import io.cartwheel.cluster.coordinate.write.replicate.Mutation;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.message.ForwardMessages.Write;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.Lifetimes;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Executes writes on drafts of their keys. All rows that one step makes are staged together, and go
 * to each replica in one message.
 */
final class CollectionExecutor extends CollectionOperation<PendingWrite> {
  private final WriteOperation operation;
  private final PartialDelete.OwnWrites ownWrites;
  private StepRows staged;
  private long stepBytes;

  /** Hybrid time before this step's first write was stamped; 0 between steps. */
  private long readTime;

  CollectionExecutor(
      RequestShard shard, WriteOperation operation, PartialDelete.OwnWrites ownWrites) {
    super(shard, operation.keys(), operation.group().requests());
    this.operation = operation;
    this.ownWrites = ownWrites;
    this.staged = new StepRows(operation.keys().size());
  }

  @Override
  protected @Nullable AttemptResult refusal(List<PendingWrite> writes, boolean hasHeardAllOwners) {
    AttemptResult refusal = operation.refusal(writes);
    for (int i = 0; i < writes.size() && refusal == null; i++) {
      if (FailbackGuard.holdsUp(shard, writes.get(i), operation.keys(), hasHeardAllOwners)) {
        refusal = AttemptResult.BUSY;
      }
    }
    return refusal;
  }

  @Override
  protected boolean isReadOnly() {
    return false;
  }

  @Override
  protected RequestId idOf(PendingWrite write) {
    return write.write().request();
  }

  @Override
  protected @Nullable AttemptResult run(PendingWrite write, List<Draft> drafts) {
    long now = shard.hybrid().now();
    readTime = readTime == 0 ? now : readTime;
    if (write.isLate(shard.time().exactMachineNanos(), now)) {
      return AttemptResult.refused(Outcome.LATE);
    }
    if (write.write().kind().isRepeatable()
        ? wouldEraseLaterWrite(write.write(), drafts)
        : isExecutedAlready(write, drafts)) {
      return AttemptResult.of(
          Outcome.NO_QUORUM, 0, operation.keys().get(0).policy().write(write.write().w()).size());
    }
    ExecutionContext execution = drafts.get(0).execution();
    WorkingSet workingSet =
        WorkingSet.ofDrafts(drafts, execution.nowMillis(), shard.events().areWanted());
    if (write.requester().update().traits().has(Trait.REMOVES_EXPIRED)) {
      drafts.forEach(Draft::removeExpired);
    } else {
      reportUnsettled(drafts);
    }
    workingSet.addExpiryEvents();
    AttemptResult refusal = execute(write, workingSet);
    if (refusal != null) {
      return refusal;
    }
    List<List<Draft.Made>> made = new ArrayList<>(drafts.size());
    drafts.forEach(draft -> made.add(draft.finish()));
    refusal = refusalOfRows(write, made);
    if (refusal == null) {
      if (execution.isQuiet()) {
        shard.events().lines().onQuietWrite(execution.request());
      }
      List<Update.Event> events = execution.isAbandoned() ? null : workingSet.events();
      for (int k = 0; events != null && k < drafts.size(); k++) {
        long expiryMillis =
            Lifetimes.endedMillis(drafts.get(k).storedHead(), execution.nowMillis());
        if (expiryMillis != Lifetimes.NEVER && !made.get(k).isEmpty()) {
          shard.events().onFoundExpired(write.entries().get(k), expiryMillis);
        }
      }
      if (write.publishes(events)) {
        write.publishAtEnd(shard.events(), events, k -> !made.get(k).isEmpty());
      }
      write.onExecuted(stage(write, made));
    }
    return refusal;
  }

  /** A draft overwrites the whole key, so it cannot spare what came after a first attempt. */
  private static boolean wouldEraseLaterWrite(Write write, List<Draft> drafts) {
    return write.retry()
        && write.kind() == Write.Kind.PLAIN
        && drafts.stream()
            .flatMap(CollectionExecutor::valuesOf)
            .anyMatch(value ->
                value.time() > write.firstSent()
                    && !value.isOf(write.request())
                    && !value.isOf(PartialDelete.idFor(write)));
  }

  /** A reading leaves out the strings that a concurrent collection hides. */
  private static Stream<Sibling> valuesOf(Draft draft) {
    long nowMillis = draft.execution().nowMillis();
    return Stream.concat(
        draft.original().liveAndHidden().stream(),
        draft.storedHead().siblings().stream()
            .filter(one -> !one.isCollection() && one.isLive(nowMillis)));
  }

  private static boolean isExecutedAlready(PendingWrite write, List<Draft> drafts) {
    for (Draft draft : drafts) {
      if (draft.storedHead().holds(write.write().request())) {
        return true;
      }
    }
    return false;
  }

  private @Nullable AttemptResult refusalOfRows(PendingWrite write, List<List<Draft.Made>> made) {
    long bytes = 0;
    long sharedBytes = 0;
    long bytesBeforeEdits = 0;
    boolean takesSpace = false;
    for (List<Draft.Made> ofKey : made) {
      for (Draft.Made one : ofKey) {
        bytes += KeyedRow.sizeOf(one.id(), one.after().row());
        if (one.after().row().hasBlocks()) {
          sharedBytes += one.after().row().sizeBytes();
          bytesBeforeEdits += one.before().row().sizeBytes();
        }
        takesSpace |= takesSpace(one);
      }
    }
    if (bytes > maxBytes() || write.exceedsBacklog(shard.events())) {
      return AttemptResult.TOO_LARGE;
    }
    AttemptResult tooFew = bytes > 0 ? operation.unconfirmable(write) : null;
    if (tooFew != null) {
      return tooFew;
    }
    AttemptResult noSpace = takesSpace ? operation.noSpace(write) : null;
    if (noSpace != null
        || (sharedBytes > 0 && !operation.mayPad(write, bytesBeforeEdits, sharedBytes))
        || !write.reserveReply(shard.events())) {
      return noSpace != null ? noSpace : AttemptResult.BUSY;
    }
    // A message has a key's own row once, however many writes of the step have replaced it.
    boolean replacesHead = made.size() == 1 && bytes > 0;
    stepBytes +=
        bytes - (replacesHead ? staged.headBytes(keys.indexOf(write.entries().get(0), 0)) : 0);
    onCopied(bytes - sharedBytes);
    return null;
  }

  /** Returns whether there was anything. */
  private boolean stage(PendingWrite write, List<List<Draft.Made>> made) {
    boolean any = false;
    for (int i = 0; i < made.size(); i++) {
      int k = keys.indexOf(write.entries().get(i), i);
      keys.stage(k, made.get(i));
      staged.add(k, made.get(i));
      any |= !made.get(i).isEmpty();
    }
    return any;
  }

  @Override
  protected long stepBytes() {
    // In a group on one key, the limit of each write includes that key's row.
    return stepBytes - (operation.keys().size() == 1 ? staged.headBytes(0) : 0);
  }

  @Override
  protected void onStep(List<PendingWrite> executed) {
    Mutation mutation = new Mutation(shard.ring(), readTime);
    PackSwap swap = keys.swap();
    List<EntryId> ids;
    if (swap != null) {
      mutation.add(operation.keys().get(0), swap);
      ids = swap.change().ids();
    } else {
      ids = staged.addTo(mutation, operation.keys());
    }
    staged = new StepRows(operation.keys().size());
    stepBytes = 0;
    readTime = 0;
    keys.get(0)
        .whenStored(
            ids.isEmpty() ? List.of(keys.get(0).key()) : ids,
            KeyReplicas.durability(operation.keys()),
            operation.replicate(executed, mutation));
  }

  @Override
  protected void onRefused(PendingWrite write, AttemptResult why) {
    if (why.equals(AttemptResult.TOO_LARGE)
        && write.write().kind() == Write.Kind.PLAIN
        && write.entries().size() == 1) {
      PartialDelete.runBefore(write, ownWrites, () -> operation.startAgainLater(write));
    } else if (write.paddedBytes() > 0) {
      operation.startAgain(write);
    } else {
      write.end(why);
    }
  }

  @Override
  protected void onFinished() {
    operation.finish();
  }

  private static boolean takesSpace(Draft.Made one) {
    return DiskNeeds.addsData(one.id(), one.after().row(), one.before().row());
  }
}
