package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.MachineClock;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.StreamMessages;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.storage.Table;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One seed from beginning to end: formation, safety under faults, healing, liveness, and progress
 * while a fault lasts.
 */
final class Run implements Disks {
  /** Nobody wants to know. */
  static final Consumer<String> SILENT = line -> {};

  private static final long LIMIT_MILLIS = 120_000;
  private static final long STEP_MILLIS = 50;

  /** About ten times what is usual. */
  private static final long RUNAWAY_EVENTS = 500_000;

  private static final long RUNAWAY_EVENTS_PER_STEP = 2_000;

  /** After healing: connections, hints of lateness and all requests of before are over. */
  private static final long SETTLE_MILLIS = 3_000;

  /** After a fault in the midst of a transaction, so many requests come within this time. */
  private static final int AMBUSH_REQUESTS = 8;

  private static final long AMBUSH_NANOS = 400_000_000;

  private final Plan plan;
  private final Convergence convergence;
  private final Consumer<String> log;
  private final SimulatedTime time;
  private final VirtualNetwork network;
  private final Fault.Counts counts = new Fault.Counts();
  private final List<Machine> machines = new ArrayList<>();
  private final List<Gateway> gateways = new ArrayList<>();
  private final VirtualNetwork.Observer observer;
  private final ObservedRing ring;
  private final Calm calm;
  private final Suspicions suspicions;
  private final Oracle oracle;
  private final Storms faults;
  private final Requests requests;
  private final Workload workload;
  private final ElementOracle elements;
  private final ElementWorkload elementWorkload;
  private final CounterWorkload counters;
  private final TransactionOracle transactionOracle;
  private final TransactionWorkload transactions;

  /** Row keys of the clients' keys, as disks have them. */
  private final Map<String, byte[]> rowKeys = new HashMap<>();

  private boolean isJudged;

  private Run(Plan plan, String engine, Convergence convergence, Consumer<String> log) {
    this.plan = plan;
    this.convergence = convergence;
    this.ring = new ObservedRing(plan, machines, counts);
    this.time = new SimulatedTime(plan.seed());
    time.setRunawayEvents(RUNAWAY_EVENTS + plan.steps() * RUNAWAY_EVENTS_PER_STEP);
    boolean silent = log == SILENT;
    this.log =
        silent
            ? SILENT
            : line -> log.accept(String.format("%9.3f %s", time.monotonicNanos() / 1e9, line));
    this.network = new VirtualNetwork(time, this::throughCodec);
    this.calm = new Calm(time, ring, machines);
    this.suspicions = new Suspicions(time, machines);
    this.oracle = new Oracle(time, plan, this, calm, counts, this.log);
    this.elements = new ElementOracle(this, time);
    this.elementWorkload = new ElementWorkload(this, time, elements);
    this.counters = new CounterWorkload(this, time);
    this.transactionOracle = new TransactionOracle(plan, oracle);
    this.transactions = new TransactionWorkload(this, time, transactionOracle);
    this.observer = this::onSent;
    network.observe(observer);
    List<String> seeds = new ArrayList<>();
    for (int i = 0; i < plan.nodes(); i++) {
      seeds.add(Machine.memberAddress(0, i));
    }
    for (int i = 0; i < nodes(); i++) {
      machines.add(machine(i, engine, seeds));
    }
    for (int i = plan.nodes(); i < nodes(); i++) {
      machines.get(i).comeAsNew(seeds);
    }
    SplittableRandom asking = time.newRandom();
    this.requests =
        new Requests(plan, time, asking, machines, oracle, calm, suspicions, counts, this.log);
    this.workload =
        new Workload(
            plan,
            time,
            asking,
            machines,
            oracle,
            requests,
            elementWorkload,
            counters,
            transactions);
    this.faults =
        new Storms(
            plan,
            time,
            network,
            machines,
            calm,
            counts,
            new Ambush(plan, time, machines, oracle, calm, workload, requests, asking),
            this.log);
  }

  private Machine machine(int index, String engine, List<String> seeds) {
    LoggedDisk disk =
        new LoggedDisk(
            time,
            engine,
            new LoggedDisk.Observer() {
              @Override
              public void onBatch() {
                oracle.onBatch(index);
              }

              @Override
              public void onWrite(Table table, byte[] key, byte[] before, byte[] after) {
                if (!isJudged) {
                  Run.this.onWrite(index, table, key, before, after);
                }
              }

              @Override
              public void onApplied() {
                elements.copies.onApplied(index);
              }

              @Override
              public void onLost(DiskLoss loss) {
                elements.copies.onLost(index, loss.how());
                counters.onLost(loss.how());
                oracle.onLoss(loss);
              }
            },
            counts);
    Machine.Surroundings around =
        new Machine.Surroundings(
            plan,
            time,
            network,
            oracle,
            plan.transactions()
                ? place -> transactions
                : plan.counters() ? place -> counters : elements::decoder,
            () -> faults.onDiskFailed(machines.get(index)),
            counts);
    Machine machine = new Machine(index, seeds, disk, around);
    if (index < plan.gateways()) {
      machine.gateway = new Gateway(machine, around, transactions);
      gateways.add(machine.gateway);
    }
    return machine;
  }

  /**
   * Runs a seed.
   *
   * @param engine as in {@link Backing#of}
   * @param log told what happens, line by line
   */
  static Report of(Plan plan, String engine, Consumer<String> log) {
    return of(plan, Set.of(), engine, log);
  }

  /** The same, with an operator at work. */
  static Report of(Plan plan, Set<Change> changes, String engine, Consumer<String> log) {
    Run run = new Run(plan, engine, Convergence.BY_ITSELF, log);
    String failure = null;
    try {
      run.run(changes);
      if (changes.contains(Change.LASTING_FAULT)) {
        run.runLastingPhase();
      }
    } catch (Violation violation) {
      failure = run.at() + violation.getMessage();
    } catch (RuntimeException | AssertionError | StackOverflowError broken) {
      failure = run.at() + "a loop broke: " + firstLines(broken);
    } finally {
      run.machines.forEach(machine -> machine.disk.discard());
    }
    run.elements.history.requests.stream()
        .filter(request -> request.overwritesElements() && request.isStoredTwice())
        .forEach(request -> run.counts.add(Fault.ELEMENTS_RETRIED));
    long acknowledged =
        run.oracle.history().requests.stream().filter(Request::isAcknowledged).count()
            + run.counters.acknowledged()
            + run.transactionOracle.requests.stream()
                .filter(request -> request.outcome == Request.Outcome.OK)
                .count()
            + run.elements.history.requests.stream()
                .filter(request -> request.outcome == Request.Outcome.OK)
                .count();
    return new Report(
        plan,
        run.counts,
        run.oracle.excuses(),
        run.oracle.history().requests.size()
            + run.elements.history.requests.size()
            + run.counters.requests()
            + run.transactionOracle.requests.size(),
        acknowledged,
        MachineClock.millis(run.time.monotonicNanos()),
        run.time.trace(),
        failure);
  }

  private String at() {
    return String.format("at %.3f s: ", time.monotonicNanos() / 1e9);
  }

  private static String firstLines(Throwable broken) {
    StringWriter text = new StringWriter();
    broken.printStackTrace(new PrintWriter(text));
    return text.toString().lines().limit(12).reduce("", (a, b) -> a + "\n    " + b.strip());
  }

  private void run(Set<Change> changes) {
    Upgrader upgrader = changes.contains(Change.UPGRADES) ? upgrader() : null;
    Remains remains = new Remains(this);
    faults.skewClocks();
    machines.subList(0, plan.nodes()).forEach(Machine::start);
    await(ring::allSeeEachOther, "formation");
    if (plan.gateways() > 0) {
      // Until the founders have their votes, strict keys need all of them.
      await(
          () ->
              machines.subList(0, plan.nodes()).stream()
                  .noneMatch(one -> NodeProbe.keyspaceChange(one.node).isFounding()),
          "votes");
    }
    ring.observeAll();
    gateways.forEach(Gateway::start);
    awaitLeases();
    CacheWorkload cache = new CacheWorkload(this, time);
    if (changes.contains(Change.CACHES)) {
      cache.begin();
    }
    machines.subList(plan.nodes(), nodes()).forEach(Machine::start);
    workload.begin(plan.steps());
    faults.begin();
    KeyspaceChanger changer = new KeyspaceChanger(plan, time, machines, oracle.history(), log);
    if (upgrader != null) {
      upgrader.begin();
    }
    if (changes.contains(Change.KEYSPACES)) {
      oracle.history().keyspaces.follow(changer::latest);
      changer.begin();
    }
    if (!time.runUntil(workload::isDone, LIMIT_MILLIS)) {
      throw new Violation("clients wait for ever");
    }
    changer.end();
    cache.end();
    if (upgrader != null) {
      upgrader.end();
    }
    faults.end();
    await(() -> ring.members().stream().allMatch(Machine::takesRequests), "restart of all");
    await(ring::allSeeEachOther, "connections between all after healing");
    awaitLeases();
    awaitInSteps(
        ring::haveMovesEnded,
        () ->
            "no end of the moves: "
                + ring.moving()
                + remains.heldForOthers()
                + "; "
                + ring.views());
    if (upgrader != null) {
      upgrader.finish();
    }
    settle();
    log.accept("safety is judged");
    oracle.checkNothingIsLost(nowMillis());
    remains.checkNothingIsLeft();
    if (!nothingIsWrong()) {
      throw new Violation(
          "nodes lose sight of each other, though nothing is wrong: " + ring.views());
    }
    writeOnceMore();
    settle();
    // What nodes keep for others reaches them, and is let go.
    awaitInSteps(() -> remains.heldForOthers() == null, remains::heldForOthers);
    convergence.demand(this);
    if (changes.contains(Change.CACHES)) {
      cache.judge();
    }
    oracle.checkNothingIsLost(nowMillis());
    if (plan.transactions()) {
      transactions.judge();
    } else if (plan.counters()) {
      counters.judge();
    } else if (plan.collections()) {
      ElementRemains left = new ElementRemains(this, elements);
      awaitInSteps(() -> left.flaw() == null, left::flaw);
      elementWorkload.judge();
    } else {
      ring.members().forEach(machine -> AllKeysScan.check(this, machine));
    }
    awaitNothingUnderWay();
    remains.checkNothingIsLeft();
    if (plan.reaps()) {
      awaitInSteps(
          () -> remains.deadRow() == null, () -> "no end of the dead rows: " + remains.deadRow());
      oracle.checkNothingIsLost(nowMillis());
    }
  }

  private void awaitLeases() {
    await(() -> gateways.stream().allMatch(Gateway::takesRequests), "leases of all gateways");
  }

  private void runLastingPhase() {
    if (ring.members().size() >= LastingLoad.COPIES) {
      // The workload's oracles have judged, and know nothing of the keys that follow.
      isJudged = true;
      network.observe((from, to, message, arrives) -> {});
      counts.add(Fault.LASTING);
      new LastingPhase(this, network, log).run();
    }
  }

  private Upgrader upgrader() {
    Upgrader upgrader = new Upgrader(this, time, counts, log);
    network.observe((from, to, message, arrives) -> {
      // Gateways always run this build.
      if (!Gateway.isOne(from) && !Gateway.isOne(to)) {
        upgrader
            .oracle()
            .onSent(
                machines.get(ObservedRing.number(from)),
                machines.get(ObservedRing.number(to)),
                arrives);
      }
      observer.onSent(from, to, message, arrives);
    });
    return upgrader;
  }

  /** Until what was lost has been waited for in vain, too. */
  private void settle() {
    time.advanceMillis(SETTLE_MILLIS);
    awaitNothingUnderWay();
  }

  /** What goes on in the background may be reading a row just now; that ends. */
  private void awaitNothingUnderWay() {
    time.runUntil(
        () ->
            machines.stream()
                    .filter(Machine::isRunning)
                    .allMatch(machine -> machine.leftovers() == null)
                && gateways.stream().allMatch(gateway -> gateway.leftovers() == null),
        LIMIT_MILLIS);
  }

  /** Once all is well, every key can be written, and every write sees what was there. */
  private void writeOnceMore() {
    workload.begin(plan.steps() / 8);
    await(workload::isDone, "end of the requests after healing");
    for (Request request : oracle.history().requests) {
      if (request.begunInCalm
          && request.outcome == Request.Outcome.PENDING
          && machines.get(request.node).starts() == request.process) {
        throw new Violation(request + " " + request.keys + " is never answered");
      }
    }
  }

  // What the phases and their policies are made of.

  Plan plan() {
    return plan;
  }

  Oracle oracle() {
    return oracle;
  }

  Requests requests() {
    return requests;
  }

  List<Machine> machines() {
    return machines;
  }

  List<Gateway> gateways() {
    return gateways;
  }

  Fault.Counts counts() {
    return counts;
  }

  ObservedRing ring() {
    return ring;
  }

  void restart(Machine machine, long downMillis) {
    faults.restart(machine, downMillis);
  }

  void advanceMillis(long millis) {
    time.advanceMillis(millis);
  }

  void await(BooleanSupplier condition, String what) {
    if (!time.runUntil(condition, LIMIT_MILLIS)) {
      throw new Violation("no " + what + ": " + ring.views());
    }
  }

  /** For what takes long to look at. */
  void awaitInSteps(BooleanSupplier condition, Supplier<String> otherwise) {
    long stepMillis = plan.collections() ? 10 * STEP_MILLIS : STEP_MILLIS;
    for (long waited = 0; !condition.getAsBoolean(); waited += stepMillis) {
      if (waited >= LIMIT_MILLIS) {
        throw new Violation(otherwise.get());
      }
      time.advanceMillis(stepMillis);
    }
  }

  private long hybridMillis() {
    return machines.stream()
        .filter(Machine::isRunning)
        .mapToLong(machine -> NodeProbe.hybridMillis(machine.node))
        .max()
        .orElse(0);
  }

  @Override
  public long nowMillis() {
    return machines.stream()
        .filter(Machine::isRunning)
        .mapToLong(Machine::nowMillis)
        .max()
        .orElse(0);
  }

  @Override
  public List<Integer> ownersOf(String key) {
    return ring.ownersOf(key, copiesOf(key));
  }

  @Override
  public List<Integer> ownersOf(String key, int copies) {
    return ring.ownersOf(key, copies);
  }

  @Override
  public boolean isOwner(int node, String key, int giver) {
    if (oracle.history().keyspaces.areChanging()) {
      // A node that is a step behind may not know yet that the other one is an owner.
      int known =
          machines.get(giver).node.coordinator().keyspaceOf(new Key(History.bytes(key))).n();
      return ring.isOwner(node, key, Math.min(known, copiesOf(key)), giver);
    }
    return !plan.has(Fault.MOVED) || ring.isOwner(node, key, copiesOf(key), giver);
  }

  @Override
  public boolean hasLackedOwners(String key, int quorum, long sinceNanos) {
    int spare = ownersOf(key).size() - quorum;
    return suspicions.suspectedSince(ring.everOwnersOf(key), sinceNanos) > spare;
  }

  private int copiesOf(String key) {
    return oracle.history().keyspaceOf(key).n();
  }

  /** Whether all run, see each other, and no fault has been at work for a while. */
  private boolean nothingIsWrong() {
    return faults.isLull() && ring.allSeeEachOther();
  }

  private Message throughCodec(Message message) {
    byte[] bytes = Wire.bytes(message);
    time.note(Arrays.hashCode(bytes));
    Message read = Wire.message(bytes);
    if (log != SILENT && !(read instanceof Control.Heartbeat)) {
      log.accept("    " + read);
    }
    return read;
  }

  private void onSent(NodeName from, NodeName to, Message message, boolean arrives) {
    suspicions.observe(machines.get(ObservedRing.number(from)));
    if (message instanceof StreamMessages.FetchedPage || message instanceof StreamMessages.Taken) {
      faults.onStreamed(
          message, machines.get(ObservedRing.number(from)), machines.get(ObservedRing.number(to)));
    }
    SplitStrings.count(message, counts);
    if (!plan.collections()) {
      oracle.merges().onSent(from, to, message, arrives);
    } else if (plan.transactions()) {
      if (faults.mayStrikeAt(
          message,
          machines.get(ObservedRing.number(from)),
          machines.get(ObservedRing.number(to)))) {
        transactions.burst(AMBUSH_REQUESTS, AMBUSH_NANOS);
      }
    } else if (arrives && !(message instanceof Control.Heartbeat)) {
      elements.history.onSent(ObservedRing.number(from), ObservedRing.number(to));
    }
  }

  private void onWrite(int node, Table table, byte[] rowKey, byte[] before, byte[] after) {
    if (table.equals(RowProbe.HINTS)) {
      boolean isMade = before == null && after != null;
      boolean isDropped = before != null && after == null;
      if (isMade || isDropped) {
        counts.add(isMade ? Fault.HINTED : Fault.HANDED_ON);
      }
      if (isDropped && !plan.collections() && !CacheWorkload.owns(RowProbe.hintKey(rowKey))) {
        oracle.onHintDropped(
            node,
            History.text(RowProbe.hintKey(rowKey)),
            ObservedRing.number(RowProbe.hintTarget(rowKey)),
            hybridMillis() - RowProbe.hintMadeMillis(before));
      }
    }
    if (RowProbe.isSummary(table, rowKey)) {
      faults.onSummaryChanged(machines.get(node));
    }
    if (!table.equals(RowProbe.ROWS)) {
      return;
    }
    String key = History.text(RowProbe.key(rowKey));
    rowKeys.putIfAbsent(key, rowKey);
    Row row = RowProbe.row(after).row();
    if (log != SILENT) {
      log.accept("n" + node + " stores " + RecordDecoder.entryAt(rowKey) + " " + row);
    }
    // Whoever stores knows them; when rows are lost, nobody may run who could tell them.
    ownersOf(key);
    oracle.onVersions(key, row);
    if (plan.transactions() || CacheWorkload.owns(RowProbe.key(rowKey))) {
      return;
    }
    if (plan.counters()) {
      counters.onStored(RecordDecoder.entryAt(rowKey), row);
    } else if (plan.collections()) {
      elements.copies.onWrite(node, RecordDecoder.entryAt(rowKey), row);
    } else {
      oracle.onStored(node, key, RowProbe.row(before).row(), row);
    }
  }

  @Override
  public int nodes() {
    return plan.nodes() + plan.spares();
  }

  @Override
  public Row row(int node, String key) {
    byte[] rowKey = rowKeys.get(key);
    return rowKey == null
        ? Row.EMPTY
        : RowProbe.row(machines.get(node).disk.row(RowProbe.ROWS, rowKey)).row();
  }

  @Override
  public Row syncedRow(int node, String key) {
    byte[] rowKey = rowKeys.get(key);
    return rowKey == null
        ? Row.EMPTY
        : RowProbe.row(machines.get(node).disk.syncedRow(RowProbe.ROWS, rowKey)).row();
  }
}
