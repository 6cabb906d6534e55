package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.antientropy.VoteKeeper;
import io.cartwheel.cluster.coordinate.ServingCoordinator;
import io.cartwheel.cluster.membership.MemberRole;
import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.node.AdminServices;
import io.cartwheel.cluster.node.ControlPlane;
import io.cartwheel.cluster.node.NodeContext;
import io.cartwheel.cluster.node.NodeParts;
import io.cartwheel.cluster.node.RequestServices;
import io.cartwheel.cluster.node.ShardLayer;
import io.cartwheel.cluster.node.admin.StopCheck;
import io.cartwheel.cluster.replica.eviction.CheckpointCaches;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Promise;
import io.cartwheel.cluster.shard.Shards;
import io.cartwheel.cluster.site.SiteAdmin;
import io.cartwheel.storage.StorageException;
import java.util.List;
import java.util.function.LongSupplier;

/** A member: all that a gateway has, and the replica, its maintenance and the locks. */
public final class MemberParts implements NodeParts {
  // Visible to the package, in which the tests' probe looks into them.
  final LocalData data;
  final MemberServices services;

  private final ControlPlane control;
  private final DataDirectory directory;
  private final DiskServices disk;
  private final WarmUp warmUp;
  private final NodeDrain drain;
  private final PowerLosses powerLosses;
  private final Common common;
  private volatile boolean needsWarmUp;

  /** Claims the data directory. */
  public MemberParts(NodeContext context) {
    this.directory = new DataDirectory(context);
    this.control =
        new ControlPlane(
            context, new MemberRole(), directory.store, directory.space::isLow, this::system);
    Membership membership = control.membership;
    if (control.restore.isRejoining()) {
      CheckpointCaches.drop(control.ports.engine(), membership.view().keyspaces());
    }
    ShardLayer layer = new ShardLayer(control);
    this.data = new LocalData(layer, directory, context.onBroken()::accept);
    this.services = new MemberServices(layer, data, directory.store, context.decoder());
    RequestServices requests = services.requests;
    this.disk = new DiskServices(requests, directory, data, context.onBroken());
    this.warmUp =
        new WarmUp(
            control.ring, data.disk, data.replica.roots(), membership.heartbeats().reports());
    this.drain =
        new NodeDrain(
            control.ports,
            control.settings.timeouts(),
            new NodeDrain.Parts(
                control.ring,
                membership,
                requests.coordinators,
                data.freshness,
                new DrainMark(directory.store, control.ports.io()),
                warmUp,
                new StopCheck(
                    control.ring, membership, data.freshness::isFilled, requests.inspector)));
    this.powerLosses = new PowerLosses(directory.store, control.settings.self().machine());
    AdminServices admin = admin();
    ServingCoordinator gate = requests.newGate(services.evictor.clients());
    Shards shards = layer.route(i -> services.ofShard(i, admin.checkpoints), services.sites);
    this.common = new Common(requests, admin, gate, gate, shards, services.maintenance.handoff);
  }

  private SystemDatabase system() {
    return services.requests.system;
  }

  private AdminServices admin() {
    SiteAdmin sites = services.sites == null ? null : services.sites.admin();
    AdminServices admin =
        new AdminServices(
            services.requests,
            new AdminServices.Role(
                new MemberAdmin(
                    data,
                    services.maintenance,
                    services.participants,
                    services.snapshots,
                    services.points,
                    services.restores,
                    drain,
                    sites),
                new MemberConditions(
                    control,
                    data,
                    disk.refill,
                    drain,
                    services.participants,
                    services.points,
                    sites),
                services.maintenance.handoff,
                data::measure));
    new MemberBacklogs(control, admin.backlogs, services.maintenance, sites, disk.refill)
        .addTo(admin.waiting);
    return admin;
  }

  @Override
  public Common common() {
    return common;
  }

  @Override
  public void recover() {
    data.replica.summaries().restore(control.settings.shared().isDurable());
    List<Promise> promises =
        services.participants.restore(
            directory.store.recordChunks(), control.settings.partitions());
    VoteKeeper.Loss loss = lastLoss();
    List<VoteKeeper> votes = services.maintenance.votes;
    votes.forEach(keeper -> keeper.restore(promises, votes.size(), loss));
    needsWarmUp = warmUp.isNeeded();
    directory.space.start();
  }

  private VoteKeeper.Loss lastLoss() {
    long newLoss = data.shards.getFirst().incarnation() | 1;
    if (!control.settings.shared().isDurable()) {
      return new VoteKeeper.Loss(newLoss, true);
    }
    boolean isCopy = control.restore.isCopy();
    return new VoteKeeper.Loss(
        powerLosses.onStart(control.ring.keyspaces(), newLoss, isCopy), isCopy);
  }

  @Override
  public void start(Runnable startMembership) {
    if (services.sites != null) {
      services.sites.open(control.self);
    }
    control
        .ports
        .control()
        .execute(() -> {
          drain.start(needsWarmUp);
          startMembership.run();
          disk.start();
        });
    common.shards().start();
    data.replica.start();
    data.scrub.start();
  }

  @Override
  public void onDiskMessage(NodeName from, Control.OfDisk message) {
    disk.onMessage(from, message);
  }

  @Override
  public void onBackupMessage(NodeName from, Control.OfBackup message) {
    services.gatewayHolds.onMessage(from, message);
  }

  @Override
  public void onConnected(NodeName peer) {
    disk.onConnected(peer);
  }

  @Override
  public void onDisconnected(NodeName peer) {
    disk.onDisconnected(peer);
  }

  @Override
  public void onUnreachable(NodeName peer) {
    data.freshness.onUnreachable(peer);
  }

  @Override
  public void onRing() {
    if (powerLosses.mustNote(control.ring.keyspaces())) {
      control.ports.io().execute(powerLosses::noteUnsyncedKeys);
    }
  }

  @Override
  public void onStopping() {
    data.replica.summaries().prepareToSave();
  }

  @Override
  public void whenAnswered(Runnable task) {
    data.replica.whenAnswered(task);
  }

  @Override
  public void disconnect() {
    if (services.sites != null) {
      services.sites.close();
    }
  }

  @Override
  public void save(Runnable saved) {
    Runnable end =
        () -> {
          powerLosses.onCleanStop();
          saved.run();
        };
    data.replica.summaries().save(() -> control.ports.io().execute(end));
  }

  @Override
  public long saveProgress() {
    return data.replica.summaries().progress();
  }

  @Override
  public void halt() {
    data.disk.fail(new StorageException("the node has been halted"));
  }

  @Override
  public void whenRefilled(Runnable action) {
    disk.refill.whenRefilled(action);
  }

  @Override
  public void limitTransfers(LongSupplier bytesPerSecond) {
    services.maintenance.streamLimit.follow(bytesPerSecond);
  }

  @Override
  public void keepRecoveryPoints(int maxPauseMillis) {
    services.points.enable(maxPauseMillis, common.admin().state);
  }
}
