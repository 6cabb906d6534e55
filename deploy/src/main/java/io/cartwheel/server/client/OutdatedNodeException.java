package io.cartwheel.server.client;

import io.cartwheel.cluster.format.DataFormat;
import java.io.IOException;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A node is too old for a tool, which would misread its replies. Import and export never throw
 * this, because they also move data out of older clusters.
 */
@NullMarked
public final class OutdatedNodeException extends IOException {
  private static final long serialVersionUID = 1;

  /** The release that brought {@link DataFormat#OLDEST_SERVED}. */
  private static final String OLDEST_RELEASE = "1.7.0";

  private static final Pattern OLDER_RELEASES = Pattern.compile("(0\\.\\d+|1\\.[0-6])\\..*");

  private OutdatedNodeException(String message) {
    super(message);
  }

  /**
   * For a tool that reads what a node says about itself.
   *
   * @param info the fields of {@code INFO server}
   */
  public static void checkRelease(Map<String, String> info) throws OutdatedNodeException {
    String release = info.getOrDefault("cartwheel_version", "");
    if (OLDER_RELEASES.matcher(release).matches()) {
      throw new OutdatedNodeException(
          "it runs release %s, and this tool needs %s or later; upgrade the cluster, or use the tools of %s"
              .formatted(release, OLDEST_RELEASE, release));
    }
  }

  /**
   * For a tool that also relies on the cluster's protocol.
   *
   * @param info the fields of {@code INFO server ring}
   */
  public static void checkClusterVersion(Map<String, String> info) throws OutdatedNodeException {
    checkRelease(info);
    // A node without a ring has yet to learn the cluster's version.
    if (info.getOrDefault("partitions", "0").equals("0")) {
      return;
    }
    int version = Integer.parseInt(info.getOrDefault("cluster_version", "1"));
    if (version < DataFormat.OLDEST_SERVED) {
      throw new OutdatedNodeException(
          ("it is at cluster version %d, and this tool needs %d or later; finish the upgrade"
                  + " (see cartwheel ring upgrade status), or use the tools of %s")
              .formatted(version, DataFormat.OLDEST_SERVED, OLDEST_RELEASE));
    }
  }
}
