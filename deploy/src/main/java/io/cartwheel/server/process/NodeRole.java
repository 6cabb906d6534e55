package io.cartwheel.server.process;

import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.membership.gossip.FormerSeat;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.node.NettyNode;
import io.cartwheel.cluster.node.NodeParts;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.node.gateway.GatewayParts;
import io.cartwheel.cluster.node.member.MemberParts;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.transport.handshake.PeerSecurity;
import io.cartwheel.resp.server.RespServer;
import io.cartwheel.server.migration.NodeMigrations;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.settings.SiteSettings;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps of {@link Server#launch} in which a gateway differs from a member. */
@NullMarked
sealed interface NodeRole {
  /**
   * @param former null unless a member of this process, or its directory, has left the ring
   */
  static NodeRole of(Settings settings, Path data, @Nullable FormerSeat former) {
    return settings.isGateway() || former != null
        ? new Gateway(settings, former)
        : new Member(settings, data);
  }

  NodeParts.Wiring wiring();

  /** What the node gets of the settings. */
  NodeSettings adapt(NodeSettings configured);

  /** Null for a node without a site port. */
  NettyNode.@Nullable SiteEndpoint site(PeerSecurity security);

  /** Sends the clients away for a clean stop, and closes their ports. */
  void close(RespServer resp);

  /** Begins to open the storage engine. */
  OpeningEngine openEngine(int filesEach, boolean isCheckpoint);

  long writeBufferBytes(long heapBytes);

  DiskSpace diskSpace();

  Build build();

  /** The role as the log names it. */
  String description();

  /** The announced addresses, for the log. */
  String addresses();

  /** The node has been opened, and starts next. */
  void beforeStart() throws IOException;

  /** Blocks until the clients' ports may open. */
  void beforeListening(NettyNode node, RespServer resp);

  /** All ports are open. */
  void onStarted(NettyNode node, NodeMigrations migrations);

  /** A node that stores rows in a data directory. */
  record Member(Settings settings, Path data) implements NodeRole {
    private static final Logger log = LoggerFactory.getLogger(NodeRole.class);

    @Override
    public NodeParts.Wiring wiring() {
      return MemberParts::new;
    }

    @Override
    public NodeSettings adapt(NodeSettings configured) {
      return configured;
    }

    @Override
    public NettyNode.@Nullable SiteEndpoint site(PeerSecurity security) {
      return new SiteSettings(settings).endpoint(security);
    }

    @Override
    public void close(RespServer resp) {
      resp.handOverAndClose();
    }

    @Override
    public OpeningEngine openEngine(int filesEach, boolean isCheckpoint) {
      return OpeningEngine.start(settings, data, filesEach, isCheckpoint);
    }

    @Override
    public long writeBufferBytes(long heapBytes) {
      return settings.engines().writeBufferBytes(heapBytes);
    }

    @Override
    public DiskSpace diskSpace() {
      return new DataDisk(data, settings.minFreeDisk());
    }

    @Override
    public Build build() {
      return new Build(DataFormat.SUPPORTED, version -> ClusterVersionFile.tryWrite(data, version));
    }

    @Override
    public String description() {
      return "data in " + data;
    }

    @Override
    public String addresses() {
      return "clients: %s, clients of Redis Cluster: %s, peers: %s"
          .formatted(settings.respAnnounce(), settings.clusterAnnounce(), settings.peerAnnounce());
    }

    @Override
    public void beforeStart() throws IOException {
      CheckpointMark.remove(data);
    }

    @Override
    public void beforeListening(NettyNode node, RespServer resp) {}

    @Override
    public void onStarted(NettyNode node, NodeMigrations migrations) {
      migrations.start();
      node.whenRefilled(new NodeSalvage(settings)::deleteOldFiles);
      node.whenReady(() -> log.info("serving"));
    }
  }

  /**
   * A node without a disk, which serves clients under a lease.
   *
   * @param former null unless it takes the place of a member, whose settings it then has
   */
  record Gateway(Settings settings, @Nullable FormerSeat former) implements NodeRole {
    @Override
    public NodeParts.Wiring wiring() {
      return context -> new GatewayParts(context, former);
    }

    @Override
    public NodeSettings adapt(NodeSettings configured) {
      return former == null
          ? configured
          : configured.asGateway(new NodeName(settings.nameAsGateway()), former);
    }

    @Override
    public NettyNode.@Nullable SiteEndpoint site(PeerSecurity security) {
      return null;
    }

    @Override
    public void close(RespServer resp) {
      resp.dismissAndClose();
    }

    @Override
    public OpeningEngine openEngine(int filesEach, boolean isCheckpoint) {
      return OpeningEngine.withoutDirectory();
    }

    @Override
    public long writeBufferBytes(long heapBytes) {
      return 0;
    }

    @Override
    public DiskSpace diskSpace() {
      return DiskSpace.AMPLE;
    }

    @Override
    public Build build() {
      return Build.GATEWAY;
    }

    @Override
    public String description() {
      return former == null
          ? "a gateway"
          : "a gateway in place of the member that has left the ring";
    }

    @Override
    public String addresses() {
      return "clients: " + settings.respAnnounce();
    }

    @Override
    public void beforeStart() {}

    @Override
    public void beforeListening(NettyNode node, RespServer resp) {
      ClientPorts.awaitFirstLease(node.ring(), resp.services().acl().store()::isMissing);
    }

    @Override
    public void onStarted(NettyNode node, NodeMigrations migrations) {}
  }
}
