package io.cartwheel.cluster.node;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.NodeState;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the healthy nodes of a cluster owe while the victim's fault lasts. Each method describes one
 * thing that is outstanding, or returns null.
 */
@NullMarked
public record ProgressOracle(List<Node> healthy, Node victim) {
  public @Nullable String undeliveredHint() {
    return first(holder ->
        first(target ->
            holdsHints(holder, target)
                ? nameOf(holder) + " holds hints for " + nameOf(target)
                : null));
  }

  public @Nullable String difference() {
    return NodeProbe.treeDifference(healthy);
  }

  public @Nullable String replicaOutOfSync() {
    return first(
        node -> node.ring().repair().notCurrent() > 0 ? nameOf(node) + " is not in sync" : null);
  }

  /** Every node that cannot deliver its hints to the victim must say so. */
  public @Nullable String unreportedHints() {
    return first(node ->
        holdsHints(node, victim) && !blames(node, Condition.HINTS_WAITING, victim)
            ? nameOf(node) + " keeps its hints, with the state " + stateOf(node).byCode()
            : null);
  }

  /** Where a single link is broken, it is enough that one of its ends names the other. */
  public @Nullable String unreported(Condition condition) {
    for (Node node : healthy) {
      boolean isCutOff = !node.ring().members().stream().allMatch(RingView.Peer::reachable);
      if (blames(node, condition, victim) || (isCutOff && blames(victim, condition, node))) {
        return null;
      }
    }
    return "no %s names %s: %s"
        .formatted(
            condition.code(), nameOf(victim), all().map(node -> stateOf(node).byCode()).toList());
  }

  /** Once the fault has ended, all its warnings must go. */
  public @Nullable String leftoverWarning() {
    return all()
        .map(node -> stateOf(node).firstReason(one -> one.code().endsWith("_waiting")))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private static boolean blames(Node node, Condition condition, Node awaited) {
    String reason = stateOf(node).reason(condition);
    return reason != null && reason.contains(" " + nameOf(awaited) + " (");
  }

  private static boolean holdsHints(Node holder, Node target) {
    return NodeProbe.handoff(holder).hintsFor(nameOf(target)).length > 0;
  }

  private Stream<Node> all() {
    return Stream.concat(healthy.stream(), Stream.of(victim));
  }

  private @Nullable String first(Function<Node, @Nullable String> flaw) {
    return healthy.stream().map(flaw).filter(Objects::nonNull).findFirst().orElse(null);
  }

  private static NodeState stateOf(Node node) {
    return node.ring().state();
  }

  private static NodeName nameOf(Node node) {
    return node.ring().self();
  }
}
