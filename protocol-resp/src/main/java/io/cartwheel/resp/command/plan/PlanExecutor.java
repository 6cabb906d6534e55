package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.request.Access;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.GetRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.threshold.Threshold;
import io.cartwheel.cluster.version.ByteRange;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.update.AsTransaction;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.command.update.VersionedQuery;
import io.cartwheel.resp.metrics.FrontMetrics;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Carries out plans. Safe for use by all threads. */
public final class PlanExecutor {
  /** An owner could answer a read of no range at all from the versions, without its value. */
  private static final List<ByteRange> FIRST_BYTE = List.of(new ByteRange(0, 0));

  private final Coordinator coordinator;
  private final FrontMetrics metrics;
  private final Consumer<Key> onMiss;
  private final WriteLedger ledger;
  private final Threshold gatheredBytes;
  private final Caller caller;

  /** Null unless somebody wants to know which versions are read. */
  private final @Nullable BiConsumer<Key, Reading> observer;

  /**
   * @param onMiss told of each key that is read and does not exist
   * @param ledger told of each write
   * @param gatheredBytes the values of a larger array are not gathered
   */
  public PlanExecutor(
      Coordinator coordinator,
      FrontMetrics metrics,
      Consumer<Key> onMiss,
      WriteLedger ledger,
      Threshold gatheredBytes) {
    this(coordinator, metrics, onMiss, ledger, gatheredBytes, Caller.NONE, null);
  }

  private PlanExecutor(
      Coordinator coordinator,
      FrontMetrics metrics,
      Consumer<Key> onMiss,
      WriteLedger ledger,
      Threshold gatheredBytes,
      Caller caller,
      @Nullable BiConsumer<Key, Reading> observer) {
    this.observer = observer;
    this.onMiss = onMiss;
    this.coordinator = coordinator;
    this.metrics = metrics;
    this.ledger = ledger;
    this.gatheredBytes = gatheredBytes;
    this.caller = caller;
  }

  /** An executor whose writes this caller can give up. */
  public PlanExecutor onBehalfOf(Caller client) {
    return new PlanExecutor(coordinator, metrics, onMiss, ledger, gatheredBytes, client, observer);
  }

  public Caller caller() {
    return caller;
  }

  /** An executor that also reports the version of each key that a read or a query has seen. */
  public PlanExecutor reportingTo(BiConsumer<Key, Reading> versions) {
    return new PlanExecutor(coordinator, metrics, onMiss, ledger, gatheredBytes, caller, versions);
  }

  /** The same on behalf of another caller. */
  public PlanExecutor reportingTo(BiConsumer<Key, Reading> versions, Caller reader) {
    return new PlanExecutor(coordinator, metrics, onMiss, ledger, gatheredBytes, reader, versions);
  }

  /** Begins a plan and returns; the reply may come before that or later. */
  public void run(Plan plan, Recipient to) {
    switch (plan) {
      case Plan.Single single -> runSingle(single, to);
      case Plan.Each each -> runEach(each, to);
      case Plan.Combine combine -> runCombined(combine, to);
      case Plan.Steps steps -> runFirst(steps, to);
      case Plan.Refined refined -> runRefined(refined, to);
      case Plan.Pages pages -> to.acceptPages(pages);
      case Plan.Deferred later -> later.begin().accept(next -> run(next, to));
      case Plan.Local local -> to.accept(local.reply());
      case Plan.Task task -> task.begin().accept(to);
      case Plan.Waiting waiting -> run(waiting.task(), to);
      case Plan.Script script -> run(script.alone(), to);
    }
  }

  /** No more of these pages are wanted. If that gets lost, what is kept for them goes later. */
  public void release(Plan.Pages pages) {
    if (pages.release() instanceof Plan.Single single) {
      runSingle(single, reply -> {});
    } else {
      var _ = ((Plan.Local) pages.release()).reply();
    }
  }

  private void runFirst(Plan.Steps steps, Recipient to) {
    // A query is no transaction at any level, so it cannot do more than a step at once.
    if (!steps.beginsAsInTransaction()
        && !(steps.atOnce() instanceof Plan.Write whole && whole.update().isQuery())
        && coordinator.consistencyOf(steps.atOnce().keys()).isTransactional()) {
      runSingle(steps.atOnce(), to);
    } else if (steps.first() instanceof Plan.Write write) {
      write(write, result -> onWritten(steps, write, result, to));
    } else {
      runSingle(steps.first(), reply -> onStep(steps, new UpdateResult.Done(reply), to));
    }
  }

  /** Goes on with a plan that is this write, or begins with it. */
  public void onWritten(Plan plan, Plan.Write write, Result<UpdateResult> written, Recipient to) {
    UpdateResult result = record(write, written);
    if (plan instanceof Plan.Steps steps) {
      onStep(steps, result, to);
    } else {
      to.accept(result.reply());
    }
  }

  private void onStep(Plan.Steps steps, UpdateResult result, Recipient to) {
    Plan next = steps.sequel().after(result);
    if (next == null) {
      to.accept(result.reply());
      return;
    }
    if (result.exceedsTransaction()) {
      to.onLongWait();
    }
    run(next, to);
  }

  private void runRefined(Plan.Refined plan, Recipient to) {
    read(
        plan.read(),
        reply -> {
          to.onLongWait();
          run(plan.refine().apply(reply), to);
        });
  }

  private void runEach(Plan.Each each, Recipient to) {
    if (each.isDeletion() && !each.needsJoin()) {
      deleteOne((Plan.Write) each.parts().get(0), to, to);
    } else if (!each.needsJoin()) {
      runSingle(each.parts().get(0), to);
    } else if (!each.isWatch()
        && areAtomic(each.parts(), part -> part.keys().get(0))
        && !each.isRetry()) {
      if (each.isDeletion() && !hasLinearizableKey(each)) {
        new Deletion(coordinator, this::sendAtomically, this::deleteInParts, each, to).run();
      } else {
        runAtomically(each.parts(), each::join, to);
      }
    } else {
      new JoinedReplies(
              each.isDeletion()
                  ? (part, done) -> deleteOne((Plan.Write) part, done, to)
                  : this::runSingle,
              each,
              to,
              gatheredBytes)
          .run();
    }
  }

  /**
   * @param client whose command this key belongs to
   */
  private void deleteOne(Plan.Write delete, Consumer<Reply> done, Recipient client) {
    Key key = delete.keys().get(0);
    write(
        delete,
        result -> {
          if (KeyDeletion.isNeeded(coordinator, key, result)) {
            client.onLongWait();
            deleteInParts(key, done);
          } else {
            done.accept(record(delete, result).reply());
          }
        });
  }

  private void deleteInParts(Key key, Consumer<Reply> done) {
    KeyDeletion.run(
        coordinator,
        key,
        (result, hasDeletedPart) -> {
          ledger.note(List.of(key), result);
          Reply reply = Failures.orFailed(result).reply();
          done.accept(
              hasDeletedPart && reply instanceof Reply.Error error
                  ? Failures.afterCommit(error)
                  : reply);
        });
  }

  private boolean hasLinearizableKey(Plan.Each each) {
    return each.parts().stream()
        .anyMatch(part -> coordinator.keyspaceOf(part.keys().get(0)).isLinearizable());
  }

  private void runCombined(Plan.Combine combine, Recipient to) {
    if (!areAtomic(combine.keys(), key -> key)) {
      new CombinedReads(this::runSingle, combine, to).run();
      return;
    }
    Plan.Combination combination = combine.begin().get();
    List<Plan.Read> reads = new ArrayList<>();
    for (Key key : combine.keys()) {
      int index = reads.size();
      reads.add(
          new Plan.Read(
              key,
              (same, reading) -> {
                combination.take(index, reading);
                return Reply.OK;
              }));
    }
    runAtomically(reads, replies -> combination.reply(), to);
  }

  /** Whether several parts of a command have transactional keys. */
  private <T> boolean areAtomic(List<T> parts, Function<T, Key> keyOf) {
    int found = 0;
    for (int i = 0; i < parts.size() && found < 2; i++) {
      found +=
          coordinator.keyspaceOf(keyOf.apply(parts.get(i))).consistency().isTransactional() ? 1 : 0;
    }
    return found == 2;
  }

  private void runAtomically(
      List<? extends Plan.Single> parts, Function<Reply[], Reply> join, Recipient to) {
    sendAtomically(
        parts,
        result ->
            to.accept(
                Failures.orReply(
                    result,
                    all -> join.apply(repliesTo(parts, ((UpdateResult.Sequence) all).results())))));
  }

  private void sendAtomically(
      List<? extends Plan.Single> parts, Consumer<Result<UpdateResult>> done) {
    AtomicParts update = AtomicParts.of(parts);
    Consumer<Result<UpdateResult>> noted =
        result -> {
          ledger.note(update.keys(), result);
          done.accept(result);
        };
    if (observer != null && update.isQuery()) {
      // A step sees a collection as its transaction would write it, with a new dot.
      VersionedQuery.send(coordinator, caller, update.keys(), update, observer, noted);
    } else {
      update.send(coordinator, caller, update.keys(), 0, noted);
    }
  }

  private Reply[] repliesTo(List<? extends Plan.Single> parts, List<UpdateResult> results) {
    Reply[] replies = new Reply[parts.size()];
    ReplyGrowth growth = new ReplyGrowth();
    Arrays.setAll(
        replies,
        i ->
            results.get(i) instanceof UpdateResult.Read found
                ? growth.show(
                    found.reading(), () -> show((Plan.Read) parts.get(i), found.reading()))
                : results.get(i).reply());
    return replies;
  }

  private void runSingle(Plan.Single plan, Consumer<Reply> to) {
    if (plan instanceof Plan.Write write) {
      write(write, result -> to.accept(record(write, result).reply()));
    } else {
      read((Plan.Read) plan, to);
    }
  }

  /** Sends a write, and repeats it as a transaction if its coordinator finds it too large. */
  private void write(Plan.Write write, Consumer<Result<UpdateResult>> done) {
    send(
        write,
        result -> {
          if (result.failure() instanceof Failure.TooLarge && write.mayBeTransaction()) {
            send(write.with(new AsTransaction(write.update())), done);
          } else {
            done.accept(result);
          }
        });
  }

  private void read(Plan.Read read, Consumer<Reply> to) {
    if (read.view() instanceof Plan.RemoteView remote) {
      readOrQuery(read, remote.query(), to);
      return;
    }
    coordinator.get(
        new GetRequest(read.key(), read.r(), read.view().ranges(), read.wantsToken(), caller),
        result -> to.accept(replyToRead(read, result)));
  }

  /** A read of a range omits only a large value, and only if this node does not have it cached. */
  private void readOrQuery(Plan.Read read, CommandUpdate query, Consumer<Reply> to) {
    coordinator.get(
        new GetRequest(read.key(), read.r(), FIRST_BYTE, false, caller),
        result -> {
          if (result.failure() == null && isOmitted(result.value())) {
            onLookedUp(read.key(), true);
            write(new Plan.Write(read.key(), query), done -> to.accept(replyToQuery(read, done)));
          } else {
            to.accept(replyToRead(read, result));
          }
        });
  }

  private static Reply replyToQuery(Plan.Read read, Result<UpdateResult> done) {
    UpdateResult result = Failures.orFailed(done);
    return result instanceof UpdateResult.Read whole
        ? read.view().of(read.key(), whole.reading())
        : result.reply();
  }

  private static boolean isOmitted(Reading reading) {
    return reading.exists() && reading.live().get(0).form() == Sibling.Form.OMITTED;
  }

  private Reply replyToRead(Plan.Read read, Result<Reading> result) {
    if (result.failure() != null) {
      return Failures.reply(result.failure());
    }
    if (observer != null) {
      observer.accept(read.key(), result.value());
    }
    return show(read, result.value());
  }

  private Reply show(Plan.Read read, Reading reading) {
    onLookedUp(read.key(), reading.exists());
    return read.view().of(read.key(), reading);
  }

  /**
   * Sends a write and does nothing else; {@link #onWritten} is to follow for each of its commands.
   */
  public void send(Plan.Write write, Consumer<Result<UpdateResult>> done) {
    if (observer != null && write.update().isQuery()) {
      VersionedQuery.send(coordinator, caller, write.keys(), write.update(), observer, done);
    } else if (write.isRetry() && write.update().traits().access().isOverwrite()) {
      WriteRequest<UpdateResult> request =
          write.update().traits().access() == Access.OVERWRITE
              ? WriteRequest.plain(write.keys(), write.update(), write.w())
              : WriteRequest.elementOverwrite(write.keys(), write.update(), write.w());
      coordinator.write(request.asRetryOf(write.firstAttemptTime()).from(caller), done);
    } else if (write.past() == null) {
      write.update().send(coordinator, caller, write.keys(), write.w(), done);
    } else {
      coordinator.write(
          WriteRequest.context(write.keys(), write.update(), write.past(), write.w()).from(caller),
          done);
    }
  }

  /** Notes a result for WAIT, and for the counts of hits and misses. */
  private UpdateResult record(Plan.Write write, Result<UpdateResult> written) {
    ledger.note(write.keys(), written);
    UpdateResult result = Failures.orFailed(written);
    countLookups(write.keys(), write.update(), result);
    return result instanceof UpdateResult.WithKeys missing ? missing.result() : result;
  }

  /** Counts the hits and misses of an update. */
  public void countLookups(List<Key> keys, CommandUpdate update, UpdateResult result) {
    if (result instanceof UpdateResult.WithKeys missing) {
      for (int k = 0; k < keys.size(); k++) {
        onLookedUp(keys.get(k), !missing.flags().get(k));
      }
    } else if (update.traits().has(Trait.ANSWERS_VALUE)
        && !(result.reply() instanceof Reply.Error)) {
      count(keys.get(0), result.reply() instanceof Reply.Bulk);
    }
  }

  /** Counts the hit or miss of a read. */
  public void onLookedUp(Key key, boolean exists) {
    count(key, exists);
    if (!exists) {
      onMiss.accept(key);
    }
  }

  private void count(Key key, boolean exists) {
    metrics.lookedUp(exists);
    coordinator.onLookedUp(key, exists);
  }
}
