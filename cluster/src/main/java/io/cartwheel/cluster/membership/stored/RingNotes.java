package io.cartwheel.cluster.membership.stored;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.Memory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the ring down again and again while it changes, so that the control loop never waits for
 * the disk. What changes while something is being written goes with the next one. On the control
 * loop.
 */
public final class RingNotes {
  private static final String MEMORY_NAME = "ring";
  private static final long RETRY_MILLIS = 500;

  private final Memory memory;
  private final EventLoop loop;
  private final Executor io;
  private final Supplier<PersistedRingState> ring;

  /** What waits for the next writing. */
  private List<Runnable> waiting = new ArrayList<>();

  private boolean isDue;
  private boolean writing;

  /**
   * @param io runs what waits for the disk
   * @param ring what is to be written at the moment of the call
   */
  public RingNotes(Memory memory, EventLoop loop, Executor io, Supplier<PersistedRingState> ring) {
    this.memory = memory;
    this.loop = loop;
    this.io = io;
    this.ring = ring;
  }

  /** What an earlier process has written last, or null. */
  public static @Nullable PersistedRingState read(Memory memory) {
    byte[] remembered = memory.get(MEMORY_NAME);
    return remembered == null ? null : PersistedRingState.decode(remembered);
  }

  static boolean exists(Memory memory) {
    return memory.get(MEMORY_NAME) != null;
  }

  /** Writes the ring down before it returns: for a start, when nothing else is to be done yet. */
  public void writeNow() {
    memory.put(MEMORY_NAME, ring.get().encode());
  }

  /** Writes the ring down soon. */
  public void write() {
    isDue = true;
    begin();
  }

  /** The same, and then runs the task: what the ring is now is on the disk by then. */
  public void write(Runnable then) {
    waiting.add(then);
    write();
  }

  private void begin() {
    if (writing || !isDue) {
      return;
    }
    writing = true;
    isDue = false;
    List<Runnable> served = waiting;
    waiting = new ArrayList<>();
    byte[] bytes = ring.get().encode();
    io.execute(() -> write(bytes, served));
  }

  private void write(byte[] bytes, List<Runnable> served) {
    try {
      if (!memory.tryPut(MEMORY_NAME, bytes)) {
        loop.execute(
            () -> loop.schedule(RETRY_MILLIS, () -> io.execute(() -> write(bytes, served))));
        return;
      }
      loop.execute(() -> {
        writing = false;
        served.forEach(Runnable::run);
        begin();
      });
    } catch (RuntimeException broken) {
      loop.execute(() -> {
        throw broken;
      });
    }
  }
}
