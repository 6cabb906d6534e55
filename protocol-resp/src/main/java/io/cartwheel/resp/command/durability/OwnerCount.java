package io.cartwheel.resp.command.durability;

import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.Copies;
import io.cartwheel.cluster.request.Coordinator.CopiesRequest;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.plan.Fanout;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.WriteLedger;
import io.cartwheel.resp.command.session.Blocking;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * How many owners hold all writes of a connection. While these are too few it has the cluster count
 * again, in rounds, whatever the ledger lists as lacking. What is found stays in the ledger, so a
 * later wait goes on from there. On the connection's loop.
 */
final class OwnerCount {
  /** Far fewer than the pages that a shard reads at once: SCAN needs some too. */
  private static final int AT_ONCE = 8;

  /** The pause between two rounds doubles up to this. */
  private static final long LONGEST_PAUSE_MILLIS = 256;

  private final Call call;
  private final WriteLedger ledger;
  private final long wanted;
  private final boolean onDisk;

  /**
   * @param wanted owners, the first one included
   * @param onDisk whether only those count that have synced
   */
  OwnerCount(Call call, long wanted, boolean onDisk) {
    this.call = call;
    this.ledger = call.ledger();
    this.wanted = wanted;
    this.onDisk = onDisk;
  }

  /** The plan that waits for them, and shows how many there are in the end. */
  Plan plan(long timeoutMillis, IntFunction<Reply> view) {
    Supplier<Reply> reply =
        () -> {
          int owners = known();
          ledger.onWaited(owners >= wanted);
          return view.apply(owners);
        };
    Plan.Task task =
        new Plan.Task(done -> {
          if (known() >= wanted) {
            done.accept(reply.get());
          } else {
            new Round(call.client().blocking().begin(timeoutMillis, reply, done), 1).run();
          }
        });
    return new Plan.Waiting(task, new Plan.Local(reply::get));
  }

  private int known() {
    return Math.min(ledger.fewestOwners(onDisk), possible());
  }

  private int possible() {
    long reachable =
        call.services().ring().members().stream().filter(RingView.Peer::reachable).count();
    return (int) Math.min(reachable, ledger.leastCopies());
  }

  /** One look at all that is lacking. */
  private final class Round {
    private final Blocking.Wait wait;
    private final long pauseMillis;
    private final int goal = (int) Math.min(wanted, possible());
    private final int before = known();

    /** Whether something is no better than the worst was: the rest then makes no difference. */
    private boolean isInVain;

    Round(Blocking.Wait wait, long pauseMillis) {
      this.wait = wait;
      this.pauseMillis = pauseMillis;
    }

    void run() {
      List<WriteLedger.Entry> lacking = ledger.below(goal, onDisk);
      Fanout.run(
          lacking.size(),
          AT_ONCE,
          (index, end) ->
              count(
                  lacking.get(index),
                  new ArrayDeque<>(ledger.spansOf(lacking.get(index))),
                  goal,
                  end),
          this::onEnded);
    }

    /**
     * @param left of the entry's keys
     * @param owners that hold the others
     */
    private void count(
        WriteLedger.Entry entry, Deque<Coordinator.Span> left, int owners, Runnable end) {
      if (wait.isOver() || isInVain) {
        end.run();
      } else if (left.isEmpty()) {
        ledger.raise(entry, owners, onDisk);
        end.run();
      } else {
        CopiesRequest request = new CopiesRequest(left.pop(), entry.owners(false), owners, onDisk);
        ask(
            request,
            copies -> {
              if (copies.rest() != null) {
                left.push(copies.rest());
              }
              isInVain |= copies.owners() <= before;
              count(entry, left, Math.min(owners, copies.owners()), end);
            });
      }
    }

    private void ask(CopiesRequest request, Consumer<Copies> then) {
      call.services()
          .coordinator()
          .copies(
              request,
              result -> {
                Copies copies = result.failure() == null ? result.value() : new Copies(0, null);
                call.client().run(() -> then.accept(copies));
              });
    }

    private void onEnded() {
      if (known() >= wanted) {
        wait.end();
      } else {
        long nextMillis = Backoff.doubled(pauseMillis, 1, LONGEST_PAUSE_MILLIS);
        wait.after(pauseMillis, () -> new Round(wait, nextMillis).run());
      }
    }
  }
}
