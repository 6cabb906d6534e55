package io.cartwheel.resp.command;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.resp.acl.AccessControl;
import io.cartwheel.resp.command.flush.Flushes;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.session.Client;
import io.cartwheel.resp.metrics.FrontMetrics;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.ClusterChannels;
import io.cartwheel.resp.push.PushRouter;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What commands may use of the node they run on. It depends on the port at which they arrived. Safe
 * for use by all threads.
 */
public interface Services {
  Coordinator coordinator();

  RingView ring();

  /**
   * Who owns which partition.
   *
   * @throws ReplyException if this node does not serve yet
   */
  default Ownership ownership() throws ReplyException {
    Ownership ownership = ring().ownership();
    if (ownership == null) {
      throw new ReplyException(Failures.notReady(ring().notReadyReason()));
    }
    return ownership;
  }

  /** Refuses a command whose copy of the data would lack keys. */
  default void requireCompleteData() throws ReplyException {
    String reason = ring().state().incompleteReason();
    if (reason != null) {
      throw new ReplyException(new Reply.Error("LOADING the data is incomplete: " + reason));
    }
  }

  /**
   * The partitions that commands on all keys concern now: all of them, or, at the port for clients
   * of Redis Cluster, which ask every node and add up, those that this node heads.
   */
  PartitionSet scope();

  /** Whether this node is cut off, and gives its slots to the owners that it cannot reach. */
  boolean disownsSlots();

  SentinelRole sentinelRole();

  /** The master that Sentinel lists this port as a replica of; null if there is none. */
  default SentinelRole.@Nullable Master otherMaster() {
    return databases().isClusterPort() ? null : sentinelRole().otherMaster();
  }

  /**
   * As {@link #otherMaster}, but only while this node is cut off. INFO and HELLO show this one,
   * because some libraries refuse to write where those say replica, also without Sentinel.
   */
  default SentinelRole.@Nullable Master masterBeyondCut() {
    return disownsSlots() ? otherMaster() : null;
  }

  /** The databases that clients of this port can name. */
  Databases databases();

  /** What clients are told without having asked. */
  PushRouter switchboard();

  /** The subscriptions of all nodes. */
  ClusterChannels clusterChannels();

  /** The same; null if PUBSUB at this port reports only on this node. */
  @Nullable ClusterChannels pubSubScope();

  /** The connections of all nodes; null if CLIENT LIST at this port shows only this node's. */
  @Nullable ClusterClients clientListScope();

  /** Whether this is the port for clients of Redis Cluster. */
  boolean clusterFace();

  /** The scripts that EVALSHA finds. */
  ScriptCache scripts();

  /** The libraries whose functions FCALL finds. */
  FunctionStore functions();

  /** The FLUSHALL and FLUSHDB commands that run at this node. */
  Flushes flushes();

  /** What the nodes themselves share. */
  SystemDatabase system();

  /** The users and their rights. */
  AccessControl acl();

  /** All connections of this node. */
  Clients clients();

  /** The settings that CONFIG shows and sets. */
  ServerConfig config();

  /** All metrics of the process; {@link #frontMetrics} has those of the front end. */
  MetricRegistry metrics();

  FrontMetrics frontMetrics();

  Clock clock();

  /** The process around the node. */
  NodeProcess process();

  /** Facts for INFO that no part below knows. */
  ServerFacts facts();

  /** Which kind of Redis this port presents. */
  ServerMode mode();

  /** The connections of this node. */
  interface Clients {
    int count();

    /** How many of them wait with a command that is not carried out now. */
    int blocked();

    /** The most that one of them had sent lately, and this node had not parsed. */
    long recentInputBytes();

    /** The most that one of them had not taken lately. */
    long recentOutputBytes();

    /** About how much of this node's memory they take. */
    long memoryBytes();

    /**
     * CLIENT INFO's lines of the connections that match: in order of their ids, or in that in which
     * the filter names them.
     */
    List<String> infoLines(ClientFilter filter);

    /**
     * Closes the connections that match, the caller's own after its reply.
     *
     * @param done gets their number on the caller's loop, once the others have ended
     */
    void kill(ClientFilter filter, Client caller, IntConsumer done);

    /**
     * Lets commands of clients wait for so long, or longer if a longer pause goes on.
     *
     * @param all whether reads wait, too
     */
    void pause(long millis, boolean all);

    /** Ends the pause. */
    void unpause();

    /** As {@code Blocking.unblock}; false also if there is no such connection. */
    boolean unblock(long id, boolean withError);
  }

  /**
   * Which connections CLIENT KILL and CLIENT LIST mean: those that match all of this.
   *
   * @param ids empty for any
   * @param address {@code ip:port} of the client, null for any
   * @param localAddress {@code ip:port} of this end, null for any
   * @param user null for any
   * @param type normal, master, replica or pubsub; null for any
   * @param maxAgeSeconds at least this old, 0 for any
   * @param skipId a connection to leave alone, or -1
   */
  record ClientFilter(
      List<Long> ids,
      @Nullable String address,
      @Nullable String localAddress,
      @Nullable String user,
      @Nullable String type,
      long maxAgeSeconds,
      long skipId) {

    /** All. */
    public static final ClientFilter ANY =
        new ClientFilter(List.of(), null, null, null, null, 0, -1);
  }

  /** The connections of all members and gateways of this site. Safe for use by all threads. */
  interface ClusterClients {
    /** Replies as CLIENT LIST. */
    void list(ClientFilter filter, Consumer<Reply> done);

    /** Replies as CLIENT KILL, for a filter with the ID of a client of another node. */
    void kill(ClientFilter filter, Consumer<Reply> done);
  }
}
