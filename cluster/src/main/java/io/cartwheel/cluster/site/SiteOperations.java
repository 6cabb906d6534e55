package io.cartwheel.cluster.site;

import io.cartwheel.cluster.message.SiteMessages;
import io.cartwheel.cluster.node.SnapshotAdmin.Status;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.HybridClock;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** {@link SiteAdmin} by way of the system database. */
final class SiteOperations implements SiteAdmin {
  private final Shard shard;
  private final SiteView view;
  private final SystemDatabase system;
  private final SiteLinks links;
  private final SiteBarriers barriers;
  private final long startedMillis;

  SiteOperations(
      Shard shard, SiteView view, SystemDatabase system, SiteLinks links, SiteBarriers barriers) {
    this.shard = shard;
    this.view = view;
    this.system = system;
    this.links = links;
    this.barriers = barriers;
    this.startedMillis = shard.clock().wallMillis();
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
            .map(
                home ->
                    new HomeStatus(
                        home.database(),
                        home.prefix(),
                        directory.nameOf(home.siteId()),
                        home.isMoving() ? directory.nameOf(home.nextSiteId()) : null))
            .toList(),
        links.refusals());
  }

  private Link link(long ownId, Site site) {
    SiteReports reports = view.reports();
    long watermark = reports.watermark(ownId, site.id());
    long sinceMillis =
        watermark > 0
            ? HybridClock.millisOf(watermark)
            : Math.max(startedMillis, HybridClock.millisOf(site.addedTime()));
    return new Link(
        site,
        reports.of(site.id()).size(),
        Math.max(0, shard.hybrid().nowMillis() - sinceMillis),
        reports.unrepaired(ownId, site.id()),
        reports.unrepaired(site.id(), ownId),
        view.agreesOnCaches(site.id()));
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
  public void add(
      String name,
      long id,
      List<String> seeds,
      boolean allowsSiblings,
      Consumer<@Nullable String> done) {
    change(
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
    change(edit -> edit.join(seeds, allowsSiblings), done);
  }

  @Override
  public void remove(String name, boolean isForced, Consumer<@Nullable String> done) {
    change(edit -> edit.remove(name, isForced), done);
  }

  @Override
  public void moveHome(
      int database,
      String prefix,
      @Nullable String name,
      boolean isForced,
      Consumer<@Nullable String> done) {
    change(edit -> edit.moveHome(database, prefix, name, isForced), done);
  }

  @Override
  public void await(int sites, long timeoutMillis, IntConsumer done) {
    shard
        .loop()
        .execute(
            () ->
                barriers.await(
                    reached -> reached.size() >= sites,
                    timeoutMillis,
                    reached -> done.accept(reached.size())));
  }

  private void change(
      Function<DirectoryEdit, List<SystemDatabase.Change>> command,
      Consumer<@Nullable String> done) {
    if (shard.ring().table() == null || view.directory().ownId() == 0) {
      done.accept("the ring has not formed yet");
      return;
    }
    if (shard.ring().clusterVersion() < SiteMessages.SINCE) {
      done.accept("sites need cluster version " + SiteMessages.SINCE + "; see RING UPGRADE");
      return;
    }
    AtomicReference<@Nullable String> refusal = new AtomicReference<>();
    system.write(
        contents -> {
          try {
            return command.apply(
                new DirectoryEdit(
                    contents,
                    view.directory(),
                    shard.ring().keyspaces().declared(),
                    shard.ring().clusterVersion(),
                    shard.hybrid().tick()));
          } catch (DirectoryEdit.RefusedException e) {
            refusal.set(e.getMessage());
            return List.of();
          }
        },
        result ->
            done.accept(
                refusal.get() != null || result.failure() == null
                    ? refusal.get()
                    : "no majority of this site has stored the change; it may still take effect"));
  }
}
