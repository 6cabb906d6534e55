package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.OwnershipTransfer;
import io.cartwheel.cluster.ring.PartitionTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Which of a shard's replicas count towards the quorums of {@linkplain Keyspace#isStrict strict}
 * keys. An owner has a <em>vote</em> if it holds every lock and row that was ever acknowledged in
 * its place, so not after it has lost its disk or replaced a dead node. Unlike being in sync, a
 * vote outlasts any absence. Changed on the shard's loop, and read from any thread.
 */
public final class Votes {
  /** Passes a vote on when its partition moves. */
  @FunctionalInterface
  public interface Succession {
    /**
     * The taker has all rows, and this node takes no more locks.
     *
     * @param epoch of the entry that makes the step
     * @param directory of the taker, when it was sent the first row
     * @param write makes that entry; run once this node has given up its vote
     */
    void handOver(
        int partition, OwnershipTransfer step, long epoch, long directory, Runnable write);
  }

  /** The keys of a partition whose keyspaces keep so many copies, and so have the same owners. */
  public record Group(int partition, int copies) implements Comparable<Group> {
    @Override
    public int compareTo(Group other) {
      return Integer.compare(bitOf(partition, copies), bitOf(other.partition, other.copies));
    }
  }

  /** What an owner's vote in a group is worth. */
  public enum State {
    /** The replica may lack anything. */
    NONE,
    /** The replica may lack what it had not synced when its machine lost power. */
    STALE,
    /** The replica lacks nothing that it has acknowledged. */
    VALID
  }

  private final Ring ring;

  // Copied on write.
  private volatile BitSet valid = new BitSet();
  private volatile BitSet stale = new BitSet();

  Votes(Ring ring) {
    this.ring = ring;
  }

  private static int bitOf(int partition, int copies) {
    return partition * Keyspace.MAX_N + copies - 1;
  }

  /** Whether this node must not coordinate, lock or answer reads of the entry. */
  public boolean abstainsOn(EntryId entry) {
    Keyspace keyspace = ring.keyspaces().of(entry);
    PartitionTable table = keyspace.isStrict() ? ring.table() : null;
    if (table == null) {
      return false;
    }
    Owners owners = ring.owners(table.partitionOf(entry), keyspace.n());
    return owners.ownPlace() < 0 || abstains(keyspace, owners);
  }

  /**
   * Whether this node owns strict keys of the partition for which it does not count; needs a table.
   */
  public boolean abstainsIn(int partition) {
    for (Keyspace keyspace : ring.keyspaces().strict()) {
      Owners owners = ring.owners(partition, keyspace.n());
      if (owners.ownPlace() >= 0 && abstains(keyspace, owners)) {
        return true;
      }
    }
    return false;
  }

  private boolean abstains(Keyspace keyspace, Owners owners) {
    if (keyspace.isLinearizable() && owners.copies() < Consistency.STRICT_COPIES) {
      return true;
    }
    Keyspace.Joint joint = keyspace.joint();
    int partition = owners.partition();
    return joint == null
        ? lacksVote(keyspace, partition)
        : lacksVote(joint.from(), partition) || lacksVote(joint.to(), partition);
  }

  private boolean lacksVote(Keyspace keyspace, int partition) {
    if (valid.get(bitOf(partition, keyspace.n()))) {
      return false;
    }
    Group group = new Group(partition, keyspace.n());
    Owners owners = ring.owners(partition, keyspace.n());
    // Keys that are only becoming linearizable may have had unsynced writes.
    boolean wasSynced =
        keyspace.isLinearizable()
            && !(ring.keyspaceChange().isUnderWay() && ring.keyspaceChange().makesLinearizable());
    return owners.ownPlace() >= 0
        && keyspace.quorums(owners.copies()).needsVotes()
        && !(wasSynced && stateOf(group) == State.STALE)
        && isRequired(group);
  }

  private boolean isRequired(Group group) {
    return ring.keyspaceChange().votedCopies(KeyspaceChange.Step.COMMIT).contains(group.copies);
  }

  /**
   * Whether this node is an owner of the group, and has all that it has acknowledged; needs a
   * table.
   */
  public boolean countsIn(Group group) {
    return isOwnerOf(group) && (stateOf(group) == State.VALID || !isRequired(group));
  }

  /** Whether a message can name the group yet; a node activates its version after its peers. */
  public boolean canName(Group group) {
    return group.copies == Consistency.STRICT_COPIES || ring.isActive(Feature.STRICT_QUORUMS);
  }

  public boolean isOwnerOf(Group group) {
    return ring.owners(group.partition, group.copies).ownPlace() >= 0;
  }

  /**
   * The groups in which this node should have a valid vote and has none, by their copies; needs a
   * table.
   */
  public List<Group> missingIn(int partition) {
    return ring.keyspaceChange().votedCopies(KeyspaceChange.Step.COPY).stream()
        .map(copies -> new Group(partition, copies))
        .filter(group -> stateOf(group) != State.VALID && isOwnerOf(group))
        .toList();
  }

  /** The groups in which this node has a vote, valid or stale. */
  public List<Group> heldIn(int partition) {
    List<Group> held = new ArrayList<>(1);
    for (int copies = 1; copies <= Keyspace.MAX_N; copies++) {
      if (valid.get(bitOf(partition, copies)) || stale.get(bitOf(partition, copies))) {
        held.add(new Group(partition, copies));
      }
    }
    return held;
  }

  public State stateOf(Group group) {
    int bit = bitOf(group.partition, group.copies);
    return valid.get(bit) ? State.VALID : stale.get(bit) ? State.STALE : State.NONE;
  }

  public void set(Group group, State state) {
    int bit = bitOf(group.partition, group.copies);
    valid = with(valid, bit, state == State.VALID);
    stale = with(stale, bit, state == State.STALE);
  }

  private static BitSet with(BitSet bits, int bit, boolean value) {
    BitSet changed = (BitSet) bits.clone();
    changed.set(bit, value);
    return changed;
  }
}
