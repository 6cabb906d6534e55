package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.List;

/**
 * A producer pipelines a job's data, and then a signal on another key. A second client polls for
 * the signal, and must find the data once it has seen it. At the level eventual the signal is one
 * of the commands that hand over work; at the higher levels it is any write.
 */
final class HandoverWorkload implements Workload {
  private static final int MAX_POLLS = 20;

  private final Simulation simulation;
  private int jobs;

  /**
   * @param commands make the key exist, or remove it
   */
  private record Signal(List<Call> commands, boolean removes) {
    static Signal of(Object... words) {
      return new Signal(List.of(new Call(words)), false);
    }
  }

  HandoverWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.clients.add(1, (connection, done) -> new Job(connection, done).start());
  }

  private Signal anySignal(String key) {
    List<Signal> signals =
        new ArrayList<>(
            List.of(
                Signal.of("LPUSH", key, "job"),
                Signal.of("RPUSH", key, "job"),
                Signal.of("SADD", key, "job"),
                Signal.of("ZADD", key, 1, "job"),
                Signal.of("XADD", key, "*", "job", 1),
                new Signal(List.of(new Call("DEL", key)), true),
                new Signal(List.of(new Call("UNLINK", key)), true),
                new Signal(Call.transaction(List.of(new Call("RPUSH", key, "job"))), false)));
    if (simulation.isTransactional()) {
      signals.addAll(
          List.of(
              Signal.of("SET", key, 1), Signal.of("INCR", key), Signal.of("HSET", key, "job", 1)));
    }
    return simulation.any(signals);
  }

  private final class Job {
    private final Connection producer;
    private final Runnable done;
    private final String data = simulation.setup.key("job" + jobs, "data");
    private final String flag = simulation.setup.key("job" + jobs++, "flag");
    private final Signal signal = anySignal(flag);
    private final Call payload = new Call("HSET", data, "payload", "x");
    private final Call read = new Call("HGET", data, "payload");
    private final Call first = new Call(signal.removes ? "SET" : "LPUSHX", flag, "held");
    private int running = 2;

    Job(Connection producer, Runnable done) {
      this.producer = producer;
      this.done = done;
    }

    void start() {
      producer.send(first, this::onPrepared);
    }

    private void onPrepared() {
      Connection observer = first.isAcknowledged() ? simulation.connect(producer.database) : null;
      if (observer == null) {
        done.run();
        return;
      }
      // Each pair delays the payload, until there are so many that they form a batch.
      List<Call> calls = new ArrayList<>();
      for (int step = simulation.any(List.of(0, 1, 2, 2, 5)); step > 0; step--) {
        calls.add(new Call("HSET", data, step, "x"));
        calls.add(new Call("HLEN", data));
      }
      calls.add(payload);
      calls.addAll(signal.commands);
      producer.send(calls, this::onEnded);
      poll(observer, MAX_POLLS);
    }

    private void poll(Connection observer, int left) {
      Call exists = new Call("EXISTS", flag);
      Runnable leave =
          () -> {
            observer.reset();
            onEnded();
          };
      observer.send(
          exists,
          () -> {
            if (exists.texts().equals(List.of(signal.removes ? "0" : "1"))) {
              observer.send(read, leave);
            } else if (exists.isAcknowledged() && left > 0) {
              poll(observer, left - 1);
            } else {
              leave.run();
            }
          });
    }

    private void onEnded() {
      if (--running > 0) {
        return;
      }
      if (payload.isAcknowledged() && read.isAcknowledged()) {
        simulation.count("handovers");
        if (read.texts().isEmpty()
            && !simulation.excuses(first, read, Excuse.FALLBACKS, Excuse.SEVERAL_FAULTS)) {
          throw new AssertionError(signal.commands + " has overtaken " + payload + ": " + read);
        }
      }
      done.run();
    }
  }

  /** Each job is judged when it ends. */
  @Override
  public void check() {}
}
