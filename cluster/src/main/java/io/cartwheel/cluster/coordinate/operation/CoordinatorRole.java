package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The choices in which a gateway's coordinator differs from a member's. */
@NullMarked
public interface CoordinatorRole {
  /**
   * The number of a shard in its requests' ids, which decides the shard that serves them at peers.
   */
  int numberOf(Shard shard);

  /** Whether a read of one small key goes into a bulk read. */
  boolean readsInBulk(Caller caller);

  /** The place in a preference list after which the search for witnesses begins. */
  int witnessOrigin(List<NodeName> preferenceList, NodeName self);

  /**
   * The witnesses of an attempt while no peer answers; without any, the executor keeps the record.
   */
  List<NodeName> lastResort(NodeName origin);

  /**
   * Whether a commit's messages are arranged to share packets: batches wait for each other, and the
   * rows and releases that nobody waits for travel with the next commit.
   */
  boolean savesPackets();

  /** A member has a replica and a disk. */
  record OfMember() implements CoordinatorRole {
    @Override
    public int numberOf(Shard shard) {
      return shard.index();
    }

    /** A member has a shorter path, but that does not tell whether a key has just been written. */
    @Override
    public boolean readsInBulk(Caller caller) {
      return caller.overlapsReads();
    }

    @Override
    public int witnessOrigin(List<NodeName> preferenceList, NodeName self) {
      return preferenceList.indexOf(self);
    }

    @Override
    public List<NodeName> lastResort(NodeName origin) {
      return List.of();
    }

    @Override
    public boolean savesPackets() {
      return false;
    }
  }

  /** Every step of a gateway's request crosses the network. */
  record OfGateway() implements CoordinatorRole {
    @Override
    public int numberOf(Shard shard) {
      return Message.AboutAttempt.shardNumberOf(
          shard.self(), shard.index(), shard.share().shards());
    }

    @Override
    public boolean readsInBulk(Caller caller) {
      return true;
    }

    @Override
    public int witnessOrigin(List<NodeName> preferenceList, NodeName self) {
      return Math.floorMod(self.hashCode(), preferenceList.size());
    }

    /** A gateway would lose a record that it kept itself. */
    @Override
    public List<NodeName> lastResort(NodeName origin) {
      return List.of(origin);
    }

    @Override
    public boolean savesPackets() {
      return true;
    }
  }
}
