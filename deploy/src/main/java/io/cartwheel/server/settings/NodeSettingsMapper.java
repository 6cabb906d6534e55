package io.cartwheel.server.settings;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.ring.FileKeyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.transport.handshake.PeerSecurity;
import io.cartwheel.cluster.version.BlockLayout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Translates settings into the typed record that the cluster module takes. */
final class NodeSettingsMapper {
  private NodeSettingsMapper() {}

  static NodeSettings map(
      SettingValues settings, FileKeyspaces keyspaces, long waitingBytes, PeerSecurity security) {
    List<String> seeds = new ArrayList<>();
    settings.list("cluster.seeds").forEach(seed -> seeds.add(String.valueOf(seed)));
    return new NodeSettings(
        settings.text("cluster.name"),
        settings.number("cluster.partitions"),
        keyspaces,
        new NodeSettings.Self(
            new NodeName(settings.nodeName()),
            settings.text("node.rack"),
            settings.number("node.weight"),
            settings.peerAnnounce(),
            settings.respAnnounce(),
            settings.clusterAnnounce(),
            settings.tlsAnnounce(),
            LocalMachine.identity(Path.of(settings.text("node.data-dir")))),
        new NodeSettings.Peering(
            settings.isGateway() ? List.of() : settings.hosts("peer"),
            settings.peerPort(),
            seeds,
            !settings.isGateway() && settings.yes("cluster.auto-join"),
            security),
        new NodeSettings.Timeouts(
            settings.number("request-timeout"),
            settings.number("replica-timeout"),
            settings.number("attempt-timeout"),
            settings.number("heartbeat.interval"),
            settings.number("heartbeat.timeout"),
            settings.number("clock.step-delay")),
        new NodeSettings.Limits(
            settings.number("max-value-size"),
            settings.number("version.vector-limit"),
            settings.number("version.sibling-limit"),
            settings.millis("tombstone.grace"),
            settings.millis("clock.tolerance"),
            settings.bytes("row-cache-size"),
            settings.bytes("version-cache-size"),
            waitingBytes,
            settings.bytes("transaction.max-memory"),
            new Pack.Limits(
                settings.number("packed.max-elements"), settings.number("packed.max-size")),
            BlockLayout.DEFAULT),
        new NodeSettings.Repair(
            settings.bytes("hints.max-bytes"),
            settings.millis("hints.max-age"),
            settings.number("antientropy.interval"),
            settings.millis("reap.floor"),
            settings.millis("scrub.interval")));
  }
}
