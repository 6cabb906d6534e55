package io.cartwheel.resp.command.script;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * The threads on which scripts run that must be able to wait. A simulation supplies its own, which
 * run only while it waits for them. Safe for use by all threads.
 */
public interface ScriptThreads {
  /** Runs a task on a thread that has nothing else to do. The caller bounds their number. */
  void start(Runnable task);

  /**
   * Suspends the calling script thread.
   *
   * @param request called first, on this thread, with the action that resumes it. Any thread may
   *     run that action, once, even before the request returns
   */
  void suspend(Consumer<Runnable> request);

  /** Suspends the calling script thread until the request has handed over its result. */
  default <T> T await(Consumer<Consumer<T>> request) {
    AtomicReference<T> result = new AtomicReference<>();
    suspend(resume ->
        request.accept(value -> {
          result.set(value);
          resume.run();
        }));
    return Objects.requireNonNull(result.get());
  }

  /** The processor time that the calling script thread has used. */
  long processorNanos();

  /** The clock by which scripts and their commands are timed, on any thread. */
  long monotonicNanos();
}
