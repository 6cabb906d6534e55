package io.cartwheel.server.settings;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** How the settings of a gateway differ from a member's. It can be given a member's file. */
@NullMarked
final class GatewaySettings {
  static final String ROLE = "node.role";
  static final String GATEWAY = "gateway";

  /**
   * One loop keeps up with the clients of one machine, and needs two connections to each member.
   * Some clients try only {@code ::1} for localhost. It counts all subscribers whatever the
   * cluster's defaults.
   */
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "node.loops",
          "1",
          "row-cache-size",
          "1MB",
          "resp.pubsub-scope",
          "cluster",
          "resp.bind",
          "127.0.0.1 -::1");

  /** The data directory is a path that nothing creates. */
  private static final Map<String, String> FIXED =
      Map.of(
          "node.data-dir",
          "/nonexistent/cartwheel",
          "storage.engine",
          "memory",
          "scrub.interval",
          "0s",
          "recovery-points.enabled",
          "no",
          "resp.mode",
          "standalone",
          "resp.cluster-port",
          "0",
          "tls-cluster-port",
          "0");

  private static final List<String> IGNORED_PREFIXES =
      List.of(
          "keyspaces.", "storage.", "site.", "sentinel.", "version-cache-size", "node.plugins-dir");

  private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

  private GatewaySettings() {}

  /** The texts as they are for a member, and adapted for a gateway. */
  static Map<String, String> adapt(Map<String, String> texts) {
    Map<String, String> adapted = new TreeMap<>(texts);
    if (GATEWAY.equalsIgnoreCase(texts.get(ROLE))) {
      adapted.keySet().removeIf(name -> IGNORED_PREFIXES.stream().anyMatch(name::startsWith));
      DEFAULTS.forEach(adapted::putIfAbsent);
      adapted.putAll(FIXED);
    }
    return adapted;
  }

  /**
   * Adds a random suffix to a gateway's name, so that any number can run with the same settings.
   */
  static String uniqueName(String given) {
    String suffix = HexFormat.of().toHexDigits(new SecureRandom().nextInt());
    return (given.isEmpty() ? hostName() : given) + "-" + suffix;
  }

  /** The JDK's way asks DNS, which can take seconds. */
  private static String hostName() {
    try {
      return Files.readString(HOST_NAME).replaceAll("[^\\w.-]", "");
    } catch (IOException notLinux) {
      return GATEWAY;
    }
  }
}
