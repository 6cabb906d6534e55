package io.cartwheel.resp.command.walk;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.ScanRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.site.ReadOnlyKeys;
import io.cartwheel.resp.command.plan.Fanout;
import io.cartwheel.resp.command.plan.WriteLedger;
import io.cartwheel.resp.command.update.DeleteUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the keys of one database, or of all, in some partitions: partition by partition, page by
 * page, with a tombstone for each live key. Deleting whole ranges would be simpler, and wrong: a
 * replica that was away would bring the keys back. Each page and each deletion has the time of one
 * request; all of them together take as long as they take. A page is read from enough owners to see
 * every acknowledged write.
 *
 * <p>At a site that may not write some keys, a first pass looks for those, and nothing is deleted
 * if it finds one.
 */
public final class Flush {
  private static final int PARTITIONS_AT_ONCE = 4;
  private static final int DELETIONS_AT_ONCE = 16;
  private static final int PAGE_KEYS = 200;

  /** If this many partitions have failed the whole cluster is failing: the others are not tried. */
  private static final int HOPELESS = 16;

  private static final int BUSY_RETRIES = 100;
  private static final long BUSY_DELAY_MILLIS = 20;

  private final Coordinator coordinator;
  private final WriteLedger ledger;
  private final int database;
  private final int ringPartitions;
  private final List<Integer> partitions;

  /** Not empty in the pass that only looks for such keys. */
  private final ReadOnlyKeys readOnly;

  private volatile @Nullable String refusal;
  private final AtomicInteger flushed = new AtomicInteger();
  private final AtomicInteger failed = new AtomicInteger();

  private Flush(
      Coordinator coordinator,
      WriteLedger ledger,
      int database,
      int ringPartitions,
      List<Integer> partitions,
      ReadOnlyKeys readOnly) {
    this.readOnly = readOnly;
    this.coordinator = coordinator;
    this.ledger = ledger;
    this.database = database;
    this.ringPartitions = ringPartitions;
    this.partitions = partitions;
  }

  /**
   * Ends with OK, or with an error that says how many partitions are left.
   *
   * @param database its number, or {@link io.cartwheel.cluster.ring.Database#ALL}
   * @param ringPartitions how many partitions the ring has
   * @param scope the partitions to flush
   */
  public static void run(
      Coordinator coordinator,
      WriteLedger ledger,
      int database,
      int ringPartitions,
      PartitionSet scope,
      ReadOnlyKeys readOnly,
      Consumer<Reply> done) {
    List<Integer> partitions = scope.list(ringPartitions);
    Flush deletion =
        new Flush(coordinator, ledger, database, ringPartitions, partitions, ReadOnlyKeys.NONE);
    if (readOnly.refusalWithin(database, new byte[0]) == null) {
      deletion.walk(done);
      return;
    }
    new Flush(coordinator, ledger, database, ringPartitions, partitions, readOnly)
        .walk(
            checked -> {
              if (checked instanceof Reply.Error) {
                done.accept(checked);
              } else {
                deletion.walk(done);
              }
            });
  }

  private void walk(Consumer<Reply> done) {
    Fanout.run(
        partitions.size(),
        PARTITIONS_AT_ONCE,
        (index, end) -> partition(partitions.get(index), end),
        () -> done.accept(reply()));
  }

  private Reply reply() {
    if (refusal != null) {
      return new Reply.Error("READONLY " + refusal);
    }
    int left = partitions.size() - flushed.get();
    return left == 0
        ? Reply.OK
        : new Reply.Error(
            "NOQUORUM "
                + (readOnly.isEmpty() ? left : partitions.size())
                + " of "
                + partitions.size()
                + " partitions are left to flush; repeat the command when more nodes are"
                + " reachable");
  }

  private void partition(int partition, Runnable end) {
    if (failed.get() >= HOPELESS || refusal != null) {
      end.run();
      return;
    }
    long[] from = {Position.firstOf(partition, ringPartitions)};
    // 0, the end of the ring, after the last partition.
    long to = Position.firstOf(partition + 1, ringPartitions);
    Retries retries = new Retries();
    AsyncLoop.run(
        again ->
            coordinator.scan(
                new ScanRequest(
                        database,
                        from[0],
                        to,
                        PAGE_KEYS,
                        KeyspaceScan.CURSOR_BITS,
                        false,
                        PartitionSet.ALL)
                    .withHidden(),
                page -> {
                  if (page.failure() != null) {
                    retries.after(page.failure(), again, () -> onFailed(end));
                    return;
                  }
                  onPage(
                      page.value().keys(),
                      all -> {
                        if (!all) {
                          onFailed(end);
                        } else if (KeyspaceScan.isLast(page.value().next(), to)) {
                          flushed.incrementAndGet();
                          end.run();
                        } else {
                          from[0] = page.value().next();
                          again.run();
                        }
                      });
                }));
  }

  private void onFailed(Runnable end) {
    failed.incrementAndGet();
    end.run();
  }

  private void onPage(List<Key> keys, Consumer<Boolean> done) {
    if (readOnly.isEmpty()) {
      delete(keys, done);
      return;
    }
    for (Key key : keys) {
      String reason = readOnly.refusalOf(key.database(), key.key());
      if (reason != null) {
        refusal = "nothing was deleted, because " + reason;
      }
    }
    done.accept(refusal == null);
  }

  private void delete(List<Key> keys, Consumer<Boolean> done) {
    AtomicBoolean all = new AtomicBoolean(true);
    Fanout.run(
        keys.size(),
        DELETIONS_AT_ONCE,
        (index, end) -> delete(keys.get(index), all, end),
        () -> done.accept(all.get()));
  }

  private void delete(Key key, AtomicBoolean all, Runnable end) {
    List<Key> keys = List.of(key);
    WriteRequest<UpdateResult> request = WriteRequest.plain(keys, DeleteUpdate.ALL, 0);
    Retries retries = new Retries();
    AsyncLoop.run(
        again -> {
          if (!all.get()) {
            end.run();
            return;
          }
          coordinator.write(
              request,
              result -> {
                if (result.failure() == null) {
                  ledger.note(keys, result);
                  end.run();
                } else if (result.failure() instanceof Failure.ReadOnly refused) {
                  refusal = "the flush has stopped midway: " + refused.reason();
                  all.set(false);
                  end.run();
                } else {
                  retries.after(
                      result.failure(),
                      again,
                      () -> {
                        all.set(false);
                        end.run();
                      });
                }
              });
        });
  }

  /** A busy node is asked again a little later; other failures have already taken their time. */
  private static final class Retries {
    private static final Executor LATER =
        CompletableFuture.delayedExecutor(BUSY_DELAY_MILLIS, MILLISECONDS);

    private int left = BUSY_RETRIES;

    void after(Failure failure, Runnable again, Runnable giveUp) {
      if (failure instanceof Failure.Busy && left > 0) {
        left--;
        LATER.execute(again);
      } else {
        giveUp.run();
      }
    }
  }
}
