package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.restore.RestoreService;
import io.cartwheel.cluster.ring.Intake;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.site.SiteAdmin;
import io.cartwheel.cluster.site.SiteWait;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What an administrator says about who is in the ring. All nodes hear of it, so it may be planned
 * at one of them and committed at another. Safe for use by all threads.
 */
public interface RingAdmin {
  /** All nodes that are known, members or not, in order of their names. */
  List<MemberState> seats();

  /**
   * Those that wait to join, without the unreachable ones for which no change is planned. A gateway
   * reaches none.
   */
  List<MemberState> waitingSeats();

  /** How many copies the keyspace with the most of them keeps. */
  int copies();

  /**
   * Says something about a node that is known.
   *
   * @param done run once this node has taken note of it
   */
  void say(MemberState state, Runnable done);

  /**
   * Makes all that is planned so; partitions begin to move.
   *
   * @param done run once this node has written it down
   */
  void commit(Runnable done);

  /**
   * Has this member begin to leave without a commit, unless it has already.
   *
   * @param done told why not, or null once this node has written it down
   */
  void retire(Consumer<@Nullable String> done);

  /**
   * How far the moves of partitions are that are under way.
   *
   * @param moved copies that have reached their new nodes since the first one began
   * @param left copies that are to move yet
   * @param millis since the first one began
   * @param waitingFor the nodes that hold them up; no time can be estimated while there is one
   */
  record Progress(long moved, long left, long millis, List<String> waitingFor) {}

  /** How far the present moves are. */
  Progress progress();

  /** What a member has last said that it is fetching, in moves or refills. */
  Intake intakeOf(NodeName member);

  /** How many partitions a member owns that it has not reported as fetched. */
  int unconfirmedOf(NodeName member);

  /** Who owns what, and is to own what once this is committed; null while there is no table. */
  @Nullable Ownership planned();

  /** The keyspaces of the cluster. */
  KeyspaceAdmin keyspaces();

  /** Maintenance of this node. */
  DrainAdmin drain();

  /** The cluster version. */
  UpgradeAdmin upgrade();

  /** The links to other sites; null if this node has no site port. */
  @Nullable SiteAdmin sites();

  /** Null at a member without a site port. */
  @Nullable SiteWait siteWait();

  /** This node's part in backups. */
  SnapshotAdmin snapshots();

  /** This node's recovery points. */
  PointAdmin points();

  /** This node's part in restores. */
  RestoreService restores();

  /**
   * Gives up this node's stored locks that only witnesses which are lost for good could decide.
   *
   * @param done told of how many keys, on any thread
   */
  void unblock(IntConsumer done);
}
