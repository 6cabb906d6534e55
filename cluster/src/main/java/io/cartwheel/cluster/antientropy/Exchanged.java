package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.ring.NodeName;
import java.util.TreeSet;

/**
 * The peers with which a replica of one partition has exchanged since it may last have missed a
 * write. Exchanges that began before that do not count. Pure.
 */
final class Exchanged {
  private final TreeSet<NodeName> with = new TreeSet<>();
  private long generation;

  /** The replica may have missed a write; exchanges under way began too early to count. */
  void end() {
    generation++;
    with.clear();
  }

  /** Exchanges under way do not count, but completed ones still do. Returns the new generation. */
  long nextGeneration() {
    return ++generation;
  }

  /** To be passed to {@link #onCompleted} by an exchange that begins now. */
  long generation() {
    return generation;
  }

  /** An exchange has completed; returns whether it counts. */
  boolean onCompleted(NodeName peer, long generationAtBegin) {
    return generationAtBegin == generation && with.add(peer);
  }

  boolean isWith(NodeName peer) {
    return with.contains(peer);
  }
}
