package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Calls that no client waits for. Each leaves just before the shard's next call to the same peer,
 * and so shares its packet and the peer's sync. On the shard's loop only.
 */
@NullMarked
final class DeferredCalls {
  /** Enough for a client's next command to arrive. A key may stay locked at the peer meanwhile. */
  private static final long MAX_WAIT_MILLIS = 2;

  private final EventLoop loop;
  private final Map<NodeName, List<Runnable>> byPeer = new LinkedHashMap<>();

  /** Null while no call waits. */
  private EventLoop.@Nullable Timer timer;

  DeferredCalls(EventLoop loop) {
    this.loop = loop;
  }

  void add(NodeName to, Runnable call) {
    byPeer.computeIfAbsent(to, _ -> new ArrayList<>(2)).add(call);
    if (timer == null) {
      timer = loop.schedule(MAX_WAIT_MILLIS, this::sendAll);
    }
  }

  void sendTo(NodeName peer) {
    if (timer == null) {
      return;
    }
    List<Runnable> calls = byPeer.remove(peer);
    if (byPeer.isEmpty()) {
      timer.cancel();
      timer = null;
    }
    if (calls != null) {
      calls.forEach(Runnable::run);
    }
  }

  private void sendAll() {
    List.copyOf(byPeer.keySet()).forEach(this::sendTo);
  }
}
