package io.cartwheel.cluster.membership.lease;

import io.cartwheel.cluster.ring.DepartedGateway;
import io.cartwheel.cluster.ring.NodeName;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The gateways that a member serves or has lately served, so that operators learn of one that went
 * without a clean stop. No protocol depends on it. Safe for use by all threads.
 *
 * <p>Each start gives a gateway a new suffix to its name, so a successor is recognized by its port,
 * and by its IP address or the rest of its name. Gateways that have stopped cleanly are kept too:
 * the successor of one must not pass for that of a lost gateway with the same settings.
 */
@NullMarked
public final class GatewayRoster {
  static final long KEPT_NANOS = TimeUnit.DAYS.toNanos(1);

  /** Twice the gateways that a cluster supports. The lost ones are dropped last. */
  static final int MAX_DEPARTED = 200;

  private enum State {
    /** The gateway holds a lease. */
    SERVING,
    /** Its link has closed without notice, and an operator should know. */
    LOST,
    /** It has announced its stop, or an operator has dismissed it. */
    STOPPED,
    /** A successor has taken its place. */
    REPLACED
  }

  /**
   * @param sinceNanos when its lease began, or its link closed
   */
  private record Entry(NodeName name, String host, String port, State state, long sinceNanos) {
    Entry in(State next) {
      return new Entry(name, host, port, next, sinceNanos);
    }

    String address() {
      return host + ":" + port;
    }

    boolean hasBaseNameOf(Entry other) {
      return baseName().equals(other.baseName());
    }

    private String baseName() {
      int dash = name.value().lastIndexOf('-');
      return dash < 0 ? name.value() : name.value().substring(0, dash);
    }

    /** 0 if the two are unrelated. A name says more than an IP address, which NAT can share. */
    int likenessTo(Entry other) {
      return port.equals(other.port)
          ? (hasBaseNameOf(other) ? 2 : 0) + (host.equals(other.host) ? 1 : 0)
          : 0;
    }
  }

  private final SortedMap<NodeName, Entry> entries = new TreeMap<>();
  private long nowNanos;

  /**
   * @param peerAddress {@code host:port}, of which the host counts
   * @param clientAddress {@code host:port}, of which the port counts: the host is usually loopback
   */
  synchronized void onLeaseBegun(
      NodeName name, String peerAddress, String clientAddress, long timeNanos) {
    String host = peerAddress.substring(0, peerAddress.lastIndexOf(':'));
    String port = clientAddress.substring(clientAddress.lastIndexOf(':') + 1);
    Entry begun = new Entry(name, host, port, State.SERVING, timeNanos);
    if (entries.put(name, begun) == null) {
      departedEntries()
          .filter(entry -> entry.state != State.REPLACED && entry.likenessTo(begun) > 0)
          .max(Comparator.comparingInt(begun::likenessTo).thenComparingLong(Entry::sinceNanos))
          .ifPresent(predecessor -> entries.put(predecessor.name, predecessor.in(State.REPLACED)));
    }
  }

  /**
   * @param heardNanos when its last heartbeat came
   */
  synchronized void onDisconnected(
      NodeName name, boolean hasAnnouncedStop, long heardNanos, long timeNanos) {
    Entry entry = entries.get(name);
    if (entry == null || (entry.state != State.SERVING && !hasAnnouncedStop)) {
      return;
    }
    State state =
        hasEarlySuccessor(entry, heardNanos)
            ? State.REPLACED
            : hasAnnouncedStop ? State.STOPPED : State.LOST;
    entries.put(name, new Entry(name, entry.host, entry.port, state, timeNanos));
    if (departedEntries().count() > MAX_DEPARTED) {
      departedEntries()
          .min(
              Comparator.comparing((Entry one) -> one.state == State.LOST)
                  .thenComparingLong(Entry::sinceNanos))
          .ifPresent(oldest -> entries.remove(oldest.name));
    }
    onTick(timeNanos);
  }

  /** After a machine's crash, the next process can have a lease before the old one has run out. */
  private boolean hasEarlySuccessor(Entry gone, long heardNanos) {
    return entries.values().stream()
        .anyMatch(other ->
            other.state == State.SERVING
                && !other.name.equals(gone.name)
                && other.sinceNanos - heardNanos > 0
                && other.hasBaseNameOf(gone)
                && other.address().equals(gone.address()));
  }

  synchronized void onTick(long timeNanos) {
    nowNanos = timeNanos;
    if (!entries.isEmpty()) {
      entries
          .values()
          .removeIf(
              entry -> entry.state != State.SERVING && timeNanos - entry.sinceNanos >= KEPT_NANOS);
    }
  }

  /** As {@link DepartedGateway#address}; null for a node that is not listed. */
  public synchronized @Nullable String addressOf(NodeName name) {
    Entry entry = entries.get(name);
    return entry == null ? null : entry.address();
  }

  /** In order of their names. */
  public synchronized List<DepartedGateway> departed() {
    return departedEntries()
        .map(entry ->
            new DepartedGateway(
                entry.name,
                entry.address(),
                TimeUnit.NANOSECONDS.toMillis(nowNanos - entry.sinceNanos),
                entry.state == State.LOST))
        .toList();
  }

  /** Returns whether a lost gateway had this name or address. */
  public synchronized boolean dismiss(String gateway) {
    List<Entry> named =
        departedEntries()
            .filter(entry -> entry.state == State.LOST)
            .filter(entry -> entry.name.value().equals(gateway) || entry.address().equals(gateway))
            .toList();
    named.forEach(entry -> entries.put(entry.name, entry.in(State.STOPPED)));
    return !named.isEmpty();
  }

  private Stream<Entry> departedEntries() {
    return entries.values().stream().filter(entry -> entry.state != State.SERVING);
  }
}
