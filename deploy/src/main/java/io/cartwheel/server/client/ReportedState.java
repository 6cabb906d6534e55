package io.cartwheel.server.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.node.DrainAdmin;
import io.cartwheel.cluster.site.SiteAdmin;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.NodeState;
import io.cartwheel.resp.protocol.RedisNumbers;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Reads the state that a node reports. During an upgrade, the node may be of another release. */
public final class ReportedState {
  private static final String REASON = "reason_";

  private ReportedState() {}

  /** From the text of INFO, with its section ring. */
  public static NodeState ofInfo(String info) {
    return ofInfo(Replies.infoFields(info));
  }

  /** From the fields of the same. */
  public static NodeState ofInfo(Map<String, String> info) {
    NodeState listed =
        info.containsKey("health")
            ? condition -> info.get(REASON + condition.code())
            : condition -> ofMetrics(info, condition);
    String state = info.getOrDefault("state", "ok");
    return withUnready(listed, state.equals("ok") ? null : state);
  }

  /**
   * Adds the reason why a node is not ready, which all releases tell, unless a known condition
   * explains it.
   */
  public static NodeState withUnready(NodeState listed, @Nullable String reason) {
    if (reason == null || !listed.isReady()) {
      return listed;
    } else if (reason.equals(DrainAdmin.WARMING_UP)) {
      return listed.with(Condition.WARMING_UP, reason);
    }
    return listed.with(
        reason.startsWith("drained") ? Condition.DRAINED : Condition.NO_QUORUM, reason);
  }

  /** Releases up to 1.1.0 list no conditions, but have metrics for some. */
  private static @Nullable String ofMetrics(Map<String, String> info, Condition condition) {
    return switch (condition) {
      case KEYS_BLOCKED ->
          above(0, info, "transaction_blocked_keys", n -> "has " + n + " blocked keys");
      case STORAGE_STALLED ->
          above(0, info, "storage_stalled", n -> "has a storage engine that accepts no writes");
      case STORAGE_UNREACHABLE ->
          above(0, info, "storage_unreachable", n -> "cannot reach its database");
      case DISK_LOW -> above(0, info, "storage_disk_low", n -> "stores no more values");
      case WITHOUT_VOTE ->
          above(
              0,
              info,
              "ring_partitions_without_vote",
              n -> "does not count for linearizable keys in " + n + " partitions");
      case SITE_LAGGING ->
          above(
              SiteAdmin.WORRYING_LAG_MILLIS,
              info,
              "site_lag",
              n -> "finds another site " + n / 1000 + " s behind");
      default -> null;
    };
  }

  private static @Nullable String above(
      long limit, Map<String, String> info, String field, LongFunction<String> reason) {
    long value = RedisNumbers.parseLong(info.getOrDefault(field, "").getBytes(UTF_8)).orElse(0);
    return value > limit ? reason.apply(value) : null;
  }
}
