package io.cartwheel.server.migration.live;

import io.cartwheel.resp.command.Migrations.ImportHealth;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Refuses copies that would feed on their own writes. An export into the source of a running import
 * overwrites that Redis with old values, without end.
 *
 * <p>Each side announces the {@link ServerInfo#identities} of its Redis before it looks for the
 * other, so one of two simultaneous starts fails. An import announces them in INFO. An export
 * subscribes to a channel for each, which ends with its process.
 */
public final class CopyLoops {
  private static final String EXPORT_CHANNEL = "cartwheel:export:";
  private static final Pattern SOURCE_IDS = Pattern.compile("(?m)^import_source_ids:(\\S*)");

  private CopyLoops() {}

  /**
   * Refuses to copy a cluster onto itself, where replacing a large key would delete it before it is
   * read. A message reaches all nodes of one cluster, and needs no write.
   */
  public static void requireDistinct(ServerUrl cartwheel, ServerUrl other) throws IOException {
    String channel = "cartwheel:probe:" + UUID.randomUUID();
    try (RedisConnection listener = RedisConnection.open(cartwheel);
        RedisConnection speaker = RedisConnection.open(other)) {
      if (new ServerInfo(speaker).isCartwheel()) {
        listener.call("SUBSCRIBE", channel);
        if (Replies.number(speaker.call("PUBLISH", channel, "")) > 0) {
          throw new IOException(other + " is a node of this same cluster");
        }
      }
    }
  }

  /** Fails if the cluster is being exported to this Redis, or to its master. */
  public static void requireNoExportTo(ServerUrl cartwheel, ServerUrl redis) throws IOException {
    try (RedisConnection node = RedisConnection.open(cartwheel);
        RedisConnection source = RedisConnection.open(redis)) {
      long patternSubscribers = subscribers(node, UUID.randomUUID().toString());
      for (String id : new ServerInfo(source).identities()) {
        if (subscribers(node, id) > patternSubscribers) {
          throw new IOException(
              redis
                  + " is the target of a running export, and the two would corrupt it; end the export first");
        }
      }
    }
  }

  /** Unlike PUBSUB NUMSUB, PUBLISH counts at all nodes. */
  private static long subscribers(RedisConnection node, String id) throws IOException {
    return Replies.number(Retries.call(node, "PUBLISH", EXPORT_CHANNEL + id, ""));
  }

  /** Lasts until the connection is closed. */
  public static void announceExport(RedisConnection node, List<String> ids) throws IOException {
    node.call(
        Stream.concat(Stream.of("SUBSCRIBE"), ids.stream().map(id -> EXPORT_CHANNEL + id))
            .toArray());
  }

  /** Empty if no import runs; can be {@link ImportHealth#UNKNOWN_SOURCE}. */
  public static List<String> importSources(RedisConnection node, Report report) throws IOException {
    Matcher ids = SOURCE_IDS.matcher(Replies.text(Retries.call(node, "INFO", "ring")));
    if (!ids.find()) {
      return isImportingAtOldNode(node, report) ? List.of(ImportHealth.UNKNOWN_SOURCE) : List.of();
    }
    return ids.group(1).isEmpty() ? List.of() : List.of(ids.group(1).split(","));
  }

  /** Release 1.0.0 shows an import only in its status, and without the source's identities. */
  private static boolean isImportingAtOldNode(RedisConnection node, Report report)
      throws IOException {
    try {
      Status.Line job =
          Status.parse(Replies.text(Retries.call(node, "RING", "IMPORT", "STATUS"))).summary();
      return job.text("state").matches("copying|following|stopping")
          && !job.text("dry-run").equals("yes")
          && !job.text("cut-over").equals("yes");
    } catch (ErrorReplyException e) {
      if (!e.code().equals("NOPERM")) {
        throw e;
      }
      report.warn(
          "make sure that no import reads from the target; at a node of 1.0.0, checking that needs +ring|import");
      return false;
    }
  }
}
