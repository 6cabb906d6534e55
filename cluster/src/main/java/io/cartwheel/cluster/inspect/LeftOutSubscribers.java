package io.cartwheel.cluster.inspect;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The subscribers that a count has missed, because their nodes did not answer. An application may
 * have taken them for gone, so they are disconnected when their nodes return, as after a gap. Every
 * reachable member notes that, since only members keep streams to all gateways.
 *
 * @param channels null for all
 */
@NullMarked
record LeftOutSubscribers(List<NodeName> nodes, @Nullable List<byte[]> channels) {
  /** Tells the members, and runs the task when they know. */
  void report(Shard shard, long timeoutMillis, Runnable done) {
    Set<NodeName> told = new TreeSet<>(shard.health().reachable());
    nodes.forEach(told::remove);
    told.add(shard.self());
    LongFunction<Message> question =
        Topic.LEFT_OUT.question(out -> {
          out.writeList(nodes, (to, node) -> to.writeString(node.value()))
              .writeBoolean(channels == null);
          out.writeList(channels == null ? List.<byte[]>of() : channels, ByteWriter::writeBytes);
        });
    Topic.fanOut(shard, _ -> true, _ -> done.run()).ask(told, _ -> question, timeoutMillis);
  }

  static LeftOutSubscribers read(ByteReader in) {
    List<NodeName> nodes = in.readList(Census::readName);
    boolean isAll = in.readBoolean();
    List<byte[]> channels = in.readList(ByteReader::readBytes);
    return new LeftOutSubscribers(nodes, isAll ? null : channels);
  }
}
