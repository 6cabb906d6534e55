package io.cartwheel.cluster.ring;

import java.util.List;
import java.util.function.IntPredicate;

/**
 * The replicas that must answer one request. Callers say <em>which</em> nodes have answered and do
 * not count for themselves, so that a rule by data centre needs no change outside this class and
 * {@link QuorumPolicy}.
 *
 * @param size the fewest replicas that meet it
 */
public record Quorum(int size) {
  /**
   * Whether these replicas are enough.
   *
   * @param hasAnswered by index into {@code replicas}
   */
  public boolean isMetBy(List<NodeName> replicas, IntPredicate hasAnswered) {
    int answered = 0;
    for (int i = 0; i < replicas.size() && answered < size; i++) {
      answered += hasAnswered.test(i) ? 1 : 0;
    }
    return answered >= size;
  }

  /** Whether any one replica is enough. */
  public boolean isOne() {
    return size == 1;
  }

  /** The quorum whose replicas still meet this one without any so many of them. */
  public Quorum plus(int spare) {
    return new Quorum(size + spare);
  }

  /** The quorum whose replicas meet both this one and the other. */
  public Quorum and(Quorum other) {
    return other.size > size ? other : this;
  }
}
