package io.cartwheel.resp.command.script;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Script threads that are created on demand, and end after a minute without work. */
public final class PooledThreads implements ScriptThreads {
  /** The deepest nesting that Lua allows needs 768 KB. Unused pages take no memory. */
  private static final long STACK_BYTES = 2 << 20;

  private final AtomicInteger created = new AtomicInteger();
  private final Executor pool = Executors.newCachedThreadPool(this::newThread);

  /** A class of its own, so that a node without scripts never loads the management classes. */
  private static final class CpuClock {
    static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    static final ThreadLocal<CpuClock> OF_THREAD = ThreadLocal.withInitial(CpuClock::new);

    /** A reading is a system call, which costs as much as a short command. */
    private static final long RESOLUTION_NANOS = 1_000_000;

    private long readAtNanos = System.nanoTime() - RESOLUTION_NANOS;
    private long reading;

    long nanos() {
      long now = System.nanoTime();
      if (now - readAtNanos >= RESOLUTION_NANOS) {
        readAtNanos = now;
        reading =
            THREADS.isCurrentThreadCpuTimeSupported() ? THREADS.getCurrentThreadCpuTime() : now;
      }
      return reading;
    }
  }

  private Thread newThread(Runnable task) {
    Thread thread = new Thread(null, task, "script-" + created.incrementAndGet(), STACK_BYTES);
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public void start(Runnable task) {
    pool.execute(task);
  }

  @Override
  public void suspend(Consumer<Runnable> request) {
    Semaphore resumed = new Semaphore(0);
    request.accept(resumed::release);
    resumed.acquireUninterruptibly();
  }

  @Override
  public long monotonicNanos() {
    return System.nanoTime();
  }

  @Override
  public long processorNanos() {
    return CpuClock.OF_THREAD.get().nanos();
  }
}
