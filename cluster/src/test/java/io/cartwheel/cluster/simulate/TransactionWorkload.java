package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.kit.SimulatedMachine;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.TestLists;
import io.cartwheel.cluster.kit.TestLists.Step;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.GetRequest;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.ValueNeed;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.BlockString;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What clients ask in a run with transactions. They append to logs, which are lists or strings,
 * move jobs between two queues, and now and then overwrite a hash that takes several slices.
 * Requests come in bursts, so that they meet each other's locks.
 */
final class TransactionWorkload implements Update.Decoder {
  private static final long MILLI = 1_000_000;
  private static final long LOOK_NANOS = 200 * MILLI;
  private static final List<String> LOGS = List.of("list0", "list1", "q:list2", "text0", "text1");
  static final List<String> QUEUES = List.of("jobs0", "jobs1");
  private static final String HASH = "hash";
  private static final int FIELDS = 5;
  private static final int FIELD_BYTES = 70_000;

  private final Run run;
  private final SimulatedTime time;
  private final SplittableRandom random;
  private final TransactionOracle oracle;

  /** A command cannot throw it: the node would take that for the command's defect. */
  private String violation;

  TransactionWorkload(Run run, SimulatedTime time, TransactionOracle oracle) {
    this.run = run;
    this.time = time;
    this.oracle = oracle;
    this.random = new SplittableRandom(run.plan().seed() ^ 0xb5c0_fbcf_ec4d_3b2fL);
  }

  /** Most clients of a machine ask its gateway, if it has one. */
  SimulatedMachine<?> nodeOn(Machine machine) {
    return machine.gateway != null && random.nextInt(4) > 0 ? machine.gateway : machine;
  }

  /** Sends a few requests, to this node and others; {@code next} runs when the first has ended. */
  void one(SimulatedMachine<?> at, Runnable next) {
    ask(at, next);
    burst(random.nextInt(3), 5 * MILLI);
  }

  /** So many requests at any nodes, within this time. */
  void burst(int requests, long nanos) {
    for (int i = 0; i < requests; i++) {
      SimulatedMachine<?> at = nodeOn(any(run.machines()));
      time.after(
          random.nextLong(nanos),
          () -> {
            if (at.takesRequests()) {
              ask(at, () -> {});
            }
          });
    }
  }

  boolean isDone() {
    return oracle.requests.stream()
        .noneMatch(request -> request.outcome == Request.Outcome.PENDING);
  }

  private <T> T any(List<T> of) {
    return of.get(random.nextInt(of.size()));
  }

  private void ask(SimulatedMachine<?> at, Runnable then) {
    int die = random.nextInt(10);
    List<String> logs = new ArrayList<>();
    // With many keys, nearly every transaction would wait for some stalled coordinator.
    int fewest = run.plan().stalls() ? 1 : 2;
    for (int count = die < 6 ? fewest + random.nextInt(2) : 1; logs.size() < count; ) {
      String log = any(LOGS);
      if (!logs.contains(log)) {
        logs.add(log);
      }
    }
    LoggedRequest request =
        new LoggedRequest(
            oracle.requests.size(),
            at.index,
            die < 6,
            time.monotonicNanos(),
            logs,
            die < 5 || die == 6);
    oracle.requests.add(request);
    run.oracle().log(() -> request + " is sent to " + at);
    Runnable next =
        () -> {
          if (at instanceof Gateway && request.outcome == Request.Outcome.OK) {
            run.counts().add(Fault.GATEWAY_SERVED);
          }
          then.run();
        };
    if (request.isTransaction) {
      transact(at, request, result -> onAnswered(request, result, next));
    } else {
      askPlainly(at, request, next);
    }
    whenOrphaned(at, at.starts(), request, next);
  }

  private void askPlainly(SimulatedMachine<?> at, LoggedRequest request, Runnable next) {
    Coordinator coordinator = at.node.coordinator();
    String log = request.logs.get(0);
    Consumer<Result<byte[]>> done =
        result -> {
          if (result.failure() == null) {
            request.seen.put(log, numbersIn(log, List.of(History.text(result.value()).split(" "))));
          }
          onAnswered(request, result, next);
        };
    if (request.appends) {
      coordinator.write(
          WriteRequest.readModifyWrite(keys(request.logs), new Plain(request), 0), done);
    } else if (isList(log)) {
      coordinator.query(
          new QueryRequest<>(keys(request.logs), new Plain(request), QueryRequest.ANY_OWNER), done);
    } else {
      coordinator.get(
          new GetRequest(TestUpdates.key(log), 0),
          result ->
              done.accept(
                  new Result<>(
                      result.failure() == null
                          ? History.bytes(String.join(" ", entriesOf(result.value())))
                          : null,
                      result.failure())));
    }
  }

  private void transact(
      SimulatedMachine<?> at, LoggedRequest request, Consumer<Result<List<String>>> done) {
    List<Step> steps = new ArrayList<>();
    if (random.nextBoolean()) {
      steps.add(visit(request, request.logs));
    } else {
      request.logs.forEach(log -> steps.add(visit(request, List.of(log))));
    }
    if (request.appends && random.nextBoolean()) {
      request.addsJob = random.nextInt(3) == 0;
      steps.add(random.nextInt(steps.size() + 1), onQueues(request, random.nextBoolean()));
    }
    if (random.nextInt(20) == 0) {
      steps.add(onHash(request));
    }
    List<Key> declared =
        steps.stream().limit(random.nextInt(4)).flatMap(step -> step.keys().stream()).toList();
    // As a script might, it keeps its locks for a while: rarely for longer than any timeout.
    long holdNanos =
        random.nextInt(3) > 0
            ? 0
            : random.nextLong(random.nextInt(30) == 0 ? 2_000 * MILLI : 20 * MILLI);
    int holdAt = 1 + random.nextInt(steps.size());
    long process = at.starts();
    at.node
        .coordinator()
        .transact(
            new TransactionRequest<>(
                declared,
                0,
                body ->
                    TestLists.execute(
                        body,
                        steps.subList(0, holdAt),
                        new ArrayList<>(),
                        results ->
                            after(
                                holdNanos,
                                at,
                                process,
                                () -> TestLists.execute(body, steps, results, body::commit))),
                ValueNeed.ALL),
            done);
  }

  /**
   * Runs a task as another thread of a process would: not while that is paused, and never once it
   * is gone.
   */
  private void after(long nanos, SimulatedMachine<?> at, long process, Runnable task) {
    if (!at.isRunning() || at.starts() != process) {
      return;
    }
    if (nanos == 0 && !at.isPaused()) {
      task.run();
    } else {
      time.after(Math.max(nanos, MILLI), () -> after(0, at, process, task));
    }
  }

  /** Reads some logs, and appends to each before it reads the next. */
  private Step visit(LoggedRequest request, List<String> logs) {
    return new Step(
        keys(logs),
        drafts -> {
          for (int k = 0; k < logs.size(); k++) {
            request.seen.put(
                logs.get(k), numbersIn(logs.get(k), visit(request, logs.get(k), drafts.get(k))));
          }
          return "";
        });
  }

  private List<String> visit(LoggedRequest request, String log, Draft draft) {
    List<String> entries = isList(log) ? TestLists.all(draft) : entriesOf(draft.reading());
    if (request.appends && isList(log)) {
      // Empty items make one list longer than what comes with its lock.
      TestLists.push(
          draft,
          log.equals("list0")
              ? List.of("" + request.number, "", "", "", "")
              : List.of("" + request.number));
    } else if (request.appends) {
      draft.edit(
          edited(draft.reading(), appended(entries, request)),
          Sibling.STRING,
          Sibling.NO_EXPIRY,
          false);
    }
    return entries;
  }

  private Step onQueues(LoggedRequest request, boolean isForward) {
    return new Step(
        keys(QUEUES),
        drafts -> {
          String job =
              request.addsJob ? "" + request.number : TestLists.pop(drafts.get(isForward ? 0 : 1));
          TestLists.push(drafts.get(isForward ? 1 : 0), job.isEmpty() ? List.of() : List.of(job));
          return job;
        });
  }

  private Step onHash(LoggedRequest request) {
    return new Step(
        keys(List.of(HASH)),
        drafts -> {
          Elements fields = drafts.get(0).elements(ElementKind.FIELD);
          long writers =
              fields.byName().range(0, FIELDS).stream()
                  .map(field -> ByteBuffer.wrap(field.value()).getInt())
                  .distinct()
                  .count();
          request.sawTornHash = writers > 1 || fields.size() % FIELDS != 0;
          for (int i = 0; request.appends && i < FIELDS; i++) {
            fields.put(
                new Element(
                    new byte[] {(byte) i},
                    ByteBuffer.allocate(FIELD_BYTES).putInt(request.number).array()));
          }
          return "";
        });
  }

  private static boolean isList(String log) {
    return log.contains("list");
  }

  private static List<Key> keys(List<String> names) {
    return names.stream().map(TestUpdates::key).toList();
  }

  /** Concurrent values of a string are merged, as a client would. */
  private List<String> entriesOf(Reading text) {
    if (text.isConflict() && run.plan().isUntroubled()) {
      violation = "siblings, though nothing ever failed: " + text.live();
    }
    return text.live().stream()
        .flatMap(value -> Stream.of(History.text(value.value()).split(" ")))
        .distinct()
        .toList();
  }

  /** A value that resolves siblings shares no block with them. */
  private static BlockString edited(Reading old, byte[] bytes) {
    return SplitStrings.edited(old.isConflict() ? null : old.single(), bytes);
  }

  private byte[] appended(List<String> entries, LoggedRequest request) {
    if (entries.contains("" + request.number)) {
      violation = request + " is executed on top of itself";
    }
    return History.bytes((String.join(" ", entries) + " " + request.number).strip());
  }

  private BitSet numbersIn(String log, List<String> entries) {
    BitSet numbers = new BitSet();
    for (String entry : entries) {
      if (!entry.isEmpty() && numbers.get(Integer.parseInt(entry))) {
        violation = "#" + entry + " is twice in " + log;
      } else if (!entry.isEmpty()) {
        numbers.set(Integer.parseInt(entry));
      }
    }
    return numbers;
  }

  private void onAnswered(LoggedRequest request, Result<?> result, Runnable next) {
    run.oracle()
        .log(
            () -> request + " is answered, failure: " + result.failure() + ", saw " + request.seen);
    if (violation != null || request.outcome != Request.Outcome.PENDING) {
      throw new Violation(violation != null ? violation : request + " is answered again");
    }
    request.endedNanos = time.monotonicNanos();
    if (result.failure() == null) {
      request.outcome = Request.Outcome.OK;
      request.owners = result.owners();
    } else {
      try {
        oracle.onFailed(request, result.failure());
      } catch (Violation found) {
        // The node would take it for a defect of the transaction, and go on.
        time.after(
            0,
            () -> {
              throw found;
            });
      }
      boolean isUncertain =
          result.failure() instanceof Failure.NoQuorum failure && failure.mayTakeEffect();
      request.outcome = isUncertain ? Request.Outcome.UNCERTAIN : Request.Outcome.REFUSED;
    }
    // Only a validated execution counts. "Nothing leaves before that" (internals/transactions.md).
    if (request.sawTornHash && oracle.isIsolated() && request.outcome != Request.Outcome.REFUSED) {
      violation = request + " sees a part of a transaction in " + HASH;
    }

    next.run();
  }

  private void whenOrphaned(
      SimulatedMachine<?> at, long process, LoggedRequest request, Runnable next) {
    if (request.outcome != Request.Outcome.PENDING) {
      return;
    }
    if (at.isRunning() && at.starts() == process) {
      time.after(LOOK_NANOS, () -> whenOrphaned(at, process, request, next));
    } else {
      request.outcome = Request.Outcome.ORPHANED;
      next.run();
    }
  }

  /** Reads all keys of a cluster that is well, and has them judged. */
  void judge() {
    run.await(this::isDone, "answers to all requests");
    Map<String, BitSet> logs = new TreeMap<>();
    List<Integer> jobs = new ArrayList<>();
    Step readAll =
        new Step(
            keys(Stream.concat(LOGS.stream(), QUEUES.stream()).toList()),
            drafts -> {
              for (int k = 0; k < LOGS.size(); k++) {
                logs.put(
                    LOGS.get(k),
                    numbersIn(
                        LOGS.get(k),
                        isList(LOGS.get(k))
                            ? TestLists.all(drafts.get(k))
                            : entriesOf(drafts.get(k).reading())));
              }
              jobs.clear();
              drafts
                  .subList(LOGS.size(), drafts.size())
                  .forEach(queue ->
                      TestLists.all(queue).forEach(job -> jobs.add(Integer.parseInt(job))));
              return "";
            });
    List<Result<List<String>>> answer = new ArrayList<>();
    any(run.ring().members())
        .node
        .coordinator()
        .transact(TestLists.transaction(readAll.keys(), List.of(readAll)), answer::add);
    run.await(() -> !answer.isEmpty(), "answer to the last read");
    if (violation != null || answer.get(0).failure() != null) {
      throw new Violation(
          violation != null
              ? violation
              : "all is well, and a read ends with " + answer.get(0).failure());
    }
    oracle.judge(logs, jobs);
  }

  @Override
  public TestUpdate decode(byte[] update) {
    return new Plain(oracle.requests.get(Integer.parseInt(History.text(update))));
  }

  /** A command on one log; its result has the entries that it has found. */
  private final class Plain implements TestUpdate {
    private final LoggedRequest request;

    Plain(LoggedRequest request) {
      this.request = request;
    }

    @Override
    public Traits traits() {
      return Traits.READ_MODIFY_WRITE.with(Trait.USES_ELEMENTS, isList(request.logs.get(0)));
    }

    @Override
    public TestUpdate.Decision decide(List<Reading> current, long nowMillis) {
      List<String> entries = entriesOf(current.get(0));
      return new TestUpdate.Decision(
          List.of(
              new Update.Change.Edit(
                  edited(current.get(0), appended(entries, request)), Sibling.NO_EXPIRY)),
          History.bytes(String.join(" ", entries)));
    }

    @Override
    public byte[] run(List<Draft> keys, List<Update.Event> events) {
      return History.bytes(String.join(" ", visit(request, request.logs.get(0), keys.get(0))));
    }

    @Override
    public byte[] encode() {
      return History.bytes("" + request.number);
    }
  }
}
