package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A job queue as the libraries build it: one script adds a job, and another finishes a job and
 * takes the next. They derive the keys of a job from its number, probe keys that do not exist, and
 * trim old jobs and events. No key has a hash tag.
 */
final class JobQueueLoad implements CostLoad {
  private static final int WORKERS = 24;
  private static final int JOBS_PER_RUN = 2 * WORKERS;
  private static final String PREFIX = "q:";
  private static final int KEPT = 1_000;
  private static final String DATA = "x".repeat(200);
  private static final List<String> KEYS =
      List.of("id", "wait", "active", "done", "events", "meta", "delayed", "marker");

  private static final String COMMON =
      """
      local ids, wait, active, done, events, meta, delayed, marker = unpack(KEYS)
      local kept = tonumber(redis.call('HGET', meta, 'kept'))
      local function emit(event, id)
        redis.call('XADD', events, 'MAXLEN', '~', kept, '*', 'event', event, 'job', id)
      end
      """;

  private static final String PUBLISHING =
      """
      local record = emit
      local function emit(event, id)
        record(event, id)
        redis.call('PUBLISH', event, id)
      end
      """;

  private static final String ADD =
      """
      local id = redis.call('INCR', ids)
      redis.call('HSET', ARGV[1] .. id, 'name', 'mail', 'data', ARGV[2], 'delay', 0)
      emit('added', id)
      redis.call('LPUSH', wait, id)
      redis.call('ZADD', marker, 0, 'ready')
      emit('waiting', id)
      return id
      """;

  private static final String FINISH_AND_TAKE =
      """
      local prefix, finished, token = unpack(ARGV)
      if finished ~= '' then
        local job = prefix .. finished
        assert(redis.call('GET', job .. ':lock') == token)
        assert(redis.call('SCARD', job .. ':children') == 0)
        redis.call('DEL', job .. ':lock')
        assert(redis.call('LREM', active, -1, finished) == 1)
        redis.call('HSET', job, 'result', 'sent')
        redis.call('ZADD', done, finished, finished)
        for _, id in ipairs(redis.call('ZREVRANGE', done, kept, -1)) do
          local old = prefix .. id
          assert(redis.call('DEL', old, old .. ':logs', old .. ':children', old .. ':errors') == 1)
        end
        redis.call('ZREMRANGEBYRANK', done, 0, -kept - 1)
        emit('completed', finished)
      end
      assert(#redis.call('ZRANGEBYSCORE', delayed, 0, 1, 'LIMIT', 0, 100) == 0)
      local id = redis.call('RPOPLPUSH', wait, active)
      redis.call('SET', prefix .. id .. ':lock', token, 'PX', 600000)
      redis.call('HINCRBY', prefix .. id, 'attempts', 1)
      emit('active', id)
      return {id, redis.call('HGET', prefix .. id, 'data')}
      """;

  private final Simulation simulation;
  private final String prelude;
  private final List<String> keys;
  private final List<Connection> producers = new ArrayList<>();
  private final List<Connection> workers = new ArrayList<>();
  private final String[] jobOfWorker;
  private final Set<String> added = new HashSet<>();
  private final Set<String> taken = new HashSet<>();
  private String add;
  private String finishAndTake;

  JobQueueLoad(Simulation simulation) {
    this(simulation, COMMON, WORKERS);
  }

  /** The same queue, whose scripts also publish each event. */
  static JobQueueLoad publishing(Simulation simulation) {
    return new JobQueueLoad(simulation, COMMON + PUBLISHING, WORKERS);
  }

  /** The same queue with one job at work, so that no two jobs share a batch. */
  static JobQueueLoad withOneWorker(Simulation simulation) {
    return new JobQueueLoad(simulation, COMMON, 1);
  }

  private JobQueueLoad(Simulation simulation, String prelude, int workerCount) {
    this.prelude = prelude;
    this.simulation = simulation;
    this.keys = KEYS.stream().map(name -> PREFIX + name).toList();
    for (int i = 0; i < Math.max(1, simulation.gateways.all.size()); i++) {
      producers.add(CostLoad.connect(simulation, i));
      workers.add(CostLoad.connect(simulation, i + 1));
    }
    this.jobOfWorker = new String[workerCount];
    Arrays.fill(jobOfWorker, "");
  }

  /** Plain commands write the queue's history, which is much quicker than running those jobs. */
  @Override
  public void warmUp() {
    List<Call> history =
        new ArrayList<>(
            List.of(
                new Call("SET", PREFIX + "id", KEPT),
                new Call("HSET", PREFIX + "meta", "kept", KEPT)));
    for (int id = 1; id <= KEPT; id++) {
      history.add(new Call("XADD", PREFIX + "events", "*", "event", "completed", "job", id));
    }
    history.add(
        new Call(
            "ZADD",
            PREFIX + "done",
            IntStream.rangeClosed(1, KEPT).boxed().flatMap(id -> Stream.of(id, id)).toList()));
    for (int id = 1; id <= (runs() + 1) * JOBS_PER_RUN - jobOfWorker.length; id++) {
      history.add(new Call("HSET", PREFIX + id, "data", DATA));
    }
    simulation.query(history);
    add = simulation.query("SCRIPT", "LOAD", prelude + ADD).texts().get(0);
    finishAndTake = simulation.query("SCRIPT", "LOAD", prelude + FINISH_AND_TAKE).texts().get(0);
    IntStream.range(0, 2 * WORKERS).forEach(job -> addJob(0));
    simulation.await("first jobs", () -> added.size() == 2 * WORKERS);
    work(2 * WORKERS);
  }

  @Override
  public int runs() {
    return jobOfWorker.length == WORKERS ? 6 : 1;
  }

  /** A look-up that bypasses the filters would cost at least one read for each job. */
  @Override
  public double falsePositives() {
    return 0.25;
  }

  @Override
  public int run() {
    work(JOBS_PER_RUN);
    return JOBS_PER_RUN;
  }

  private void work(int jobs) {
    int end = added.size() + jobs;
    int each = jobs / jobOfWorker.length;
    IntStream.range(0, jobOfWorker.length).forEach(worker -> takeJobs(worker, each));
    simulation.await("end of the jobs", () -> added.size() == end);
  }

  private void addJob(int worker) {
    Call call = new Call("EVALSHA", add, KEYS.size(), keys, PREFIX, DATA);
    producers.get(worker % producers.size()).send(call, () -> expectNext(added, call));
  }

  /** Returns the number of the job. Only the replies of a single connection come in order. */
  private String expectNext(Set<String> earlier, Call call) {
    String id = call.texts().get(0);
    assertTrue(earlier.add(id), "job " + id + " again");
    if (workers.size() == 1) {
      assertEquals("" + (KEPT + earlier.size()), id);
    }
    return id;
  }

  private void takeJobs(int worker, int left) {
    Call call =
        new Call(
            "EVALSHA",
            finishAndTake,
            KEYS.size(),
            keys,
            PREFIX,
            jobOfWorker[worker],
            "worker" + worker);
    workers
        .get(worker % workers.size())
        .send(
            call,
            () -> {
              jobOfWorker[worker] = expectNext(taken, call);
              assertEquals(List.of(jobOfWorker[worker], DATA), call.texts());
              addJob(worker);
              if (left > 1) {
                takeJobs(worker, left - 1);
              }
            });
  }

  /** All jobs take turns on the queue's keys. */
  @Override
  public int independentOperations() {
    return 1;
  }
}
