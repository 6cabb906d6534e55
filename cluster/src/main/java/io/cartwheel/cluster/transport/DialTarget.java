package io.cartwheel.cluster.transport;

import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A {@code host:port} that the {@link Dialer} keeps dialling, and what was found there. A host name
 * may stand for several nodes, and its IP addresses may change. On the control loop.
 */
final class DialTarget {
  /** One IP address of the target. */
  static final class Endpoint {
    final InetSocketAddress at;

    /** How the log and the transport's listener call it. */
    final String address;

    /** Who answered last. */
    @Nullable NodeName peer;

    /** Why the last handshake was refused, by either side; null if it was not. */
    @Nullable String refusal;

    boolean isSelf;
    boolean dialling;

    private Endpoint(InetSocketAddress at, String address) {
      this.at = at;
      this.address = address;
    }
  }

  final String address;
  final boolean isHostName;

  /** Whether a peer has announced it, as opposed to the transport's owner having asked for it. */
  final boolean learned;

  final Backoff backoff;

  /** The one node that this target stands for, if that is known; it may be this node. */
  @Nullable NodeName node;

  boolean resolving;
  boolean complained;
  EventLoop.@Nullable Timer timer;

  private Map<InetSocketAddress, Endpoint> resolved = Map.of();

  /** Where {@link #node} dialled from: DNS caches may go on giving its former IP address. */
  private @Nullable Endpoint lastSeen;

  DialTarget(String address, boolean learned, Backoff backoff) {
    this.address = address;
    this.isHostName = Addresses.isHostName(address);
    this.learned = learned;
    this.backoff = backoff;
  }

  /** Takes the result of a lookup; returns whether it differs from the one before. */
  boolean onResolved(List<InetSocketAddress> found) {
    Map<InetSocketAddress, Endpoint> before = resolved;
    resolved = new LinkedHashMap<>();
    for (InetSocketAddress at : found) {
      resolved.put(at, before.containsKey(at) ? before.get(at) : endpoint(at));
    }
    return !resolved.keySet().equals(before.keySet());
  }

  /** The peer that announces this address has dialled from there, and waits to be dialled. */
  void onIntroduction(NodeName peer, @Nullable InetAddress from) {
    node = peer;
    // It may have taken over an IP address at which another node used to answer.
    resolved.values().forEach(endpoint -> endpoint.peer = null);
    if (isHostName && from != null) {
      InetSocketAddress at = new InetSocketAddress(from, Addresses.portOf(address));
      lastSeen = lastSeen != null && lastSeen.at.equals(at) ? lastSeen : endpoint(at);
    }
  }

  void onAnswered(Endpoint endpoint, Member who, boolean isSelf) {
    endpoint.peer = who.name();
    endpoint.isSelf = isSelf;
    if (!isHostName || who.peerAddress().equals(address)) {
      node = who.name();
    }
  }

  /** A link to a node that this target {@linkplain #leadsTo leads to} is up. */
  void onUp() {
    backoff.reset();
    complained = false;
    lastSeen = null;
  }

  /** What the last successful lookup gave. */
  List<String> resolvedAddresses() {
    return resolved.values().stream().map(endpoint -> endpoint.address).toList();
  }

  List<Endpoint> endpoints() {
    List<Endpoint> all = new ArrayList<>(resolved.values());
    if (lastSeen != null && !resolved.containsKey(lastSeen.at)) {
      all.add(lastSeen);
    }
    return all;
  }

  /** Whether such a node is known to be at this address. */
  boolean leadsTo(Predicate<NodeName> such) {
    return (node != null && such.test(node))
        || resolved.values().stream().anyMatch(e -> e.peer != null && such.test(e.peer));
  }

  void cancelTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }

  private Endpoint endpoint(InetSocketAddress at) {
    return new Endpoint(at, isHostName ? NetUtil.toSocketAddressString(at) : address);
  }
}
