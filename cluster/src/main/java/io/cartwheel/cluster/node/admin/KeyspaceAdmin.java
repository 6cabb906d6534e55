package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.ring.Defaults;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.KeyPolicy;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Shows and changes the keyspaces of the whole cluster. Safe for use by all threads. */
public interface KeyspaceAdmin {
  /**
   * How far one member is, by its last heartbeat.
   *
   * @param step null if it does not know the change yet
   * @param partitionsLeft in which it has work left in that step
   * @param isAwaited whether the next step waits for it
   */
  record MemberProgress(
      NodeName name, KeyspaceChange.@Nullable Step step, int partitionsLeft, boolean isAwaited) {}

  /**
   * The latest change, as this node knows it.
   *
   * @param keyspaces that this node has once the change is done
   * @param matchesFile whether these are those of this node's configuration file
   */
  record Status(
      KeyspaceChange change,
      Keyspaces keyspaces,
      boolean matchesFile,
      List<MemberProgress> members) {

    /** Of all members together. */
    public long partitionsLeft() {
      return members.stream().mapToLong(MemberProgress::partitionsLeft).sum();
    }

    /** The members that the next step waits for. */
    public List<NodeName> awaited() {
      return members.stream().filter(MemberProgress::isAwaited).map(MemberProgress::name).toList();
    }
  }

  Status status();

  /** The keyspaces that requests go by at this node now. */
  Keyspaces inEffect();

  /** The defaults of the cluster; until the node has a ring, those of a new cluster. */
  Defaults defaults();

  KeyPolicy policyOf(Key key);

  /** Why the keyspaces rule out the planned change of members; null if they allow it. */
  @Nullable String refusalOfPlannedMembers();

  /**
   * Begins a change, in place of one that is under way.
   *
   * @param edit makes the wanted keyspaces from {@link Status#keyspaces}; throws {@link
   *     IllegalArgumentException} with the reason if it cannot
   * @param isForced whether to do without a majority of the members
   * @param done told why there is no such change; null once the reachable members know of it
   */
  void change(UnaryOperator<Keyspaces> edit, boolean isForced, Consumer<@Nullable String> done);

  /**
   * Lets the change that is under way go on without the members that cannot be reached.
   *
   * @param done as for {@link #change}
   */
  void force(Consumer<@Nullable String> done);
}
