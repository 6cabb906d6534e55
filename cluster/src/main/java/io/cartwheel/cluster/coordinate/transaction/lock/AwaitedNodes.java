package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.ring.NodeName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** The nodes that could end this node's blocked locks. Safe for use by all threads. */
@NullMarked
public final class AwaitedNodes {
  private final Map<Object, List<NodeName>> byWaiter = new LinkedHashMap<>();

  synchronized void put(Object waiter, List<NodeName> nodes) {
    byWaiter.put(waiter, nodes);
  }

  synchronized void remove(Object waiter) {
    byWaiter.remove(waiter);
  }

  /** The awaited nodes, in order of their names. */
  public synchronized Set<NodeName> all() {
    Set<NodeName> all = new TreeSet<>();
    byWaiter.values().forEach(all::addAll);
    return all;
  }
}
