package io.cartwheel.resp.push;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The blocked clients of this node, in one queue for each line that they wait in. A queue holds one
 * place in its {@linkplain BlockingQueues line} at the key's coordinator, and gives each call to
 * its oldest idle client. So calls for different keys are served in parallel, and a client joins
 * and leaves without a message as long as others keep the place: what a job costs does not depend
 * on the number of keys that its worker waits for.
 *
 * <p>Safe for use by all threads.
 */
public final class WaitQueues {
  private final WaitTable<Waiter> table;
  private final StateBudget memory;
  private long lastArrivalMicros;

  /**
   * @param memory in which the queues count
   */
  public WaitQueues(LongSupplier wallMicros, ClientsMemory memory) {
    this.memory = memory.state();
    this.table = new WaitTable<>(wallMicros, this.memory);
  }

  /**
   * A command that may block has arrived.
   *
   * @param lines of its keys, each once, the preferred one first
   * @param wake gets the attempt for a call while the member is idle; must only hand it to a loop
   */
  public Waiter join(
      NodeName self,
      List<BlockingQueues.Line> lines,
      Waiter.Needs needs,
      Consumer<Waiter.Attempt> wake) {
    synchronized (table) {
      List<WaitQueue<Waiter>> queues = new ArrayList<>(lines.size());
      for (BlockingQueues.Line line : lines) {
        queues.add(table.join(self, line, needs.sharesPlaces()));
      }
      lastArrivalMicros = Math.max(lastArrivalMicros + 1, table.nowMicros());
      Waiter member = new Waiter(table, queues, needs, lastArrivalMicros, wake);
      queues.forEach(queue -> queue.clients.put(member.arrivalMicros, member));
      table.countMemory();
      return member;
    }
  }

  /** The budget in which the queues count. */
  public StateBudget memory() {
    return memory;
  }

  /** A coordinator calls these places. Those that have been released meanwhile are ignored. */
  void call(List<Long> tickets) {
    synchronized (table) {
      Waiter.callQueues(tickets.stream().map(table::find).filter(Objects::nonNull).toList());
    }
  }

  /** As {@link io.cartwheel.cluster.request.ClusterBus.Listener#onAdmitted}. */
  void admit(long ticket, long admittedMicros, int count, Consumer<List<Long>> done) {
    synchronized (table) {
      WaitQueue<Waiter> queue = table.find(ticket);
      if (queue == null) {
        done.accept(List.of());
        return;
      }
      queue.awaitsWave = admittedMicros == 0;
      Admission<Waiter> admission =
          new Admission<>(queue, () -> done.accept(arrivals(queue, count)));
      List.copyOf(queue.clients.headMap(admittedMicros, true).values())
          .forEach(member -> member.admit(admission));
      admission.onAllTold();
    }
  }

  /** Of the oldest clients, once for each element that they would take. */
  private static List<Long> arrivals(WaitQueue<Waiter> queue, int count) {
    return queue.clients.values().stream()
        .flatMap(one ->
            Stream.generate(() -> one.arrivalMicros).limit(Math.min(one.needs.count(), count)))
        .limit(count)
        .toList();
  }

  /** Calls or places may have been lost. */
  void callAll() {
    synchronized (table) {
      Waiter.callQueues(table.all());
    }
  }
}
