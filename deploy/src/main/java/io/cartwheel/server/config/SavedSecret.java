package io.cartwheel.server.config;

import static io.cartwheel.server.settings.SecuritySettings.OLD_SECRET;
import static io.cartwheel.server.settings.SecuritySettings.SECRET;

import io.cartwheel.server.support.Fingerprint;
import io.cartwheel.server.support.UserError;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether a restart would keep the {@code cluster.secret} that is in use, and what else an install
 * has put into the settings since the start. Thread-safe.
 */
public final class SavedSecret {
  /** With CONFIG SET, the operator's word for a source that the process cannot read again. */
  static final String CONFIRMATION = "cluster.secret-saved";

  private final Supplier<Map<String, String>> atNextStart;
  private Map<String, String> saved;
  private String current;

  /** The secret that the sources had when the operator confirmed the current one. */
  private @Nullable String excused;

  private volatile boolean isUnsaved;
  private volatile String passwordFingerprint = "";
  private volatile String seeds = "";

  /**
   * @param atNextStart reads the settings from the file, the environment and the options again
   */
  SavedSecret(Map<String, String> atStart, Supplier<Map<String, String>> atNextStart) {
    this.saved = atStart;
    this.current = saved(SECRET);
    this.atNextStart = atNextStart;
    judge();
  }

  /** Does not block. */
  boolean isUnsaved() {
    return isUnsaved;
  }

  /** Of the saved {@code requirepass}. Does not block. */
  String passwordFingerprint() {
    return passwordFingerprint;
  }

  /** The saved {@code cluster.seeds}, on one line. Does not block. */
  String seeds() {
    return seeds;
  }

  synchronized void onAdopted(String secret) {
    if (!secret.equals(current)) {
      excused = null;
    }
    current = secret;
    refresh();
  }

  synchronized void confirm() {
    refresh();
    excused = saved(SECRET);
    judge();
  }

  synchronized void refresh() {
    try {
      saved = atNextStart.get();
    } catch (UserError unreadable) {
      // A broken file has saved nothing.
    }
    judge();
  }

  /** A file that has the current secret as its old one prepares a rotation by restarts. */
  private void judge() {
    boolean isKept =
        saved(SECRET).equals(current) || (!current.isEmpty() && saved(OLD_SECRET).equals(current));
    isUnsaved = !isKept && !saved(SECRET).equals(excused);
    passwordFingerprint = Fingerprint.ofSecret(saved("requirepass"));
    seeds = saved("cluster.seeds").strip().replaceAll("[\\s,]+", ",");
  }

  private String saved(String name) {
    return saved.getOrDefault(name, "");
  }
}
