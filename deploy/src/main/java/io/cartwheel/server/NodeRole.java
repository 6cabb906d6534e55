package io.cartwheel.server;

import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.node.NettyNode;
import io.cartwheel.resp.server.RespServer;
import io.cartwheel.server.migration.NodeMigrations;
import io.cartwheel.server.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps of {@link Server#launch} in which a gateway differs from a member. */
@NullMarked
sealed interface NodeRole {
  static NodeRole of(Settings settings, Path data) {
    return settings.isGateway() ? new Gateway(settings) : new Member(settings, data);
  }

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

  /** A node without a disk, which serves clients under a lease. */
  record Gateway(Settings settings) implements NodeRole {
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
      return "a gateway";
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
