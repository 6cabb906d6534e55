package io.cartwheel.cluster.environment;

/** An event loop that also serves the channels of clients, whose events do not arrive as tasks. */
public interface ChannelLoop extends EventLoop {
  /**
   * Runs {@code task} here and now, the way the loop runs its tasks. For channel handlers, whose
   * exceptions Netty would otherwise swallow. Only on the loop.
   */
  void run(Runnable task);

  /** Advances {@link #step}, for a task that serves many channels in turn. Only on the loop. */
  void nextStep();
}
