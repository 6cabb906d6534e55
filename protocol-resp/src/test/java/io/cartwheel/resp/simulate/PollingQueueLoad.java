package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * A job queue with the commands of Laravel's. Each worker has a connection, and waits for every
 * reply: it looks for delayed and for overdue jobs, reserves a job, adds another, and removes its
 * reservation. All keys are declared, and all workers use the same four.
 */
@NullMarked
final class PollingQueueLoad implements CostLoad {
  private static final int JOBS_PER_WORKER = 6;

  /** Each worker's jobs take so much longer than the last one's, so that they fall out of step. */
  private static final long JOB_STEP_NANOS = 1_300_000;

  private static final int BACKLOG = 200;
  private static final String DATA = "x".repeat(400);
  private static final String QUEUE = "queues:default";
  private static final String DELAYED = QUEUE + ":delayed";
  private static final String RESERVED = QUEUE + ":reserved";
  private static final String NOTIFY = QUEUE + ":notify";

  private static final String PUSH =
      "redis.call('RPUSH', KEYS[1], ARGV[1]) return redis.call('RPUSH', KEYS[2], 1)";

  private static final String MIGRATE =
      """
      local due = redis.call('ZRANGEBYSCORE', KEYS[1], '-inf', ARGV[1])
      for _, job in ipairs(due) do
        redis.call('ZREM', KEYS[1], job)
        redis.call('RPUSH', KEYS[2], job)
        redis.call('RPUSH', KEYS[3], 1)
      end
      return #due
      """;

  private static final String POP =
      """
      local job = redis.call('LPOP', KEYS[1])
      redis.call('ZADD', KEYS[2], ARGV[1], job)
      redis.call('LPOP', KEYS[3])
      return job
      """;

  private final Simulation simulation;
  private final List<Connection> workers = new ArrayList<>();
  private final Set<String> taken = new HashSet<>();
  private int added;
  private int finished;

  PollingQueueLoad(Simulation simulation, int workerCount) {
    this.simulation = simulation;
    for (int i = 0; i < workerCount; i++) {
      workers.add(CostLoad.connect(simulation, i));
    }
  }

  @Override
  public void warmUp() {
    List<Call> backlog = new ArrayList<>();
    while (added < BACKLOG) {
      backlog.add(push());
    }
    simulation.query(backlog);
    run();
    run();
  }

  @Override
  public int run() {
    int jobs = JOBS_PER_WORKER * workers.size();
    int end = finished + jobs;
    workers.forEach(worker -> work(worker, JOBS_PER_WORKER));
    simulation.await("end of the jobs", () -> finished == end);
    return jobs;
  }

  private void work(Connection worker, int left) {
    Call pop = new Call("EVAL", POP, 3, QUEUE, RESERVED, NOTIFY, 90);
    long jobNanos = workers.indexOf(worker) * JOB_STEP_NANOS;
    Consumer<String> perform =
        job -> simulation.time.after(jobNanos, () -> finish(worker, job, left));
    Runnable reserve = () -> send(worker, pop, perform);
    migrate(worker, DELAYED, () -> migrate(worker, RESERVED, reserve));
  }

  private void migrate(Connection worker, String from, Runnable then) {
    expect(worker, new Call("EVAL", MIGRATE, 3, from, QUEUE, NOTIFY, 0), "0", then);
  }

  private void finish(Connection worker, String job, int left) {
    assertTrue(job.endsWith(DATA) && taken.add(job), job);
    Runnable next =
        () -> {
          finished++;
          if (left > 1) {
            work(worker, left - 1);
          }
        };
    send(
        worker,
        push(),
        length -> {
          assertTrue(Integer.parseInt(length) <= BACKLOG, length);
          expect(worker, new Call("ZREM", RESERVED, job), "1", next);
        });
  }

  private Call push() {
    return new Call("EVAL", PUSH, 2, QUEUE, NOTIFY, ++added + DATA);
  }

  private static void expect(Connection worker, Call call, String expected, Runnable then) {
    send(
        worker,
        call,
        reply -> {
          assertEquals(expected, reply);
          then.run();
        });
  }

  private static void send(Connection worker, Call call, Consumer<String> then) {
    worker.send(call, () -> then.accept(call.texts().get(0)));
  }

  /** All jobs take turns on the queue's keys. */
  @Override
  public int independentOperations() {
    return 1;
  }
}
