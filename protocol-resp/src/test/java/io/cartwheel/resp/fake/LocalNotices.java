package io.cartwheel.resp.fake;

import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.ring.Key;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The notices of a node without peers: messages come back at once, and the test says what changes.
 */
public final class LocalNotices implements ClusterBus {
  public volatile Listener listener = new Listener() {};

  /** Whether nothing is answered, as if a peer were silent. */
  public volatile boolean silent;

  @Override
  public void listen(Listener next) {
    listener = next;
  }

  @Override
  public void publish(byte[] channel, byte[] payload, boolean sharded, LongConsumer done) {
    if (!silent) {
      done.accept(listener.onPublished(channel, payload, sharded));
    }
  }

  @Override
  public void want(long events, List<byte[]> prefixes, Runnable done) {
    done.run();
  }

  @Override
  public void track(Key key, Runnable done) {
    if (!silent) {
      done.run();
    }
  }

  @Override
  public void raise(Key key, int event) {
    listener.onEvent(key, event, true);
  }
}
