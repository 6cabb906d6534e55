package io.cartwheel.cluster.site;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.SiteMessages;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.transport.Network;
import io.cartwheel.cluster.transport.Transport;
import io.cartwheel.cluster.version.HybridClock;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A node's connections to the nodes of all other sites. These never enter membership. Safe for use
 * by all threads, except where noted.
 */
final class SiteLinks {
  private static final long SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(SiteCalls.TIMEOUT_MILLIS);

  private final SitePort port;
  private final SiteView view;
  private final SiteGate gate;
  private volatile Network.@Nullable Links links;

  // On the first shard's loop only.
  private final SortedSet<NodeName> connected = new TreeSet<>();

  private SortedSet<String> dialled = new TreeSet<>();
  private List<Site> checkedSites = List.of();

  SiteLinks(SitePort port, SiteView view, Network.Gate cluster) {
    this.port = port;
    this.view = view;
    this.gate = new SiteGate(port, view, cluster);
  }

  SitePort port() {
    return port;
  }

  void open(Member self, HybridClock clock, Transport.Listener listener) {
    links = port.network().open(gate.card(self), clock, listener, gate);
  }

  void close() {
    Network.Links opened = links;
    if (opened != null) {
      opened.close();
    }
  }

  /** As {@link SiteGate#siteOf}. */
  long siteOf(NodeName node) {
    return gate.siteOf(node);
  }

  /** As {@link SiteGate#supports}. */
  boolean supports(NodeName node, int version) {
    return gate.supports(node, version);
  }

  /** As {@link SiteGate#isOfOwnGroup}. */
  boolean isOfOwnGroup(NodeName node) {
    return gate.isOfOwnGroup(node);
  }

  boolean send(int shard, NodeName to, Message message) {
    Network.Links opened = links;
    return opened != null && opened.send(shard, to, message);
  }

  List<String> refusals() {
    Network.Links opened = links;
    return opened == null ? List.of() : opened.refusals();
  }

  /** The site ports of this node, and then of the others of its site. */
  List<String> ownAddresses() {
    Set<String> addresses = new LinkedHashSet<>(List.of(port.address()));
    for (SiteMessages.Report report : view.reports().of(view.directory().ownId())) {
      addresses.add(report.address());
    }
    return List.copyOf(addresses);
  }

  /** On the first shard's loop, as are the following methods. */
  SortedSet<NodeName> connected() {
    return Collections.unmodifiableSortedSet(connected);
  }

  void onConnection(NodeName node, boolean isUp) {
    if (isUp) {
      connected.add(node);
    } else {
      connected.remove(node);
    }
  }

  /** Dials the nodes that are known, and drops those that are silent or no longer listed. */
  void maintain() {
    Network.Links opened = Objects.requireNonNull(links);
    SiteDirectory directory = view.directory();
    SortedSet<String> wanted = new TreeSet<>(directory.givenSeeds());
    directory.others().forEach(site -> wanted.addAll(site.seeds()));
    if (!wanted.equals(dialled)) {
      dialled.stream().filter(address -> !wanted.contains(address)).forEach(opened::forget);
      wanted.stream().filter(address -> !dialled.contains(address)).forEach(opened::dial);
      dialled = wanted;
      opened.checkPeers();
    }
    if (!checkedSites.equals(directory.all())) {
      checkedSites = directory.all();
      opened.checkPeers();
    }
    for (NodeName node : connected) {
      if (opened.silentNanos(node) > SILENCE_NANOS) {
        opened.disconnect(node, "it is silent");
      } else if (!isOfOwnGroup(node)) {
        opened.disconnect(node, "it has a separate list of sites");
      }
    }
  }
}
