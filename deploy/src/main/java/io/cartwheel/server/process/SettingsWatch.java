package io.cartwheel.server.process;

import io.cartwheel.server.config.NodeSecurity;
import io.cartwheel.server.settings.Settings;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.File;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a running node's settings and ACL file would start it again, so that the doctor
 * can tell before a reboot does. {@link NodeSecurity} watches the certificates.
 */
@NullMarked
public final class SettingsWatch {
  private static final Logger log = LoggerFactory.getLogger(SettingsWatch.class);

  private static final long POLL_SECONDS = 5;

  private record Version(Map<String, String> texts, long aclFileMillis) {
    static Version of(Map<String, String> texts) {
      return new Version(texts, new File(texts.getOrDefault("aclfile", "")).lastModified());
    }
  }

  private final Supplier<Map<String, String>> atNextStart;
  private Version usable;
  private volatile @Nullable String problem;

  /**
   * @param atNextStart reads the file, the environment and the options again
   */
  public SettingsWatch(Map<String, String> atStart, Supplier<Map<String, String>> atNextStart) {
    this.usable = Version.of(atStart);
    this.atNextStart = atNextStart;
  }

  /** Watches for the rest of the process's life. */
  public void start() {
    var _ =
        Executors.newSingleThreadScheduledExecutor(
                new DefaultThreadFactory("cartwheel-settings", true))
            .scheduleWithFixedDelay(this::refresh, POLL_SECONDS, POLL_SECONDS, TimeUnit.SECONDS);
  }

  /** Does not block. */
  boolean isUnusable() {
    return problem != null;
  }

  void refresh() {
    try {
      Version present = Version.of(atNextStart.get());
      if (!present.equals(usable)) {
        DryRun.check(new Settings(present.texts));
        usable = present;
      }
      problem = null;
    } catch (RuntimeException e) { // The edge of the thread.
      String found = String.valueOf(e.getMessage());
      if (!found.equals(problem)) {
        log.warn("the settings have changed, and would not start this node again: {}", found);
      }
      problem = found;
    }
  }
}
