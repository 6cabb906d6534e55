package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.resp.command.script.PooledThreads;
import io.cartwheel.resp.command.script.ScriptThreads;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The script threads of one process in virtual time. They are real threads, since a script keeps
 * its state on the stack, but they act as coroutines: one runs only while the simulation's thread
 * waits for it, so the seed decides every interleaving. A thread gets its turn after a random
 * delay, during which its transaction may be wounded.
 *
 * <p>Scripts take no virtual time, unless they are slow. Then a thread stands still for a second
 * after each {@link #COMMANDS_PER_SECOND} commands, which short scripts never reach.
 */
final class SimulatedThreads implements ScriptThreads {
  static final int COMMANDS_PER_SECOND = 250;

  /** Enough to have a script's reads validated, and so locked. It then only waits. */
  private static final long FIRST_SECOND_PROCESSOR_NANOS = 300_000_000;

  private static final long MAX_DELAY_NANOS = 300_000;
  private static final ScriptThreads REAL = new PooledThreads();

  /** How many commands the calling thread has run in its present task. */
  private static final ThreadLocal<Integer> COMMANDS = new ThreadLocal<>();

  private final SimulatedTime time;
  private final CostMeter meter;
  private final SplittableRandom random;
  private final boolean isSlow;
  private final Semaphore simulationTurn = new Semaphore(0);

  /** What lets each suspended thread run. */
  private final Set<Semaphore> suspended = new LinkedHashSet<>();

  private final List<Runnable> heldByPause = new ArrayList<>();
  private @Nullable Throwable failure;
  private boolean isPaused;
  private boolean isKilled;

  /** Unwinds the threads of a killed process. */
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1;
  }

  SimulatedThreads(SimulatedTime time, CostMeter meter, boolean isSlow) {
    this.isSlow = isSlow;
    this.meter = meter;
    this.time = time;
    this.random = time.newRandom();
  }

  @Override
  public void start(Runnable task) {
    later(() -> REAL.start(() -> runToEnd(task)));
  }

  private void runToEnd(Runnable task) {
    COMMANDS.set(0);
    try {
      meter.count(task);
    } catch (Killed expected) {
      // Nothing of the process is left to tell.
    } catch (RuntimeException | Error thrown) {
      failure = thrown;
    } finally {
      simulationTurn.release();
    }
  }

  @Override
  public void suspend(Consumer<Runnable> request) {
    Semaphore turn = new Semaphore(0);
    request.accept(() -> later(turn::release));
    suspended.add(turn);
    simulationTurn.release();
    turn.acquireUninterruptibly();
    suspended.remove(turn);
    if (isKilled) {
      throw new Killed();
    }
  }

  @Override
  public long monotonicNanos() {
    return time.monotonicNanos();
  }

  /** A script's supervisor asks before each command. */
  @Override
  public long processorNanos() {
    if (!isSlow) {
      return 0;
    }
    int count = COMMANDS.get() + 1;
    COMMANDS.set(count);
    if (count % COMMANDS_PER_SECOND == 0) {
      suspend(resume -> time.afterMillis(1_000, resume));
    }
    return count < COMMANDS_PER_SECOND ? 0 : FIRST_SECOND_PROCESSOR_NANOS;
  }

  private void later(Runnable wake) {
    time.after(
        random.nextLong(MAX_DELAY_NANOS),
        () -> {
          if (isPaused) {
            heldByPause.add(wake);
          } else if (!isKilled) {
            handOver(wake);
          }
        });
  }

  private void handOver(Runnable wake) {
    wake.run();
    simulationTurn.acquireUninterruptibly();
    if (failure != null) {
      throw new AssertionError("a script thread has failed", failure);
    }
  }

  void pause() {
    isPaused = true;
  }

  void resume() {
    isPaused = false;
    heldByPause.forEach(this::later);
    heldByPause.clear();
  }

  void kill() {
    isKilled = true;
    List.copyOf(suspended).forEach(turn -> handOver(turn::release));
  }
}
