package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Several importers replay one stream at once, so each is a stale importer to the others. Entry
 * {@code i} of the stream increments a counter, appends {@code i} to a list, renews expiries that
 * have long passed, replaces a temporary key, and has a command that fails. At times an importer
 * skips ahead by a full resync. Whatever happens, the keys must be those of the stored position,
 * and no reader may miss one before the import has ended.
 *
 * <p>A write that ran during several faults excuses wrong keys, but only until the next resync that
 * met no such faults.
 */
final class ImportWorkload implements Workload {
  private static final String JOB = "job";
  private static final String STREAM = "master";
  private static final String COUNTER = "import:counter";
  private static final String LIST = "import:list";
  private static final String HASH = "import:hash";
  private static final String TEMPORARY = "import:temporary:";
  private static final long PAST_MILLIS = 1_000;

  private final Simulation simulation;

  /** The greatest offset that has been acknowledged. */
  private int acknowledged;

  /** Makes the position of each snapshot unique. */
  private int snapshots;

  /** All batches and prunes. */
  private final List<Call> writes = new ArrayList<>();

  private final List<Resync> resyncs = new ArrayList<>();

  /** Set after the faults, so that no excuse is left for the final check. */
  private boolean needsResync;

  /** An undisturbed snapshot, which replaces the effects of all writes before it. */
  private record Resync(long beganNanos, long endedNanos) {}

  ImportWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.query("IMPORTER", "OPEN", JOB);
    for (int i = 0; i < 2; i++) {
      simulation.clients.add(1, new Importer()::step);
    }
    simulation.clients.add(1, this::read);
  }

  /** Keeps its idea of the position until a batch is refused. */
  private final class Importer {
    private long version = -1;

    /** {@code OFFSET}, or {@code OFFSET:SNAPSHOT} while keys are to be pruned; empty if lost. */
    private String position = "";

    /** The batch whose outcome is unknown, with the reply that it must get. */
    private List<Call> batch = List.of();

    /** The batch's first EXEC. A repetition may only report what that one has done. */
    private @Nullable Call firstExec;

    private final List<String> notes = new ArrayList<>();

    void step(Connection connection, Runnable done) {
      if (version < 0) {
        locate(connection, done);
      } else if (!batch.isEmpty()) {
        send(connection, done);
      } else if (position.contains(":")) {
        prune("0", connection, done);
      } else {
        boolean skips = position.isEmpty() || needsResync || simulation.random.nextInt(12) == 0;
        batch = skips ? snapshot() : entries(offsetOf(position));
        send(connection, done);
      }
    }

    private void locate(Connection connection, Runnable done) {
      Call call = new Call("IMPORTER", "POSITION", JOB, STREAM).orError("STALE");
      connection.send(
          call,
          () -> {
            if (call.isAcknowledged()) {
              version = Long.parseLong(call.texts().get(0));
              position = call.texts().size() > 1 ? call.texts().get(1) : "";
              if (version > 0 && position.isEmpty()) {
                require(isExcused(call), "the position is lost");
              }
            }
            done.run();
          });
    }

    private List<Call> entries(int from) {
      int to = from + simulation.random.nextInt(1, 3);
      List<Call> calls = new ArrayList<>(List.of(advance(Integer.toString(to))));
      for (int i = from; i < to; i++) {
        calls.add(new Call("INCR", COUNTER));
        calls.add(new Call("RPUSH", LIST, i));
        calls.add(new Call("PEXPIREAT", LIST, PAST_MILLIS + i));
        notes.addAll(List.of(Integer.toString(calls.size() - 1), "ERR"));
        calls.add(new Call("LSET", LIST, 1_000_000, "beyond"));
        calls.add(new Call("HPEXPIREAT", HASH, PAST_MILLIS + i, "FIELDS", 1, "field"));
        calls.add(new Call("RENAME", TEMPORARY + i, TEMPORARY + (i + 1)));
      }
      return calls;
    }

    private List<Call> snapshot() {
      int offset = acknowledged + 3;
      return List.of(
          advance(offset + ":" + snapshots++, "RESYNC", "KEEP"),
          new Call("SET", COUNTER, offset, "PXAT", PAST_MILLIS),
          new Call("DEL", LIST),
          new Call("RPUSH", LIST, itemsUpTo(offset)),
          new Call("PEXPIREAT", LIST, PAST_MILLIS),
          new Call("HSETEX", HASH, "PXAT", PAST_MILLIS, "FIELDS", 1, "field", "value"),
          new Call("SET", TEMPORARY + offset, "value", "PXAT", PAST_MILLIS));
    }

    private Call advance(String next, String... options) {
      notes.clear();
      firstExec = null;
      return new Call("IMPORTER", "ADVANCE", JOB, STREAM, version, next, List.of(options));
    }

    private void prune(String cursor, Connection connection, Runnable done) {
      Call call = new Call("IMPORTER", "PRUNE", JOB, STREAM, version, cursor).orError("STALE");
      writes.add(call);
      connection.send(
          call,
          () -> {
            if (!call.isAcknowledged()) {
              version = -1;
              done.run();
            } else if (!call.texts().get(0).equals("0")) {
              prune(call.texts().get(0), connection, done);
            } else {
              batch = List.of(advance(Integer.toString(offsetOf(position))));
              send(connection, done);
            }
          });
    }

    private void send(Connection connection, Runnable done) {
      List<Call> calls =
          Call.transaction(batch.stream().map(call -> new Call(call.words)).toList());
      Call exec = Call.last(calls).orError("STALE");
      writes.add(exec);
      if (firstExec == null) {
        firstExec = exec;
      }
      connection.send(
          calls,
          () -> {
            onEnded(exec);
            done.run();
          });
    }

    private void onEnded(Call exec) {
      if (exec.isAcknowledged()) {
        List<String> got = exec.texts().stream().map(text -> text.split(" ", -1)[0]).toList();
        require(got.equals(notes) || isExcused(exec), "the notes are not " + notes + ": " + exec);
        version++;
        position = batch.get(0).words.get(5);
        acknowledged = Math.max(acknowledged, offsetOf(position));
        batch = List.of();
        if (position.contains(":")) {
          onResynced(Objects.requireNonNull(firstExec), exec);
        }
      } else if (exec.texts().stream().anyMatch(text -> text.startsWith("-STALE"))) {
        version = -1;
        batch = List.of();
      }
    }
  }

  private void onResynced(Call firstExec, Call lastExec) {
    if (!simulation.excuses(firstExec, lastExec, Excuse.SEVERAL_FAULTS)) {
      resyncs.add(new Resync(firstExec.beganNanos, lastExec.endedNanos));
      needsResync = false;
    }
  }

  private boolean isExcused(Call call) {
    return simulation.excuses(call, Excuse.SEVERAL_FAULTS) || hasDisturbedWrite(call.beganNanos);
  }

  private boolean hasDisturbedWrite() {
    return hasDisturbedWrite(Long.MAX_VALUE);
  }

  /** Whether faults have hit a write that no resync had replaced at this time. */
  private boolean hasDisturbedWrite(long atNanos) {
    long sinceNanos =
        resyncs.stream()
            .filter(resync -> resync.endedNanos < atNanos)
            .mapToLong(Resync::beganNanos)
            .max()
            .orElse(0);
    return writes.stream()
        .filter(write -> write.endedNanos >= sinceNanos)
        .anyMatch(write -> simulation.excuses(write, Excuse.SEVERAL_FAULTS));
  }

  private void read(Connection connection, Runnable done) {
    boolean isImported = acknowledged > 0;
    Call call =
        simulation.any(
            List.of(
                new Call("EXISTS", COUNTER),
                new Call("EXISTS", LIST),
                new Call("HEXISTS", HASH, "field")));
    connection.send(
        call,
        () -> {
          boolean isMissed = isImported && call.texts().equals(List.of("0"));
          require(
              !isMissed || simulation.excuses(call, Excuse.SEVERAL_FAULTS),
              "an imported key has expired: " + call);
          done.run();
        });
  }

  @Override
  public void checkRecovered() {
    checkKeys();
    needsResync = hasDisturbedWrite();
  }

  @Override
  public void check() {
    checkKeys();
    simulation.query("IMPORTER", "CLOSE", JOB);
    String cursor = "0";
    do {
      cursor = simulation.query("IMPORTER", "RELEASE", cursor).texts().get(0);
    } while (!cursor.equals("0"));
    Call left = simulation.query("EXISTS", COUNTER, LIST);
    Call field = simulation.query("HEXISTS", HASH, "field");
    require(
        left.texts().equals(List.of("0")) && field.texts().equals(List.of("0")),
        "not expired after the import: " + left + ", " + field);
  }

  private void checkKeys() {
    List<String> stored = simulation.query("IMPORTER", "POSITION", JOB, STREAM).texts();
    if (stored.size() < 2) {
      require(acknowledged == 0 || hasDisturbedWrite(), "no position");
      return;
    }
    int offset = offsetOf(stored.get(1));
    List<String> counter = simulation.query("GET", COUNTER).texts();
    List<String> list = simulation.query("LRANGE", LIST, 0, -1).texts();
    List<String> temporary = simulation.query("KEYS", TEMPORARY + "*").texts();
    boolean isPruned = !stored.get(1).contains(":");
    boolean isExact =
        counter.equals(List.of(Integer.toString(offset)))
            && list.equals(itemsUpTo(offset))
            && temporary.contains(TEMPORARY + offset)
            && (!isPruned || temporary.size() == 1);
    require(
        isExact || hasDisturbedWrite(),
        "at " + stored + " the keys are " + counter + ", " + list + " and " + temporary);
  }

  private static int offsetOf(String position) {
    return Integer.parseInt(position.split(":", -1)[0]);
  }

  private static List<String> itemsUpTo(int offset) {
    return IntStream.range(0, offset).mapToObj(Integer::toString).toList();
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new AssertionError(otherwise);
    }
  }
}
