package io.cartwheel.cluster.state;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The conditions that hold at a node, each with its reason. A running node checks a condition when
 * it is asked for, so a probe pays only for those that decide readiness. Safe for use by all
 * threads.
 */
@FunctionalInterface
public interface NodeState {
  NodeState OK = condition -> null;

  /**
   * Why the condition holds, in one line; null if it does not. The reason for a condition that
   * leaves the node ready follows the node's name, as in "has 2 blocked keys". Any other stands
   * alone.
   */
  @Nullable String reason(Condition condition);

  /** The inverse of {@link #byCode}. Ignores the codes of later releases. */
  static NodeState ofCodes(Map<String, String> reasons) {
    return condition -> reasons.get(condition.code());
  }

  /** The same state with one more condition. */
  default NodeState with(Condition added, String reason) {
    return condition -> condition == added ? reason : reason(condition);
  }

  /** The state of this moment, for a caller that needs several answers to agree. */
  default NodeState snapshot() {
    return ofCodes(byCode());
  }

  default boolean has(Condition condition) {
    return reason(condition) != null;
  }

  /** Those that hold, in their order. */
  default List<Condition> conditions() {
    return Stream.of(Condition.values()).filter(this::has).toList();
  }

  /** The reasons by the codes of their conditions, in the same order. */
  default Map<String, String> byCode() {
    Map<String, String> reasons = new LinkedHashMap<>();
    for (Condition condition : Condition.values()) {
      String reason = reason(condition);
      if (reason != null) {
        reasons.put(condition.code(), reason);
      }
    }
    return reasons;
  }

  /** That of the gravest condition. */
  default Severity severity() {
    return conditions().stream()
        .map(Condition::severity)
        .max(Comparator.naturalOrder())
        .orElse(Severity.OK);
  }

  /** Whether clients should be sent to the node. */
  default boolean isReady() {
    return unreadyReason() == null;
  }

  /** Null if the node is ready. */
  default @Nullable String unreadyReason() {
    return firstReason(condition -> !condition.severity().isReady());
  }

  /** Why a backup or an export would lack keys; null if it would not. */
  default @Nullable String incompleteReason() {
    return firstReason(Condition::meansIncompleteData);
  }

  /** Null if no such condition holds. */
  default @Nullable String firstReason(Predicate<Condition> such) {
    return Stream.of(Condition.values())
        .filter(such)
        .map(this::reason)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }
}
