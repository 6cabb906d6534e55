package io.cartwheel.cluster.membership.stored;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.kit.SimulatedTime;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class RingNotesTest {
  private boolean isDiskFull = true;
  private byte[] stored;

  private final Memory memory =
      new Memory() {
        @Override
        public byte[] get(String name) {
          return stored;
        }

        @Override
        public void put(String name, byte[] value) {
          assertFalse(isDiskFull, "a put on a full disk stops the node");
          stored = value;
        }

        @Override
        public boolean tryPut(String name, byte[] value) {
          return !isDiskFull && Memory.super.tryPut(name, value);
        }
      };

  @Test
  void onAFullDiskTheRingIsWrittenOnceThereIsRoom() {
    SimulatedTime time = new SimulatedTime(1);
    PersistedRingState ring = PersistedRingStateTest.sample();
    RingNotes notes = new RingNotes(memory, time.newLoop(), time.newExecutor(1, 2), () -> ring);
    AtomicBoolean isWritten = new AtomicBoolean();

    notes.write(() -> isWritten.set(true));
    time.advanceMillis(10_000);
    assertFalse(isWritten.get());

    isDiskFull = false;
    assertTrue(time.runUntil(isWritten::get, 1_000));
    assertEquals(ring, RingNotes.read(memory));
  }
}
