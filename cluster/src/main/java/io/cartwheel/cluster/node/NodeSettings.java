package io.cartwheel.cluster.node;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.membership.gossip.FormerSeat;
import io.cartwheel.cluster.membership.stored.Restore;
import io.cartwheel.cluster.ring.FileKeyspaces;
import io.cartwheel.cluster.ring.MachineIdentity;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.ring.SharedSettings;
import io.cartwheel.cluster.transport.handshake.PeerSecurity;
import io.cartwheel.cluster.version.BlockLayout;
import java.util.List;
import java.util.stream.Stream;

/**
 * The settings of a node, checked. Immutable.
 *
 * @param clusterName peers of another cluster are refused
 * @param partitions of the ring, a power of two up to 16384; the same on all nodes, and never
 *     changed
 * @param keyspaces the same on all nodes except for fsync
 * @param self how the others will know this node
 * @param peering how it finds its peers
 * @param timeouts in milliseconds
 * @param limits of versions and sizes
 * @param repair how rows reach the nodes that missed them
 * @param restore whether the data directory is a checkpoint, and what is to become of it
 * @param shared what the node tells its peers of its settings
 */
public record NodeSettings(
    String clusterName,
    int partitions,
    FileKeyspaces keyspaces,
    Self self,
    Peering peering,
    Timeouts timeouts,
    Limits limits,
    Repair repair,
    Restore.Settings restore,
    SharedSettings shared) {

  /** Used if nothing else is set. */
  public static final int DEFAULT_PARTITIONS = 256;

  public NodeSettings {
    if (clusterName.isEmpty()) {
      throw new IllegalArgumentException("cluster name '': at least one character");
    }
    if (partitions < 1 || partitions > Position.SLOTS || Integer.bitCount(partitions) != 1) {
      throw new IllegalArgumentException(
          "partitions " + partitions + ": a power of two from 1 to " + Position.SLOTS);
    }
  }

  /** For a data directory that is no checkpoint. */
  public NodeSettings(
      String clusterName,
      int partitions,
      FileKeyspaces keyspaces,
      Self self,
      Peering peering,
      Timeouts timeouts,
      Limits limits,
      Repair repair) {
    this(
        clusterName,
        partitions,
        keyspaces,
        self,
        peering,
        timeouts,
        limits,
        repair,
        Restore.Settings.NONE,
        SharedSettings.UNSPECIFIED);
  }

  public NodeSettings withRestore(Restore.Settings other) {
    return new NodeSettings(
        clusterName, partitions, keyspaces, self, peering, timeouts, limits, repair, other, shared);
  }

  /**
   * For the gateway that takes the place of this member. It listens for no peers, and finds the
   * cluster through the members that the ring had.
   */
  public NodeSettings asGateway(NodeName name, FormerSeat former) {
    String address = self.peerAnnounce.substring(0, self.peerAnnounce.lastIndexOf(':') + 1) + 0;
    List<String> seeds =
        Stream.concat(former.seeds().stream(), peering.seeds.stream())
            .filter(seed -> !seed.equals(self.peerAnnounce))
            .distinct()
            .toList();
    return new NodeSettings(
        clusterName,
        partitions,
        keyspaces,
        new Self(
            name,
            self.rack,
            self.weight,
            address,
            self.respAnnounce,
            self.clusterAnnounce,
            self.tlsAnnounce,
            self.machine),
        new Peering(List.of(), 0, seeds, false, peering.security),
        timeouts,
        limits,
        repair,
        Restore.Settings.NONE,
        shared);
  }

  public NodeSettings withShared(SharedSettings other) {
    return new NodeSettings(
        clusterName,
        partitions,
        keyspaces,
        self,
        peering,
        timeouts,
        limits,
        repair,
        restore,
        other);
  }

  /**
   * How the others will know this node.
   *
   * @param name unique in the cluster
   * @param rack empty for none
   * @param weight share of the partitions relative to the others', 1 or more
   * @param peerAnnounce {@code host:port} at which peers reach it
   * @param respAnnounce {@code host:port} at which clients reach it
   * @param clusterAnnounce {@code host:port} at which clients of Redis Cluster reach it, perhaps
   *     the same
   * @param tlsAnnounce the same two for clients that use TLS
   * @param machine on which it runs
   */
  public record Self(
      NodeName name,
      String rack,
      int weight,
      String peerAnnounce,
      String respAnnounce,
      String clusterAnnounce,
      Member.TlsAddresses tlsAnnounce,
      MachineIdentity machine) {

    public Self {
      if (weight < 1) {
        throw new IllegalArgumentException("weight " + weight + ": 1 or more");
      }
    }
  }

  /**
   * How a node finds its peers.
   *
   * @param bindHosts addresses at which it listens for peers
   * @param bindPort port there, 0 for any
   * @param seeds {@code host:port} of all members, in any order, with or without this node; empty
   *     for a cluster of one
   * @param autoJoins whether nodes join the ring without an operator
   * @param security with which the node starts
   */
  public record Peering(
      List<String> bindHosts,
      int bindPort,
      List<String> seeds,
      boolean autoJoins,
      PeerSecurity security) {
    public Peering {
      bindHosts = List.copyOf(bindHosts);
      seeds = List.copyOf(seeds);
    }
  }

  /**
   * All in milliseconds.
   *
   * @param request a client's request is answered within this time
   * @param replica a replica that is silent for longer is replaced by the next
   * @param attempt a coordinator refuses an attempt to write that is older than this; below half of
   *     {@code request}
   * @param heartbeatInterval between two heartbeats to a peer
   * @param heartbeatTimeout a peer that was silent for longer is unreachable
   * @param clockStepDelay a step of most wall clocks is followed once it has lasted this long
   */
  public record Timeouts(
      int request,
      int replica,
      int attempt,
      int heartbeatInterval,
      int heartbeatTimeout,
      int clockStepDelay) {

    public Timeouts {
      if (request < 1 || replica < 1 || attempt < 1 || attempt * 2 >= request) {
        throw new IllegalArgumentException(
            "attempt timeout " + attempt + " ms: below half of the request timeout " + request);
      }
      if (heartbeatInterval < 1 || heartbeatTimeout < 2 * heartbeatInterval) {
        throw new IllegalArgumentException(
            "heartbeat timeout "
                + heartbeatTimeout
                + " ms: at least twice the interval "
                + heartbeatInterval);
      }
    }

    /**
     * A node that stands still for this long may be taken for dead: it was last heard from an
     * interval before.
     */
    public int missedAfter() {
      return heartbeatTimeout - heartbeatInterval;
    }
  }

  /**
   * How rows reach the nodes that missed them, and how long dead rows are kept.
   *
   * @param hintsMaxBytes about how much is kept for other nodes; the rest is left to anti-entropy
   * @param hintsMaxAgeMillis the age at which a hint is given up, and left to anti-entropy
   * @param antiEntropyIntervalMillis between two comparisons with a peer while nothing happens
   * @param reapFloorMillis a dead row is kept at least this long after its death; well above the
   *     request timeout
   * @param scrubIntervalMillis all stored data is read once within this time; 0 for only on demand
   * @param pageBytes the most that one page of a move or a refill brings, about
   */
  public record Repair(
      long hintsMaxBytes,
      long hintsMaxAgeMillis,
      int antiEntropyIntervalMillis,
      long reapFloorMillis,
      long scrubIntervalMillis,
      int pageBytes) {

    /** With pages of 1 MiB. */
    public Repair(
        long hintsMaxBytes,
        long hintsMaxAgeMillis,
        int antiEntropyIntervalMillis,
        long reapFloorMillis,
        long scrubIntervalMillis) {
      this(
          hintsMaxBytes,
          hintsMaxAgeMillis,
          antiEntropyIntervalMillis,
          reapFloorMillis,
          scrubIntervalMillis,
          1 << 20);
    }

    /** The same with other pages. */
    public Repair withPageBytes(int bytes) {
      return new Repair(
          hintsMaxBytes,
          hintsMaxAgeMillis,
          antiEntropyIntervalMillis,
          reapFloorMillis,
          scrubIntervalMillis,
          bytes);
    }

    public Repair {
      if (hintsMaxBytes < 0
          || hintsMaxAgeMillis < 1
          || antiEntropyIntervalMillis < 1
          || reapFloorMillis < 1
          || pageBytes < 1) {
        throw new IllegalArgumentException("repair settings below 1");
      }
    }

    /**
     * What was read from a peer longer ago than this is not stored: it may hold a value that has
     * since been deleted, and whose tombstone has been reaped.
     */
    public long maxRowAgeMillis() {
      return maxRowAgeMillis(reapFloorMillis);
    }

    public static long maxRowAgeMillis(long reapFloorMillis) {
      return reapFloorMillis / 2;
    }

    /**
     * Rarer than within a cluster: bytes between sites cost more, and every gap starts a repair.
     */
    public long siteRepairIntervalMillis() {
      return 10L * antiEntropyIntervalMillis;
    }
  }

  /**
   * @param maxValueSizeBytes the longest value of one key
   * @param vectorEntries to which the context of a stored row is cut
   * @param liveSiblings of one key; a write that would exceed this is refused
   * @param tombstoneGraceMillis entries of a context younger than this are not cut
   * @param clockToleranceMillis within which the nodes agree on the time
   * @param rowCacheBytes about how much of the recently used rows is kept on the heap
   * @param versionCacheBytes as much more for rows without their values
   * @param waitingBytes how much waiting data of peers and writes the node may keep on the heap;
   *     see {@link NodeBudgets}
   * @param transactionBytes how much one transaction may keep on the heap of its client's node
   * @param packing which collections this node stores as one record
   * @param blocks which strings this node holds in blocks
   */
  public record Limits(
      int maxValueSizeBytes,
      int vectorEntries,
      int liveSiblings,
      long tombstoneGraceMillis,
      long clockToleranceMillis,
      long rowCacheBytes,
      long versionCacheBytes,
      long waitingBytes,
      long transactionBytes,
      Pack.Limits packing,
      BlockLayout blocks) {

    public Limits {
      if (maxValueSizeBytes < 1 || vectorEntries < 1 || liveSiblings < 1 || waitingBytes < 1) {
        throw new IllegalArgumentException("limits below 1");
      }
    }

    public Limits withPacking(Pack.Limits other) {
      return with(other, blocks);
    }

    public Limits withBlocks(BlockLayout other) {
      return with(packing, other);
    }

    private Limits with(Pack.Limits newPacking, BlockLayout newBlocks) {
      return new Limits(
          maxValueSizeBytes,
          vectorEntries,
          liveSiblings,
          tombstoneGraceMillis,
          clockToleranceMillis,
          rowCacheBytes,
          versionCacheBytes,
          waitingBytes,
          transactionBytes,
          newPacking,
          newBlocks);
    }
  }
}
