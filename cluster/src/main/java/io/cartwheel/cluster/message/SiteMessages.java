package io.cartwheel.cluster.message;

import io.cartwheel.cluster.ring.StorageKey;
import java.util.List;

/** The messages of linked sites. Each site has its own ring, so their requests carry no epoch. */
public final class SiteMessages {
  private SiteMessages() {}

  /**
   * Asks another site to merge rows in one step. {@link Done} means that a write quorum has them.
   *
   * @param readTime hybrid time before any of them was read
   */
  public record Ship(long id, int partition, long readTime, List<KeyedRow> rows)
      implements Message.SiteRequest {}

  /**
   * Asks for a page of all entries in a range, without values; {@link ScanMessages.Scanned} has it.
   */
  public record ListVersions(long id, int partition, StorageKey from, StorageKey to)
      implements Message.SiteRequest {}

  /** Asks a node of the same site to answer once its present requests are replicated. */
  public record Flush(long id) implements Message {}

  /**
   * A gateway asks a member how many sites have the writes from before a client's wait.
   *
   * @param waitId the same in all polls of one wait, so that they share a barrier
   * @param pollMillis the member answers after so long, or once that many sites have the writes
   */
  public record AwaitSites(long id, long waitId, int sites, int pollMillis) implements Message {}

  public record SitesReached(long id, int sites) implements Message.SiteReply {}

  /** Passes a published message on to the subscribers at another site. There is no answer. */
  public record Publish(long id, byte[] channel, byte[] payload, boolean sharded)
      implements Message {}

  /** Asks a member of a joining cluster whether it stores any row after its present requests. */
  public record CheckEmpty(long id) implements Message {}

  /**
   * @param isFenced whether the member refused writes already when it was asked
   */
  public record EmptyChecked(long id, boolean isEmpty, boolean isFenced)
      implements Message.SiteReply {}

  public record Done(long id) implements Message.SiteReply {}

  /**
   * A node's heartbeat to all nodes of all sites. There is no answer.
   *
   * @param led the partitions for which the sender ships and receives rows
   * @param isCalm whether their tombstones may be purged, as far as its site is concerned
   * @param address of its site port
   * @param caches the prefixes of its keyspaces that evict keys
   */
  public record Report(
      long id,
      List<Integer> led,
      boolean isCalm,
      List<Progress> progress,
      String address,
      List<String> caches)
      implements Message {}

  /**
   * Tells the members of the sender's site how fit it is to lead. There is no answer.
   *
   * @param heardMembers how many other members the sender can reach
   * @param heardSites from how many other sites the sender gets reports
   * @param heardNodes from how many of their nodes
   * @param handicaps by partition; the owner with the lowest leads. Trailing zeros are left out.
   * @param watermarks for members that miss the reports of some leader
   */
  public record Fitness(
      long id,
      int heardMembers,
      int heardSites,
      int heardNodes,
      byte[] handicaps,
      List<Watermark> watermarks)
      implements Message {}

  /** As {@link Progress#watermark}, of all partitions in one direction between two sites. */
  public record Watermark(long fromId, long toId, long time) {}

  /**
   * Opens a connection between sites, so that an outdated site is recognized. There is no answer.
   *
   * @param receivedTime by the sender's disk, its site has all writes up to this hybrid time
   * @param requiredTime the sender ignores the receiver until that one shows such a time
   */
  public record Horizon(long id, long receivedTime, long requiredTime) implements Message {}

  /**
   * How far some partitions have been shipped to one site.
   *
   * @param watermark that site has all writes acknowledged before this hybrid time; 0 if unknown
   * @param unrepaired how many of the partitions have yet to be compared with it
   */
  public record Progress(long siteId, long watermark, int unrepaired) {
    public Progress and(Progress other) {
      return new Progress(
          siteId, Math.min(watermark, other.watermark), unrepaired + other.unrepaired);
    }
  }
}
