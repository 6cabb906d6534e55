package io.cartwheel.cluster.inspect;

import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The flushes of all nodes, which run in their front ends. Safe for use by all threads. */
public interface FlushesView {
  /**
   * The flushes of one database at one node.
   *
   * @param database its number, or {@link io.cartwheel.cluster.ring.Database#ALL} for FLUSHALL
   * @param running how many commands were under way when the node was asked
   * @param endedMillis the cluster's time when one last ended that may have deleted keys, or 0
   */
  record OfDatabase(int database, int running, long endedMillis) {}

  /**
   * What one node tells.
   *
   * @param sinceMillis when the node started; it knows nothing of earlier flushes
   */
  record OfNode(long sinceMillis, List<OfDatabase> databases) {
    byte[] encode() {
      return new ByteWriter()
          .writeLong(sinceMillis)
          .writeList(
              databases,
              (out, one) ->
                  out.writeInt(one.database).writeInt(one.running).writeLong(one.endedMillis))
          .finish();
    }

    static OfNode read(ByteReader in) {
      return new OfNode(
          in.readLong(),
          in.readList(one -> new OfDatabase(one.readInt(), one.readInt(), one.readLong())));
    }
  }

  /** The front end of this node. */
  @FunctionalInterface
  interface Local {
    /**
     * @param stops whether to end the running flushes, and to reply once they delete nothing more
     */
    void inspect(boolean stops, Consumer<OfNode> reply);
  }

  void serveFlushes(Local local);

  /**
   * The hybrid time that separates the writes before a flush from those after it.
   *
   * @param present the node's hybrid clock, which is past every write that it has read
   * @param isKnownToOwners whether the cluster version lets a deletion carry the time
   */
  record Cutoff(long time, LongSupplier present, boolean isKnownToOwners) {}

  /**
   * Takes a time after those of all acknowledged writes. {@code done} gets it on a loop of the
   * node, while the reachable members are told to give later times to all writes.
   */
  void takeCutoff(Consumer<Cutoff> done);

  /**
   * Asks all reachable nodes.
   *
   * @param done gets the answers of those that gave one, on a loop of the node
   */
  void flushes(boolean stops, Consumer<SortedMap<NodeName, OfNode>> done);

  /**
   * Reads the keyspaces with every acknowledged change, also one that this node has missed.
   *
   * @param done called on a loop of the node; with null if fewer than half of the members answer
   */
  void readKeyspaces(Consumer<@Nullable Keyspaces> done);
}
