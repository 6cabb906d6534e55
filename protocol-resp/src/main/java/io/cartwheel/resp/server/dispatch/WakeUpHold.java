package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.request.WakeUp;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Holds a write's reply, and with it the connection's next commands, until the blocked clients that
 * it has woken are served. Redis serves them before any further command. Holding the reply also
 * covers a program that sends its next command on another connection. On the session's loop.
 */
@NullMarked
final class WakeUpHold {
  private final Connection connection;
  private final Consumer<PendingCall> release;

  /** The commands of a batch end in their order, so all replies wait that follow a wake-up. */
  private final ArrayDeque<PendingCall> held = new ArrayDeque<>(0);

  private int awaited;

  WakeUpHold(Connection connection, Consumer<PendingCall> release) {
    this.connection = connection;
    this.release = release;
  }

  /** Returns whether the call's reply is held, and is released later. */
  boolean holds(PendingCall call) {
    List<WakeUp> wakeUps = connection.caller().takeWakeUps();
    for (int i = 0; i < wakeUps.size(); i++) {
      awaited++;
      wakeUps.get(i).await(() -> connection.loop().execute(this::onServed));
    }
    return awaited > 0 && held.add(call);
  }

  private void onServed() {
    if (--awaited == 0) {
      while (!held.isEmpty()) {
        release.accept(held.remove());
      }
      connection.onAnswered();
    }
  }
}
