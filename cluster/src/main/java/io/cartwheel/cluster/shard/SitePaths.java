package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** How a node's own messages and questions reach the linked sites. Safe for use by all threads. */
@NullMarked
public interface SitePaths {
  /** The nodes that get a message for all other sites. */
  List<NodeName> contacts();

  /** How many of the contacts' answers cover all other sites. */
  int answersNeeded();

  /** How many sites the node has links to. */
  int directSites();

  /** A member has a link to each site. */
  record Direct(Ring ring) implements SitePaths {
    @Override
    public List<NodeName> contacts() {
      return ring.sites().contacts();
    }

    @Override
    public int answersNeeded() {
      return directSites();
    }

    @Override
    public int directSites() {
      return ring.sites().otherSiteCount();
    }
  }

  /** A gateway has no links to other sites, and leaves them to one member. */
  record ThroughMember(Ring ring) implements SitePaths {
    @Override
    public List<NodeName> contacts() {
      return ring.sites().isLinked()
          ? ring.health().reachable().stream().limit(1).toList()
          : List.of();
    }

    @Override
    public int answersNeeded() {
      return 1;
    }

    @Override
    public int directSites() {
      return 0;
    }
  }
}
