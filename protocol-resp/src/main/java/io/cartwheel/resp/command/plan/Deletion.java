package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.request.ValueNeed;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A lone DEL or UNLINK of transactional keys. It is one transaction if that fits into memory, and
 * otherwise one for each group of keys, or several for a large key.
 *
 * <p>An attempt that fills the memory costs several times as much as all groups together, and locks
 * every key meanwhile. So a long command first measures a sample of its keys, in a transaction that
 * it rolls back, and skips the attempt if that is clearly too large.
 */
@NullMarked
final class Deletion {
  private static final int SAMPLE_KEYS = 1_024;

  /** For fewer keys, the sample would cost too much beside the attempt that it may save. */
  private static final int LEAST_SAMPLED_KEYS = 8 * SAMPLE_KEYS;

  /** The estimate must exceed the limit by this factor, which is far beyond the sampling error. */
  private static final double MARGIN = 1.2;

  /** A group's keys stay locked until all of them are deleted. */
  private static final int GROUP_KEYS = 128;

  private static final int GROUPS_AT_ONCE = 4;

  /** Keys are sorted by so many bits of their positions, so that a group has few partitions. */
  private static final int SORTED_BITS = 8;

  private final Coordinator coordinator;
  private final BiConsumer<List<? extends Plan.Single>, Consumer<Result<UpdateResult>>> transact;
  private final BiConsumer<Key, Consumer<Reply>> deleteInParts;
  private final List<? extends Plan.Single> deletes;
  private final Recipient to;

  // Guarded by this, because the groups end on any loop.
  private long deleted;
  private Reply.@Nullable Error error;

  /**
   * @param transact runs some of the plan's parts as one transaction
   * @param deleteInParts runs a {@link KeyDeletion}
   */
  Deletion(
      Coordinator coordinator,
      BiConsumer<List<? extends Plan.Single>, Consumer<Result<UpdateResult>>> transact,
      BiConsumer<Key, Consumer<Reply>> deleteInParts,
      Plan.Each plan,
      Recipient to) {
    this.coordinator = coordinator;
    this.transact = transact;
    this.deleteInParts = deleteInParts;
    this.deletes = plan.parts();
    this.to = to;
  }

  void run() {
    if (deletes.size() < LEAST_SAMPLED_KEYS) {
      deleteAtOnce();
      return;
    }
    List<Plan.Single> sorted = sortedByPosition();
    AtomicParts sample = AtomicParts.of(sampleOf(sorted));
    coordinator.transact(
        new TransactionRequest<Boolean>(
            List.of(), 0, run -> measure(sample, run), ValueNeed.of(sample)),
        measured -> {
          if (measured.failure() == null ? measured.value() : isTooLarge(measured)) {
            deleteInGroups(sorted);
          } else {
            deleteAtOnce();
          }
        });
  }

  /**
   * One key from each of equal stretches. Keys of one hash tag keep the client's order, whose
   * pattern evenly spaced keys could follow.
   */
  private static List<Plan.Single> sampleOf(List<Plan.Single> sorted) {
    SplittableRandom random = new SplittableRandom(sorted.size());
    List<Plan.Single> sample = new ArrayList<>(SAMPLE_KEYS);
    for (long i = 0; i < SAMPLE_KEYS; i++) {
      int from = (int) (i * sorted.size() / SAMPLE_KEYS);
      int to = (int) ((i + 1) * sorted.size() / SAMPLE_KEYS);
      sample.add(sorted.get(random.nextInt(from, to)));
    }
    return sample;
  }

  /** The transaction's result is whether all keys together are clearly too large. */
  private void measure(AtomicParts sample, TransactionRun<Boolean> run) {
    if (run.tryExecute(sample.keys(), sample) == null) {
      run.fetch(() -> measure(sample, run));
    } else {
      double estimateBytes = (double) run.sizeBytes() / SAMPLE_KEYS * deletes.size();
      run.rollback(estimateBytes > MARGIN * run.limitBytes());
    }
  }

  private List<Plan.Single> sortedByPosition() {
    Map<Long, List<Plan.Single>> buckets = new TreeMap<>();
    for (Plan.Single delete : deletes) {
      long bucket = delete.keys().get(0).position() >>> (Long.SIZE - SORTED_BITS);
      buckets.computeIfAbsent(bucket, any -> new ArrayList<>()).add(delete);
    }
    return buckets.values().stream().flatMap(List::stream).toList();
  }

  private void deleteAtOnce() {
    transact.accept(
        deletes,
        result -> {
          if (isTooLarge(result)) {
            deleteInGroups(sortedByPosition());
          } else {
            count(result);
            answer();
          }
        });
  }

  private void deleteInGroups(List<Plan.Single> sorted) {
    to.onLongWait();
    Fanout.run(
        (sorted.size() + GROUP_KEYS - 1) / GROUP_KEYS,
        GROUPS_AT_ONCE,
        (group, end) -> {
          int from = group * GROUP_KEYS;
          deleteGroup(sorted.subList(from, Math.min(sorted.size(), from + GROUP_KEYS)), end);
        },
        this::answer);
  }

  private void deleteGroup(List<Plan.Single> group, Runnable end) {
    if (hasFailed()) {
      end.run();
      return;
    }
    transact.accept(
        group,
        result -> {
          if (isTooLarge(result) && group.size() > 1) {
            int half = group.size() / 2;
            deleteGroup(
                group.subList(0, half), () -> deleteGroup(group.subList(half, group.size()), end));
          } else if (isTooLarge(result)) {
            deleteInParts.accept(
                group.get(0).keys().get(0),
                reply -> {
                  count(reply);
                  end.run();
                });
          } else {
            count(result);
            end.run();
          }
        });
  }

  private static boolean isTooLarge(Result<?> result) {
    return result.failure() instanceof Failure.TransactionTooLarge;
  }

  private synchronized boolean hasFailed() {
    return error != null;
  }

  private synchronized void count(Result<UpdateResult> result) {
    Failure failure = result.failure();
    if (failure == null) {
      for (UpdateResult one : ((UpdateResult.Sequence) result.value()).results()) {
        count(one.reply());
      }
    } else {
      count(Failures.reply(failure));
    }
  }

  private synchronized void count(Reply reply) {
    if (!(reply instanceof Reply.Error failed)) {
      deleted += reply.equals(Reply.ONE) ? 1 : 0;
    } else if (error == null || !Failures.isUnsure(error)) {
      // A group in doubt must not hide behind the error of one that has written nothing.
      error = failed;
    }
  }

  private void answer() {
    to.accept(reply());
  }

  private synchronized Reply reply() {
    if (error == null) {
      return Reply.integer(deleted);
    }
    return deleted == 0 ? error : Failures.afterCommit(error);
  }
}
