package io.cartwheel.cluster.inspect;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.ByteReader;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/** What an operator's inspection finds in a node's own rows. Safe for use by all threads. */
@NullMarked
public interface InspectedReplica {
  /** A gateway's, which no peer asks for rows. */
  InspectedReplica NONE =
      new InspectedReplica() {
        @Override
        public long conflictCount(IntPredicate partitions) {
          return 0;
        }

        @Override
        public void hintCounts(Consumer<SortedMap<NodeName, Long>> done) {
          done.accept(new TreeMap<>());
        }

        @Override
        public void answerConflicts(ByteReader question, Consumer<byte[]> reply) {}

        @Override
        public void answerKey(ByteReader question, Consumer<byte[]> reply) {}
      };

  /** The keys with siblings in these partitions. */
  long conflictCount(IntPredicate partitions);

  /** How many hints the node holds for each other one. It does not look at the hints. */
  void hintCounts(Consumer<SortedMap<NodeName, Long>> done);

  /** Answers a peer with a page of keys that have siblings; on the first shard's loop. */
  void answerConflicts(ByteReader question, Consumer<byte[]> reply);

  /** Answers a peer with what the node holds of one key; on the first shard's loop. */
  void answerKey(ByteReader question, Consumer<byte[]> reply);
}
