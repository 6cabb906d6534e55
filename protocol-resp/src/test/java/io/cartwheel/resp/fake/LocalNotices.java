package io.cartwheel.resp.fake;

import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.ring.Key;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * The notices of a node without peers: messages come back at once, and the test says what changes.
 */
public final class LocalNotices implements ClusterBus {
  public volatile Listener listener = new Listener() {};

  /** Whether nothing is answered, as if a peer were silent. */
  public volatile boolean silent;

  private final Queue<Runnable> messages = new ArrayDeque<>();

  /** Delivers the messages that wait, in order, as soon as the listener admits them. */
  private synchronized void deliver() {
    while (!messages.isEmpty() && !silent && listener.admitsMessage()) {
      messages.remove().run();
    }
    if (!messages.isEmpty()) {
      CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS).execute(this::deliver);
    }
  }

  @Override
  public void listen(Listener next) {
    listener = next;
  }

  @Override
  public synchronized void publish(
      byte[] channel, byte[] payload, boolean sharded, LongConsumer done) {
    messages.add(() -> done.accept(listener.onPublished(channel, payload, sharded)));
    if (messages.size() == 1) {
      deliver();
    }
  }

  @Override
  public void want(long events, List<byte[]> prefixes, Runnable done) {
    done.run();
  }

  @Override
  public void track(Key key, long readMillis, Runnable done) {
    if (silent) {
      CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS)
          .execute(() -> track(key, Long.MAX_VALUE, done));
    } else {
      done.run();
    }
  }

  @Override
  public void raise(Key key, int event) {
    listener.onEvent(key, event, true);
  }
}
