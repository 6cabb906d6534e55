package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.TestSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Producers push unique jobs, and workers block for them. Each job must be delivered once, and no
 * worker may sleep while a job waits.
 */
final class QueueWorkload implements Workload {

  /** Far less than the interval of the polling that makes up for a lost wake-up. */
  private static final long MAX_WAIT_MILLIS = 500;

  private static final int CROWD = 40;

  private final Simulation simulation;
  private final List<String> queues;
  private final boolean moves;
  private final String destination;

  /** In seconds. Workers that time out come back for jobs, and so would hide a lost wake-up. */
  private final String timeout;

  private final List<Job> jobs = new ArrayList<>();
  private final List<Call> popsInDoubt = new ArrayList<>();

  /**
   * @param id its index in {@link #jobs}
   */
  private record Job(int id, Call push, List<Call> deliveries) {}

  /** Workers take jobs from two slots with BLPOP. */
  static QueueWorkload popping(Simulation simulation) {
    return new QueueWorkload(simulation, List.of("jobs:urgent", "jobs:normal"), false);
  }

  /** Workers move jobs to another list with BLMOVE, which must not lose any. */
  static QueueWorkload moving(Simulation simulation) {
    return new QueueWorkload(simulation, List.of(simulation.setup.key("work", "todo")), true);
  }

  private QueueWorkload(Simulation simulation, List<String> queues, boolean moves) {
    this.simulation = simulation;
    this.queues = queues;
    this.moves = moves;
    this.destination = simulation.setup.key("work", "done");
    this.timeout = simulation.any(List.of("0", "0", "0.15"));
    simulation.clients.add(2, this::produce);
    simulation.clients.addWorkers(hasCrowd() ? CROWD : simulation.random.nextInt(1, 5), this::work);
  }

  /** Whether there are enough workers and jobs for them to be served in waves. */
  private boolean hasCrowd() {
    return simulation.setup.seed() % 5 == 3;
  }

  private void produce(Connection connection, Runnable done) {
    List<Integer> ids =
        IntStream.range(
                jobs.size(),
                jobs.size() + simulation.any(List.of(1, 1, hasCrowd() ? CROWD / 2 : 3)))
            .boxed()
            .toList();
    Call push = new Call("RPUSH", simulation.any(queues), ids);
    ids.forEach(id -> jobs.add(new Job(id, push, new ArrayList<>())));
    connection.send(push, done);
  }

  /** Moves that are pipelined can share a batch. */
  private void work(Connection connection, Runnable done) {
    for (int more = moves ? simulation.any(List.of(0, 0, 4)) : 0; more > 0; more--) {
      pop(connection, () -> {});
    }
    pop(connection, done);
  }

  private void pop(Connection connection, Runnable done) {
    Call pop =
        moves
            ? new Call("BLMOVE", queues, destination, "LEFT", "RIGHT", timeout)
            : new Call("BLPOP", queues, timeout);
    connection.send(
        pop,
        () -> {
          List<String> reply = pop.texts();
          if (pop.isAcknowledged() && !reply.isEmpty()) {
            jobs.get(Integer.parseInt(reply.get(reply.size() - 1))).deliveries.add(pop);
          } else if (pop.isUnknown()) {
            popsInDoubt.add(pop);
          }
          done.run();
        });
  }

  private long maxWaitMillis() {
    return MAX_WAIT_MILLIS + simulation.distances.allowanceMillis();
  }

  /** Over long links a burst of jobs takes seconds, and each waits for those ahead of it. */
  private long dueNanos(Job job) {
    long deliveredNanos = job.deliveries.get(0).endedNanos;
    return simulation.distances == Distances.NONE
        ? job.push.endedNanos
        : jobs.stream()
            .flatMap(other -> other.deliveries.stream())
            .mapToLong(pop -> pop.endedNanos)
            .filter(nanos -> nanos < deliveredNanos)
            .reduce(job.push.endedNanos, Math::max);
  }

  /** How long a job waits if every node has left a stale waiter in the queue. */
  private long maxHeldUpMillis() {
    return maxWaitMillis() + simulation.setup.nodes() * 4L * TestSettings.TIMEOUTS.replica();
  }

  private long deliveries() {
    return jobs.stream().mapToLong(job -> job.deliveries.size()).sum();
  }

  @Override
  public void checkRecovered() {
    long delivered;
    do {
      delivered = deliveries();
      simulation.time.advanceMillis(maxHeldUpMillis());
    } while (simulation.distances != Distances.NONE && deliveries() > delivered);
    for (String queue : queues) {
      Call left = simulation.query("LRANGE", queue, 0, -1);
      if (!left.items().isEmpty()) {
        throw new AssertionError("workers sleep beside jobs: " + left);
      }
    }
  }

  @Override
  public void check() {
    checkRecovered();
    jobs.forEach(this::checkDeliveries);
    List<Job> undelivered =
        jobs.stream().filter(job -> job.push.isAcknowledged() && job.deliveries.isEmpty()).toList();
    if (undelivered.size() > popsInDoubt.size()
        || !undelivered.stream().allMatch(job -> mayBeTakenInDoubt(job, Excuse.POP_IN_DOUBT))) {
      throw new AssertionError(
          "with " + popsInDoubt.size() + " pops in doubt, no worker got " + undelivered);
    }
    if (moves) {
      List<String> moved = simulation.query("LRANGE", destination, 0, -1).texts();
      jobs.forEach(job -> checkMoved(job, Collections.frequency(moved, Integer.toString(job.id))));
    }
  }

  private void checkDeliveries(Job job) {
    if (job.deliveries.isEmpty()) {
      return;
    }
    if (job.push.isRefused()) {
      throw new AssertionError("a refused push has taken effect: " + job);
    }
    Excuse[] twice = {Excuse.POPPED_TWICE, Excuse.FALLBACKS};
    if (job.deliveries.size() > 1
        && !simulation.excuses(
            job.push,
            Call.last(job.deliveries),
            moves ? simulation.ofTransactions(twice) : twice)) {
      throw new AssertionError("delivered twice: " + job);
    }
    long waitedMillis =
        TimeUnit.NANOSECONDS.toMillis(job.deliveries.get(0).endedNanos - dueNanos(job));
    // A stale waiter of any earlier fault stays in the queue until a job comes for it.
    if (job.push.healthy
        && waitedMillis > maxWaitMillis()
        && !(waitedMillis <= maxHeldUpMillis()
            && simulation.excusesAt(
                simulation.level(),
                List.of(job.push),
                0,
                job.push.endedNanos,
                Excuse.STALE_WAITER))) {
      throw new AssertionError("no worker was woken for " + job);
    }
  }

  /** A pop in doubt can have taken the job at any time since the push. */
  private boolean mayBeTakenInDoubt(Job job, Excuse... candidates) {
    return popsInDoubt.stream().anyMatch(pop -> simulation.excuses(job.push, pop, candidates));
  }

  private void checkMoved(Job job, int copies) {
    int least = Math.max(job.deliveries.size(), job.push.isAcknowledged() ? 1 : 0);
    int most = job.push.isRefused() ? 0 : Math.max(job.deliveries.size(), 1);
    boolean mayBeRepeated = most > 0 && copies <= most + popsInDoubt.size();
    if (copies < least
        || (copies > most
            && !(mayBeRepeated
                && mayBeTakenInDoubt(job, simulation.ofTransactions(Excuse.IN_DOUBT))))) {
      throw new AssertionError(destination + " has " + copies + " copies of " + job);
    }
  }
}
