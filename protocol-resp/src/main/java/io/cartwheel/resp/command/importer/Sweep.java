package io.cartwheel.resp.command.importer;

import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.transaction.TransactionBuilder;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.command.walk.KeyspaceScan;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One page of a walk over all keys: scans for those that need a change, and changes them in a
 * transaction that checks the {@link ImportState}. Answers the next cursor and how many keys have
 * changed. A page can be repeated, at any node.
 *
 * @param database of the keys, or {@link Database#ALL}
 * @param fence gives the error that refuses the page in this state, or null
 * @param filter chooses keys by their versions
 * @param change runs on each such key. It answers 0 if the key needs no change after all, 1 if it
 *     has changed the key, and {@link #UNFINISHED} if it must run again
 */
record Sweep(
    Call call,
    int database,
    Function<ImportState, Reply.@Nullable Error> fence,
    Predicate<Reading> filter,
    TransactionStep change) {
  static final Reply UNFINISHED = Reply.integer(2);

  private static final int PAGE_KEYS = 512;
  private static final int CURSOR_SHIFT = Long.SIZE - KeyspaceScan.CURSOR_BITS;

  /** The position at which a cursor's page begins. */
  static long parseCursor(byte[] word) throws ReplyException {
    long cursor = RedisNumbers.parseLong(word).orElse(-1);
    if (cursor < 0 || cursor > 1L << KeyspaceScan.CURSOR_BITS) {
      throw new ReplyException(Reply.err("invalid cursor"));
    }
    return Math.max(0, cursor - 1) << CURSOR_SHIFT;
  }

  /** Unlike SCAN's it is never 0, which ends the walk: the first page may have to be repeated. */
  private static long cursorAt(long position) {
    return (position >>> CURSOR_SHIFT) + 1;
  }

  void run(long from, Consumer<Reply> done) {
    run(from, PAGE_KEYS, done);
  }

  /** Answers how many keys of the page the filter chooses, and changes none. */
  void count(long from, Consumer<Reply> done) {
    scan(
        from,
        PAGE_KEYS,
        done,
        page -> done.accept(reply(from, page, Collections.nCopies(page.keys().size(), Reply.ONE))));
  }

  private void run(long from, int limit, Consumer<Reply> done) {
    scan(from, limit, done, page -> changeAll(from, page, done));
  }

  private void scan(
      long from, int limit, Consumer<Reply> done, Consumer<Coordinator.ScanPage> onPage) {
    Coordinator.ScanRequest request =
        new Coordinator.ScanRequest(
                database, from, 0, limit, KeyspaceScan.CURSOR_BITS, false, PartitionSet.ALL)
            .accepting(type -> true, filter);
    call.scan(
        request,
        page -> {
          Failure failure = page.failure();
          if (failure != null) {
            done.accept(Failures.reply(failure));
          } else {
            call.client().run(() -> onPage.accept(page.value()));
          }
        });
  }

  private void changeAll(long from, Coordinator.ScanPage page, Consumer<Reply> done) {
    TransactionBuilder transaction = new TransactionBuilder(call, 0);
    Supplier<Reply> refusal =
        transaction.add(
            new Plan.Read(
                ImportState.KEY,
                (key, state) ->
                    Objects.<Reply>requireNonNullElse(
                        fence.apply(ImportState.of(state)), Reply.OK)));
    TransactionStep isAllowed =
        keys -> UpdateResult.ofCondition(fence.apply(ImportState.of(keys.reading(0))) == null);
    transaction.require(ImportState.KEY, isAllowed);
    List<Supplier<Reply>> changes =
        page.keys().stream().map(key -> transaction.add(new Plan.Write(key, change))).toList();
    transaction.commit(
        () ->
            done.accept(
                transaction.failedCondition() > 0
                    ? refusal.get()
                    : reply(from, page, changes.stream().map(Supplier::get).toList())),
        error -> {
          if (transaction.wasTooLarge() && changes.size() > 1) {
            run(from, changes.size() / 2, done);
          } else {
            done.accept(error);
          }
        });
  }

  private static Reply reply(long from, Coordinator.ScanPage page, List<Reply> changes) {
    long next = page.next() == 0 ? 0 : cursorAt(page.next());
    long cursor = changes.contains(UNFINISHED) ? cursorAt(from) : next;
    long changed = changes.stream().filter(Reply.ONE::equals).count();
    return new Reply.Array(List.of(Reply.bulk(Long.toString(cursor)), Reply.integer(changed)));
  }
}
