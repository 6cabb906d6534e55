package io.cartwheel.cluster.node.gateway;

import io.cartwheel.cluster.antientropy.RepairView;
import io.cartwheel.cluster.handoff.HintsView;
import io.cartwheel.cluster.node.ControlPlane;
import io.cartwheel.cluster.node.RequestServices;
import io.cartwheel.cluster.node.admin.DrainAdmin;
import io.cartwheel.cluster.node.admin.PointAdmin;
import io.cartwheel.cluster.node.admin.ReplicaAdmin;
import io.cartwheel.cluster.node.admin.SnapshotAdmin;
import io.cartwheel.cluster.node.admin.StopCheck;
import io.cartwheel.cluster.restore.RestoreService;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.site.GatewaySiteWait;
import io.cartwheel.cluster.site.SiteAdmin;
import io.cartwheel.cluster.site.SiteWait;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** What operators find at a gateway in place of a replica. It has no writes to hand over either. */
final class GatewayAdmin implements ReplicaAdmin, HintsView, RepairView, DrainAdmin {
  private final ControlPlane control;
  private final StopCheck stops;
  private final SiteWait siteWait;

  GatewayAdmin(RequestServices requests) {
    this.control = requests.layer.control;
    this.stops = new StopCheck(control.ring, control.membership, () -> true, requests.inspector);
    this.siteWait = new GatewaySiteWait(requests.layer.first(), control.siteView);
  }

  private static IllegalStateException needsMember() {
    return new IllegalStateException("a gateway has no replica");
  }

  @Override
  public HintsView hints() {
    return this;
  }

  @Override
  public void held(Consumer<SortedMap<NodeName, Held>> done) {
    done.accept(new TreeMap<>());
  }

  @Override
  public boolean isPaused() {
    return false;
  }

  @Override
  public RepairView repair() {
    return this;
  }

  @Override
  public List<OfPeer> peers() {
    return List.of();
  }

  @Override
  public long nowMillis() {
    return control.ports.clock().wallMillis();
  }

  @Override
  public int notCurrent() {
    return 0;
  }

  @Override
  public DrainAdmin drain() {
    return this;
  }

  @Override
  public String reason() {
    return DRAINED;
  }

  @Override
  public void drain(Runnable done) {
    done.run();
  }

  @Override
  public void undrain(Runnable done) {
    done.run();
  }

  @Override
  public boolean isDrained(NodeName member) {
    return control.ring.health().isDrained(member);
  }

  @Override
  public List<String> obstaclesToStopping(NodeName node) {
    return stops.obstacles(node);
  }

  @Override
  public void checkStop(NodeName node, Consumer<List<String>> done) {
    stops.check(node, done);
  }

  @Override
  public @Nullable SiteAdmin sites() {
    return null;
  }

  @Override
  public SiteWait siteWait() {
    return siteWait;
  }

  @Override
  public void pause() {
    throw needsMember();
  }

  @Override
  public void resume() {
    throw needsMember();
  }

  @Override
  public void drop(NodeName target, LongConsumer done) {
    throw needsMember();
  }

  @Override
  public boolean repair(@Nullable NodeName peer, Runnable noted) {
    throw needsMember();
  }

  @Override
  public void compact() {
    throw needsMember();
  }

  @Override
  public void scrub() {
    throw needsMember();
  }

  @Override
  public SnapshotAdmin snapshots() {
    throw needsMember();
  }

  @Override
  public PointAdmin points() {
    throw needsMember();
  }

  @Override
  public RestoreService restores() {
    throw needsMember();
  }

  @Override
  public void unblock(IntConsumer done) {
    throw needsMember();
  }
}
