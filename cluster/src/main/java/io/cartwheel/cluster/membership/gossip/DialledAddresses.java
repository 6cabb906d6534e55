package io.cartwheel.cluster.membership.gossip;

import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.transport.Network;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The addresses that a node dials: those of the seeds, of all members, and of the nodes that wait
 * to join, to see whether they still run. A member that has moved dials the others; but two that
 * have both moved find each other only through a third. So does a gateway, which nobody can dial,
 * while DNS gives it a member's former IP address. On the control loop.
 */
public final class DialledAddresses {
  /** While members are missing, one peer is asked for them in so many ticks. */
  private static final int TICKS_PER_QUESTION = 10;

  private final NodeName self;
  private final Predicate<MemberState> isDialled;
  private final List<String> addresses;

  /** Where peers see the missing members. Another machine may get such an IP address later. */
  private final Map<NodeName, String> observed = new TreeMap<>();

  private long ticks;

  /**
   * @param isDialled which seats of the ring
   */
  public DialledAddresses(NodeName self, Predicate<MemberState> isDialled, List<String> seeds) {
    this.self = self;
    this.isDialled = isDialled;
    this.addresses = new ArrayList<>(seeds);
  }

  public void addAll(Collection<String> more) {
    addresses.addAll(more);
  }

  /** At the start. */
  public void dialAll(Network.Links links) {
    addresses.forEach(links::dial);
  }

  /**
   * The ring has changed. Those who have joined may not know this node's address; those who are
   * gone need not be dialled any more.
   */
  public void onRing(List<MemberState> seats, Network.Links links) {
    for (MemberState state : seats) {
      String address = state.member().peerAddress();
      if (state.status() == MemberState.Status.GONE && !isInUse(address, seats)) {
        if (addresses.remove(address)) {
          links.forget(address);
        }
      } else if (isDialled.test(state)
          && state.member().hasAddresses()
          && !state.name().equals(self)) {
        dial(address, links);
      }
    }
  }

  /** Now and then asks a peer, each in turn, where the members are that are not connected. */
  public void onTick(List<MemberState> seats, SortedSet<NodeName> connected, Network.Links links) {
    ticks++;
    if (ticks % TICKS_PER_QUESTION != 0 || connected.isEmpty()) {
      return;
    }
    List<NodeName> missing =
        seats.stream()
            .filter(MemberState::isMember)
            .map(MemberState::name)
            .filter(name -> !name.equals(self) && !connected.contains(name))
            .toList();
    for (NodeName member : List.copyOf(observed.keySet())) {
      if (!missing.contains(member)) {
        forgetUnlessNeeded(observed.remove(member), links);
      }
    }
    if (!missing.isEmpty()) {
      NodeName peer =
          List.copyOf(connected).get((int) (ticks / TICKS_PER_QUESTION % connected.size()));
      links.send(Share.CONTROL, peer, new Control.AskAddresses(missing));
    }
  }

  public static Control.TellAddresses answer(
      Control.AskAddresses asked,
      List<MemberState> seats,
      SortedSet<NodeName> connected,
      Network.Links links) {
    List<MemberState> told = new ArrayList<>();
    for (MemberState seat : seats) {
      if (connected.contains(seat.name()) && asked.members().contains(seat.name())) {
        told.add(seat);
        String address = links.observedAddress(seat.name());
        if (address != null) {
          told.add(MemberState.of(seat.member().withPeerAddress(address), seat.status()));
        }
      }
    }
    return new Control.TellAddresses(told);
  }

  /** Nothing is believed: whoever answers there says who it is. */
  public void onTold(Control.TellAddresses told, Network.Links links) {
    Set<NodeName> named = new TreeSet<>();
    for (MemberState seat : told.seats()) {
      String address = seat.member().peerAddress();
      if (named.add(seat.name())) {
        dial(address, links);
      } else if (!address.equals(observed.get(seat.name()))) {
        forgetUnlessNeeded(observed.put(seat.name(), address), links);
        links.dial(address);
      }
    }
  }

  private void forgetUnlessNeeded(@Nullable String address, Network.Links links) {
    if (address != null && !addresses.contains(address) && !observed.containsValue(address)) {
      links.forget(address);
    }
  }

  private void dial(String address, Network.Links links) {
    if (!addresses.contains(address)) {
      addresses.add(address);
      links.dial(address);
    }
  }

  private boolean isInUse(String address, List<MemberState> seats) {
    return seats.stream()
        .anyMatch(state -> isDialled.test(state) && state.member().peerAddress().equals(address));
  }
}
