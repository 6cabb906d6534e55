package io.cartwheel.cluster.bus.delivery;

import io.cartwheel.cluster.message.ClusterEvent;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.NodeNames;
import java.util.Arrays;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What each node, this one too, wants to be told. Changed by one thread, read by all. */
public final class Interests {
  private volatile SortedMap<NodeName, ClusterEvent.Interest> byNode = new TreeMap<>();

  /** What all of them want together: this is asked with every write. */
  private volatile long events;

  private volatile boolean anyPrefix;

  /** The nodes that have said that they have no subscribers. */
  private volatile NodeNames idle = NodeNames.NONE;

  public void setAudience(NodeName node, boolean hasSubscribers) {
    Set<NodeName> next = new TreeSet<>(idle.inOrder());
    if (hasSubscribers) {
      next.remove(node);
    } else {
      next.add(node);
    }
    idle = new NodeNames(next);
  }

  public boolean mayHaveSubscribers(NodeName node) {
    return !idle.contains(node);
  }

  public boolean hasInterest(NodeName node) {
    return byNode.containsKey(node);
  }

  public void forget(NodeName node) {
    setAudience(node, true);
    set(node, null);
  }

  /**
   * @param interest null for none
   */
  public void set(NodeName node, ClusterEvent.@Nullable Interest interest) {
    SortedMap<NodeName, ClusterEvent.Interest> next = new TreeMap<>(byNode);
    if (interest == null || interest.isEmpty()) {
      next.remove(node);
    } else {
      next.put(node, interest);
    }
    byNode = next;
    events =
        next.values().stream().mapToLong(ClusterEvent.Interest::events).reduce(0, (a, b) -> a | b);
    anyPrefix = next.values().stream().anyMatch(one -> !one.prefixes().isEmpty());
  }

  public boolean isAnyEventWanted() {
    return events != 0;
  }

  public boolean isWanted(int event) {
    return has(events, event);
  }

  boolean isWantedBy(NodeName node, int event) {
    return has(eventsOf(node), event);
  }

  /** A bit for each event that the node wants. */
  public long eventsOf(NodeName node) {
    ClusterEvent.Interest interest = byNode.get(node);
    return interest == null ? 0 : interest.events();
  }

  public boolean isAnyPrefixWanted() {
    return anyPrefix;
  }

  /** Calls {@code action} with each node that wants this event. */
  public void inEvent(int event, Consumer<NodeName> action) {
    byNode.forEach((node, interest) -> {
      if (has(interest.events(), event)) {
        action.accept(node);
      }
    });
  }

  /** The nodes that want every change of this key; the set is the caller's. */
  public SortedSet<NodeName> inChanges(byte[] key) {
    SortedSet<NodeName> nodes = new TreeSet<>();
    byNode.forEach((node, interest) -> {
      if (interest.prefixes().stream().anyMatch(prefix -> begins(key, prefix))) {
        nodes.add(node);
      }
    });
    return nodes;
  }

  private static boolean has(long events, int event) {
    return (events >>> event & 1) != 0;
  }

  private static boolean begins(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }
}
