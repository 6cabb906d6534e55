package io.cartwheel.cluster.site;

import io.cartwheel.cluster.request.SystemDatabase.Change;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PrefixMap;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.HybridClock;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@link SiteAdmin} by way of the system database. */
final class SiteOperations implements SiteAdmin {
  /** How long HOME waits for a first home to begin; the hand-over goes on without it. */
  private static final int FIRST_HOME_MILLIS = 3_000;

  private static final Logger log = LoggerFactory.getLogger(SiteOperations.class);

  private final Shard shard;
  private final SiteView view;
  private final DirectoryWriter writer;
  private final SiteLinks links;
  private final SiteBarriers barriers;
  private final SiteJoin join;

  SiteOperations(DirectoryWriter writer, SiteLinks links, SiteBarriers barriers, SiteJoin join) {
    this.shard = writer.shard();
    this.view = writer.view();
    this.writer = writer;
    this.links = links;
    this.barriers = barriers;
    this.join = join;
  }

  @Override
  public Status status() {
    SiteDirectory directory = view.directory();
    Site own = directory.own();
    return new Status(
        links.port().siteName(),
        directory.ownId(),
        own == null ? null : own.state(),
        shard.ring().sharedVersion(),
        directory.others().stream().map(site -> link(directory.ownId(), site)).toList(),
        directory.homes().stream()
            .map(home ->
                new HomeStatus(
                    home.database(),
                    home.prefix(),
                    directory.nameOf(home.siteId()),
                    home.isMoving() ? directory.nameOf(home.nextSiteId()) : null))
            .toList(),
        directory.others().stream().flatMap(this::differences).toList(),
        links.refusals());
  }

  private Link link(long ownId, Site site) {
    SiteReports reports = view.reports();
    return new Link(
        site,
        reports.of(site.id()).size(),
        lagMillis(ownId, site.id()),
        reports.unrepaired(ownId, site.id()),
        reports.unrepaired(site.id(), ownId),
        view.caches().cachesAt(site.id()).stream().allMatch(own(Keyspace::isCache)::equals),
        downReason(site));
  }

  /** Without any watermark, the lag is the age of the link. */
  private long lagMillis(long fromId, long toId) {
    long since =
        view.directory().all().stream()
            .filter(site -> site.id() == fromId || site.id() == toId)
            .mapToLong(Site::addedTime)
            .reduce(view.lastWatermark(fromId, toId), Math::max);
    return Math.max(0, shard.hybrid().nowMillis() - HybridClock.millisOf(since));
  }

  private @Nullable String downReason(Site site) {
    if (view.reports().isHeard(site.id())) {
      return null;
    }
    if (view.outdated().isRefused(site.id())) {
      return OutdatedSites.REASON;
    }
    if (view.findsThisSiteOutdated(site)) {
      return OwnSite.refusalBy(site);
    }
    if (!view.reports().of(site.id()).isEmpty()) {
      return "its nodes are connected, but silent";
    }
    Set<String> addresses = new TreeSet<>(site.seeds());
    addresses.addAll(
        SiteDirectory.seedsIn(writer.system().contents(), SiteDirectory.seedsEntry(site.id())));
    return links.refusals().stream()
        .filter(line ->
            (" " + line).contains(" " + site.name() + "/")
                || addresses.stream().anyMatch(line::contains))
        .findFirst()
        .orElse("no node answers at " + String.join(",", addresses));
  }

  private <T> PrefixMap<T> own(Function<Keyspace, T> setting) {
    return PrefixMap.from(shard.ring().keyspaces(), setting);
  }

  private Stream<Difference> differences(Site site) {
    List<Difference> found = new ArrayList<>();
    view.caches()
        .cachesAt(site.id())
        .forEach(theirs -> found.addAll(compare(site, "cache", Keyspace::isCache, theirs)));
    SiteProfile profile = view.directory().profiles().get(site.id());
    if (profile != null) {
      found.addAll(compare(site, "conflicts", SiteProfile::conflictsOf, profile.conflicts()));
      found.addAll(compare(site, "consistency", Keyspace::consistency, profile.levels()));
      found.addAll(compare(site, "flush", one -> one.options().flush(), profile.flushes()));
    }
    return found.stream().distinct();
  }

  private <T> List<Difference> compare(
      Site site, String name, Function<Keyspace, T> setting, PrefixMap<T> theirs) {
    return own(setting)
        .combine(theirs, (here, there) -> List.of(word(here), word(there)))
        .rules()
        .stream()
        .map(rule ->
            new Difference(
                site.name(),
                rule.database(),
                rule.prefix(),
                name,
                rule.value().get(0),
                rule.value().get(1)))
        .filter(one -> !one.here().equals(one.there()))
        .toList();
  }

  private static String word(Object value) {
    return value instanceof Boolean isSet
        ? (isSet ? "yes" : "no")
        : value.toString().toLowerCase(Locale.ROOT);
  }

  @Override
  public ReadOnlyKeys readOnlyKeys() {
    return view.readOnlyKeys();
  }

  @Override
  public long lagOfHomeMillis(int database, String prefix, String name) {
    SiteDirectory directory = view.directory();
    Site next = directory.find(name);
    Home home = homeOf(database, prefix);
    return next == null
        ? 0
        : directory.all().stream()
            .filter(site ->
                (home == null || home.isFirst())
                    ? site.state() != Site.State.REMOVED
                    : site.id() == home.siteId())
            .filter(site -> site.id() != next.id())
            .mapToLong(site -> lagMillis(site.id(), next.id()))
            .max()
            .orElse(0);
  }

  private @Nullable Home homeOf(int database, String prefix) {
    return view.directory().homeOf(database, prefix.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public @Nullable UpgradeObstacle obstacleTo(int version) {
    SiteDirectory directory = view.directory();
    for (Site site : directory.others()) {
      if (directory.versions().activeAt(site.id()) >= version) {
        continue;
      }
      List<String> old =
          view.reports().nodesOf(site.id()).stream()
              .filter(node -> !links.supports(node, version))
              .map(NodeName::value)
              .toList();
      if (!old.isEmpty()) {
        return new UpgradeObstacle(
            "nodes of site %s do not support cluster version %d: %s; upgrade them"
                .formatted(site.name(), version, String.join(", ", old)),
            false);
      }
      if (!view.reports().isWhole(site.id())) {
        return new UpgradeObstacle(
            "nodes of site "
                + site.name()
                + " are unreachable or catching up; wait for them, or remove the site",
            true);
      }
    }
    return null;
  }

  @Override
  public void announceVersion(Consumer<@Nullable String> done) {
    writer.write(DirectoryEdit::announceVersion, done);
  }

  @Override
  public void add(
      String name,
      long id,
      List<String> seeds,
      boolean allowsSiblings,
      Consumer<@Nullable String> done) {
    writer.write(
        edit ->
            edit.add(
                new Site(
                    edit.directory().ownId(),
                    links.port().siteName(),
                    0,
                    edit.time() - 1,
                    Site.State.ACTIVE,
                    links.ownAddresses()),
                new Site(
                    id,
                    name,
                    edit.directory().freeNumber(),
                    edit.time(),
                    Site.State.JOINING,
                    seeds),
                allowsSiblings),
        done);
  }

  @Override
  public void join(List<String> seeds, boolean allowsSiblings, Consumer<@Nullable String> done) {
    join.join(seeds, allowsSiblings, done);
  }

  @Override
  public void remove(String name, boolean isForced, Consumer<@Nullable String> done) {
    SiteDirectory directory = view.directory();
    if (directory.isCandidate() && name.equals(links.port().siteName())) {
      join.undo(done);
      return;
    }
    Site site = directory.find(name);
    writer.write(
        edit -> edit.remove(name, isForced),
        refusal -> {
          if (isForced && refusal == null && site != null) {
            log.warn(
                "site {} is removed by force; its writes of the last {} ms may be lost",
                name,
                lagMillis(site.id(), directory.ownId()));
          }
          done.accept(refusal);
        });
  }

  @Override
  public void moveHome(
      int database,
      String prefix,
      @Nullable String name,
      boolean isForced,
      Consumer<@Nullable String> done) {
    writer.write(
        edit -> {
          HomeEdit home =
              new HomeEdit(edit.directory(), edit.keyspaces(), database, prefix, edit.time());
          if (name == null) {
            return home.remove(isForced);
          }
          List<Change> changes = home.moveTo(name, isForced);
          if (!isForced && !changes.isEmpty() && view.isLinked()) {
            requireSitePorts();
          }
          return changes;
        },
        refusal -> {
          if (refusal == null) {
            awaitFirstHome(database, prefix, FIRST_HOME_MILLIS, done);
          } else {
            done.accept(refusal);
          }
        });
  }

  /**
   * No site takes the writes until a move has ended, and a member without a site port can hold that
   * up: as the only owner of some keys, or with release 1.7.0, which ignores barriers then.
   */
  private void requireSitePorts() {
    List<String> lacking =
        shard.health().reachable().stream()
            .filter(member -> !view.reports().hasReported(member))
            .map(NodeName::value)
            .toList();
    if (!lacking.isEmpty()) {
      throw new RefusedException(
          "the move might never end, because these members report no site port: %s; give them the site settings first"
              .formatted(String.join(", ", lacking)),
          true);
    }
  }

  /** Programs write right after they have set a first home. */
  private void awaitFirstHome(
      int database, String prefix, int leftMillis, Consumer<@Nullable String> done) {
    Home home = homeOf(database, prefix);
    if (home != null && home.isFirst() && leftMillis > 0) {
      shard
          .loop()
          .schedule(
              SiteSender.TICK_MILLIS,
              () -> awaitFirstHome(database, prefix, leftMillis - SiteSender.TICK_MILLIS, done));
    } else {
      // Brings the outcome to all members.
      writer.write(edit -> List.of(), done);
    }
  }

  @Override
  public void await(int sites, long timeoutMillis, IntConsumer done) {
    shard
        .loop()
        .execute(() ->
            barriers.await(
                reached -> reached.size() >= sites,
                timeoutMillis,
                reached -> done.accept(reached.size())));
  }
}
