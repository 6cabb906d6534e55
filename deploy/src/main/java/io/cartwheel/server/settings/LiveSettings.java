package io.cartwheel.server.settings;

import io.cartwheel.resp.command.EncodingLimits;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The settings that CONFIG SET can change, besides those of {@link SecuritySettings}. */
@NullMarked
public final class LiveSettings {
  /** A gateway follows its members in these. They change replies, or what a node records. */
  public static final List<String> INHERITED =
      Stream.concat(
              Stream.of(
                  "acl-pubsub-default",
                  "acllog-max-len",
                  "busy-reply-threshold",
                  "latency-monitor-threshold",
                  "notify-keyspace-events",
                  "proto-max-bulk-len",
                  "resp.redis-version",
                  "slowlog-log-slower-than",
                  "slowlog-max-len"),
              EncodingLimits.NAMES.stream())
          .toList();

  /** A gateway has its own: these follow from its heap and its clients, or have no effect there. */
  private static final List<String> NOT_INHERITED =
      List.of(
          "client-output-buffer-limit",
          "client-query-buffer-limit",
          "clients.max-memory",
          "clients.stall-timeout",
          "maxclients",
          "protected-mode",
          "requirepass",
          "tcp-keepalive",
          "timeout",
          "tracking-table-max-keys",
          "transfer.max-rate");

  public static final List<String> ALL =
      Stream.concat(INHERITED.stream(), NOT_INHERITED.stream()).toList();

  private LiveSettings() {}
}
