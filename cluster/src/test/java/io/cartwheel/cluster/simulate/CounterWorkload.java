package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Clients that increment strings, fields and scores. No value ever has an increment twice, and in
 * the end all nodes show one value, which has those that were acknowledged.
 */
final class CounterWorkload implements Update.Decoder {
  private static final long LOOK_NANOS = 1_000_000_000;
  private static final List<String> KEYSPACES = List.of("", "q:", "w:", "c:", "c:", "c:");
  private static final List<ElementKind> KINDS =
      Arrays.asList(null, ElementKind.FIELD, ElementKind.SCORE);

  /** All clients together rest for up to so long: a counter is to live through several cuts. */
  private static final long REST_NANOS = 100_000_000_000L;

  private final Run run;
  private final SimulatedTime time;
  private final SplittableRandom random;
  private final Map<EntryId, SimulatedCounter> counters = new LinkedHashMap<>();
  private final SimulatedCounter[] inUse = new SimulatedCounter[2 * KINDS.size()];
  private final List<Increment> requests = new ArrayList<>();

  CounterWorkload(Run run, SimulatedTime time) {
    this.run = run;
    this.time = time;
    this.random = new SplittableRandom(run.plan().seed() ^ 0x3c6e_f372_fe94_f82bL);
  }

  /** Asks a node for an increment; {@code next} runs when it has answered, or is gone. */
  void one(Machine at, Runnable next) {
    int place = random.nextInt(inUse.length);
    if (inUse[place] == null || inUse[place].isFull()) {
      String name = KEYSPACES.get(random.nextInt(KEYSPACES.size())) + "c" + counters.size();
      inUse[place] =
          new SimulatedCounter(new Key(History.bytes(name)), KINDS.get(place % KINDS.size()));
      counters.put(inUse[place].id(), inUse[place]);
    }
    long restNanos = random.nextLong(REST_NANOS / run.plan().steps());
    new Increment(inUse[place], inUse[place].begin(), () -> time.after(restNanos, next)).ask(at);
  }

  void onStored(EntryId id, Row row) {
    if (counters.containsKey(id)) {
      counters.get(id).onStored(row);
    }
  }

  /** A disk has lost rows. */
  void onLost(Excuse how) {
    counters.forEach((id, counter) ->
        counter.onLost(
            how, IntStream.range(0, run.nodes()).mapToObj(node -> row(node, id)).toList()));
  }

  private Row row(int node, EntryId id) {
    return RowProbe.row(id, place -> run.machines().get(node).disk.row(RowProbe.ROWS, place)).row();
  }

  /** Reads all counters at all nodes of a cluster that is well, and whose replicas are equal. */
  void judge() {
    for (SimulatedCounter counter : counters.values()) {
      Set<Long> values = new TreeSet<>();
      for (Machine at : run.ring().members()) {
        Increment read = new Increment(counter, 0, () -> {});
        read.ask(at);
        run.await(() -> read.sum != null, "value of " + counter + " at " + at);
        counter.checkHas(read.sum, counter.acknowledged(), run.oracle().excuses());
        values.add(read.sum);
      }
      if (values.size() > 1) {
        throw new Violation(counter + " is " + values + ", depending on who is asked");
      }
    }
  }

  int requests() {
    return requests.size();
  }

  long acknowledged() {
    return requests.stream().filter(request -> request.sum != null).count();
  }

  @Override
  public TestUpdate decode(byte[] update) {
    return requests.get(Integer.parseInt(History.text(update)));
  }

  /** A request; it only reads if its amount is 0. */
  private final class Increment implements TestUpdate {
    private final int number = requests.size();
    private final SimulatedCounter counter;
    private final long amount;
    private final long acknowledgedBefore;
    private final Runnable next;
    private boolean hasEnded;

    /** Null unless it has succeeded. */
    private Long sum;

    Increment(SimulatedCounter counter, long amount, Runnable next) {
      this.counter = counter;
      this.amount = amount;
      this.acknowledgedBefore = counter.acknowledged();
      this.next = next;
    }

    void ask(Machine at) {
      requests.add(this);
      run.oracle().log(() -> this + " at " + at);
      List<Key> keys = List.of(counter.key);

      if (amount == 0) {
        at.node
            .coordinator()
            .query(new QueryRequest<>(keys, this, QueryRequest.COORDINATOR), this::onAnswered);
      } else {
        at.node.coordinator().write(WriteRequest.readModifyWrite(keys, this, 0), this::onAnswered);
      }
      whenOrphaned(at, at.starts());
    }

    private void onAnswered(Result<byte[]> result) {
      run.oracle().log(() -> this + " is answered, failure: " + result.failure());
      if (result.failure() instanceof Failure.Defect) {
        throw new Violation(this + " has thrown at its coordinator");
      }
      if (result.failure() == null) {
        sum = Long.parseLong(History.text(result.value()));
        counter.onAcknowledged(amount);
        if (run.plan().faults().isEmpty()) {
          counter.checkHas(sum, acknowledgedBefore, run.oracle().excuses());
        }
      } else if (!(result.failure() instanceof Failure.NoQuorum failure
          && failure.mayTakeEffect())) {
        counter.onRefused(amount);
      }
      hasEnded = true;
      next.run();
    }

    private void whenOrphaned(Machine at, long process) {
      if (hasEnded) {
        return;
      }
      if (at.isRunning() && at.starts() == process) {
        time.after(LOOK_NANOS, () -> whenOrphaned(at, process));
      } else {
        next.run();
      }
    }

    /** Some increments of strings use drafts too, as in a transaction with a collection. */
    @Override
    public Traits traits() {
      return Traits.READ_MODIFY_WRITE.with(
          Trait.USES_ELEMENTS, counter.kind != null || amount == 0 || number % 4 == 0);
    }

    @Override
    public TestUpdate.Decision decide(List<Reading> current, long nowMillis) {
      byte[] value = History.bytes("" + (counter.valueIn(current.get(0)) + amount));
      return new TestUpdate.Decision(
          List.of(new Update.Change.Put(value, Sibling.STRING, Sibling.NO_EXPIRY, true)), value);
    }

    @Override
    public byte[] run(List<Draft> keys, List<Update.Event> events) {
      long value = counter.valueIn(keys.get(0)) + amount;
      if (amount != 0) {
        counter.increment(keys.get(0), value);
      }
      return History.bytes("" + value);
    }

    @Override
    public byte[] encode() {
      return History.bytes("" + number);
    }

    @Override
    public String toString() {
      return "#" + number + " " + counter + " + " + Long.toString(amount, 4);
    }
  }
}
