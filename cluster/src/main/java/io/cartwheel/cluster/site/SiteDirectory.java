package io.cartwheel.cluster.site;

import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The sites and homes in one state of the system database, which all sites share. A cluster that is
 * not listed itself ignores them: it has been restored from a site's checkpoints.
 *
 * @param all in the order in which they were added, removed ones included
 * @param others the sites with which this one exchanges rows
 * @param homes each before those that enclose it
 * @param joinSeeds where this cluster has been told to look for the others
 */
record SiteDirectory(
    long ownId,
    @Nullable Site own,
    List<Site> all,
    List<Site> others,
    List<Home> homes,
    List<String> joinSeeds,
    SiteVersions versions) {
  static final String PREFIX = "sites/";

  static SiteDirectory of(SystemDatabase.Contents contents, long ownId) {
    List<Site> all =
        winners(contents, Site.PREFIX, Site::decode, Comparator.comparing(Site::state))
            .sorted(Comparator.comparingLong(Site::addedTime))
            .toList();
    List<String> joinSeeds =
        contents.under(joinEntry(ownId)).values().stream()
            .flatMap(entry -> entry.values().stream())
            .flatMap(value -> new ByteReader(value).readList(ByteReader::readString).stream())
            .toList();
    Site own = all.stream().filter(site -> site.id() == ownId).findAny().orElse(null);
    if (own == null) {
      return new SiteDirectory(
          ownId, null, List.of(), List.of(), List.of(), joinSeeds, new SiteVersions(Map.of()));
    }
    List<Site> others =
        all.stream()
            .filter(
                site ->
                    site.id() != ownId
                        && site.state() != Site.State.REMOVED
                        && own.state() != Site.State.REMOVED)
            .toList();
    List<Home> homes =
        winners(contents, Home.PREFIX, Home::decode, Comparator.comparingLong(Home::time))
            .sorted(Comparator.comparing(Home::prefix).thenComparingInt(Home::database).reversed())
            .toList();
    return new SiteDirectory(ownId, own, all, others, homes, List.of(), SiteVersions.of(contents));
  }

  private static <T> Stream<T> winners(
      SystemDatabase.Contents contents,
      String prefix,
      Function<byte[], T> decode,
      Comparator<T> order) {
    return contents.under(prefix).values().stream()
        .flatMap(entry -> entry.values().stream().map(decode).max(order).stream());
  }

  private static String joinEntry(long id) {
    return PREFIX + "join/" + ClusterIdentity.text(id);
  }

  SystemDatabase.Change join(List<String> seeds) {
    return new SystemDatabase.Change.Put(
        joinEntry(ownId), new ByteWriter().writeList(seeds, ByteWriter::writeString).toByteArray());
  }

  boolean isIn(Site.State state) {
    return own != null && own.state() == state;
  }

  boolean isLinkedTo(long id) {
    return others.stream().anyMatch(site -> site.id() == id);
  }

  @Nullable Site find(long id) {
    return all.stream().filter(site -> site.id() == id).findAny().orElse(null);
  }

  /** Null if no site has the name, or only a removed one. */
  @Nullable Site find(String name) {
    return all.stream()
        .filter(site -> site.name().equals(name) && site.state() != Site.State.REMOVED)
        .findFirst()
        .orElse(null);
  }

  String nameOf(long id) {
    Site site = find(id);
    return site == null ? ClusterIdentity.text(id) : site.name();
  }

  /** The number for a further site; 0 is the founder's. */
  int freeNumber() {
    BitSet taken = new BitSet();
    taken.set(own == null ? 0 : own.number());
    others.forEach(site -> taken.set(site.number()));
    return taken.nextClearBit(0);
  }

  /**
   * Two sites that were added at once, at different sites, got the same number; the later yields.
   */
  int ownNumber() {
    if (own == null) {
      return 0;
    }
    for (Site site : others) {
      if (site.number() == own.number() && all.indexOf(site) < all.indexOf(own)) {
        return freeNumber();
      }
    }
    return own.number();
  }

  /** The id of the oldest active site, which does what only one site should. */
  long seniorId() {
    return all.stream()
        .filter(site -> site.state() == Site.State.ACTIVE)
        .mapToLong(Site::id)
        .findFirst()
        .orElse(ownId);
  }

  @Nullable Home homeOf(int database, byte[] key) {
    for (Home home : homes) {
      if (home.covers(database, key)) {
        return home;
      }
    }
    return null;
  }
}
