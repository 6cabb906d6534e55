package io.cartwheel.cluster.site;

import io.cartwheel.cluster.message.SiteMessages;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.PrefixMap;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which keys this node may evict. An eviction is a delete at every site, so a key becomes
 * evictable only while fresh reports of all sites put it in a cache. It stays evictable until a
 * site says otherwise, so that caches keep their limits during a cut.
 */
final class CacheAgreement {
  static final PrefixMap<Boolean> NO_KEYS = PrefixMap.of(false, List.of());

  /** In a report, marks a keyspace that lies within a cache and is none. */
  private static final String DURABLE = "!";

  /**
   * @param wasAlone whether this cluster had no other site to agree with
   */
  private record Agreed(PrefixMap<Boolean> keys, boolean wasAlone) {}

  private final SiteReports reports;
  private volatile @Nullable Agreed agreed;

  CacheAgreement(SiteReports reports) {
    this.reports = reports;
  }

  /** From any thread. */
  PrefixMap<Boolean> evictable(SiteDirectory directory) {
    Agreed known = agreed;
    if (known != null) {
      // A joining cluster's earlier caches say nothing about the keys that it is about to receive.
      return known.wasAlone && directory.isUnfilled() ? NO_KEYS : known.keys;
    }
    SiteProfile stored = directory.ownProfile();
    return stored == null ? NO_KEYS : stored.evictable();
  }

  /** On the first shard's loop. */
  void update(SiteDirectory directory, Keyspaces own) {
    PrefixMap<Boolean> next = PrefixMap.from(own, Keyspace::isCache);
    boolean hearsAll = true;
    for (Site site : directory.others()) {
      for (PrefixMap<Boolean> theirs : cachesAt(site.id())) {
        next = next.combine(theirs, Boolean::logicalAnd);
      }
      hearsAll &= reports.isHeard(site.id()) || directory.isUnmet(site);
    }
    if (!hearsAll) {
      next = next.combine(evictable(directory), Boolean::logicalAnd);
      // Another member may have heard an objection that this node has missed.
      SiteProfile stored = directory.ownProfile();
      next = stored == null ? next : next.combine(stored.evictable(), Boolean::logicalAnd);
    }
    agreed = new Agreed(next, directory.others().isEmpty());
  }

  /** What the connected nodes of a site report; several while its keyspaces change. */
  List<PrefixMap<Boolean>> cachesAt(long siteId) {
    return reports.of(siteId).stream()
        .map(SiteMessages.Report::caches)
        .distinct()
        .map(CacheAgreement::parse)
        .toList();
  }

  /** For a report. Other sites parse these texts, so their form is fixed. */
  static List<String> describe(Keyspaces keyspaces) {
    List<Keyspace> caches = keyspaces.all().stream().filter(Keyspace::isCache).toList();
    return keyspaces.all().stream()
        .filter(keyspace -> caches.stream().anyMatch(cache -> isWithin(keyspace, cache)))
        .map(keyspace ->
            (keyspace.isCache() ? "" : DURABLE) + keyspace.database() + "/" + keyspace.prefix())
        .sorted()
        .toList();
  }

  private static boolean isWithin(Keyspace inner, Keyspace outer) {
    return inner.prefix().startsWith(outer.prefix())
        && (inner.database() == outer.database()
            || inner.database() == Database.ALL
            || outer.database() == Database.ALL);
  }

  private static PrefixMap<Boolean> parse(List<String> described) {
    List<PrefixMap.Rule<Boolean>> rules = new ArrayList<>();
    for (String text : described) {
      boolean isCache = !text.startsWith(DURABLE);
      int slash = text.indexOf('/');
      rules.add(
          new PrefixMap.Rule<>(
              Integer.parseInt(text.substring(isCache ? 0 : 1, slash)),
              text.substring(slash + 1),
              isCache));
    }
    return PrefixMap.of(false, rules);
  }
}
