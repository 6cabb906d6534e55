package io.cartwheel.cluster.site;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** What {@link RollbackCheck} has found, for operators. Safe for use by all threads. */
@NullMarked
final class OutdatedSites {
  static final String REASON =
      "it runs on old copies of its disks, and could bring deleted keys back; start it on its latest disks, or remove the site with FORCE and link a new, empty cluster";

  private final Set<Long> refused = new TreeSet<>();

  /** By the id of another site, the received time that it requires of this one. */
  private final Map<Long, Long> required = new TreeMap<>();

  /** Returns whether the refusal is news. */
  synchronized boolean onRefused(long siteId) {
    return refused.add(siteId);
  }

  synchronized void onPassed(long siteId) {
    refused.remove(siteId);
  }

  synchronized boolean isRefused(long siteId) {
    return refused.contains(siteId);
  }

  synchronized void onRequired(long siteId, long time) {
    required.merge(siteId, time, Math::max);
  }

  synchronized long requiredBy(long siteId) {
    return required.getOrDefault(siteId, 0L);
  }
}
