package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

/** A client that repeats one command until it is stopped or its connection breaks. */
final class SteadyClient {
  final SimulatedNode node;
  final List<Call> calls = new ArrayList<>();
  private final Simulation simulation;
  private final Connection connection;
  private final int maxPauseMillis;
  private final Object[] words;
  private boolean isStopped;

  SteadyClient(Simulation simulation, SimulatedNode node, int maxPauseMillis, Object... words) {
    this.simulation = simulation;
    this.node = node;
    this.connection = new Connection(simulation, node);
    this.maxPauseMillis = maxPauseMillis;
    this.words = words;
    sendNext();
  }

  private void sendNext() {
    if (!isStopped && connection.isOpen()) {
      calls.add(new Call(words).orError(""));
      connection.send(
          Call.last(calls),
          () ->
              simulation.time.afterMillis(
                  simulation.random.nextInt(maxPauseMillis + 1), this::sendNext));
    }
  }

  void stop() {
    isStopped = true;
  }

  /**
   * Waits for its last reply, checks that none was an error, and returns its longest wait in ms.
   */
  long finishWithoutErrors() {
    stop();
    Call last = Call.last(calls);
    simulation.await("reply of " + node + " to " + last, () -> last.reply != null);
    calls.forEach(call -> assertTrue(call.isAcknowledged(), () -> node + ": " + call));
    return calls.stream().mapToLong(call -> call.endedNanos - call.beganNanos).max().orElseThrow()
        / 1_000_000;
  }
}
