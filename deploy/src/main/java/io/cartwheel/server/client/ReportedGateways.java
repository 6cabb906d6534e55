package io.cartwheel.server.client;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Reads what a member says about gateways. Each is a map with at least a {@code name}. */
@NullMarked
public final class ReportedGateways {
  private ReportedGateways() {}

  /** Those in the text of {@code INFO gateways}. */
  public static List<Map<String, String>> listed(String section) {
    return numbered("gateway", Replies.infoFields(section));
  }

  /**
   * Those that went without a clean stop.
   *
   * @param info the fields of {@code INFO ring}
   */
  public static List<Map<String, String>> lost(Map<String, String> info) {
    return numbered("lost_gateway", info);
  }

  /** The names of those that have stopped cleanly, or were replaced or dismissed. */
  public static List<String> stopped(Map<String, String> info) {
    return List.of(info.getOrDefault("stopped_gateways", "").split(",", -1));
  }

  private static List<Map<String, String>> numbered(String name, Map<String, String> info) {
    return info.entrySet().stream()
        .filter(field -> field.getKey().matches(name + "\\d+"))
        .map(field -> Replies.pairs(field.getValue().replace(',', ' ')).getFirst())
        .toList();
  }
}
