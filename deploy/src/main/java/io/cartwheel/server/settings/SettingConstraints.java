package io.cartwheel.server.settings;

import io.cartwheel.cluster.ring.KeyspaceCheck;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.resp.command.OutputLimits;
import io.cartwheel.resp.push.EventFilter;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import java.util.List;

/** The rules that a setting's own range cannot express, most of them between two settings. */
final class SettingConstraints {
  private SettingConstraints() {}

  /**
   * @throws UserError naming the first setting that breaks a constraint
   */
  static void check(SettingValues settings, Keyspaces keyspaces) {
    String unfit =
        KeyspaceCheck.ofEngine(keyspaces, !settings.text("storage.engine").equals("memory"));
    if (unfit != null) {
      throw UserError.usage("setting cartwheel.storage.engine: " + unfit);
    }
    if (Integer.bitCount(settings.number("cluster.partitions")) != 1) {
      throw settings.wrong("cluster.partitions", "a power of two from 1 to 16384");
    }
    checkTimeouts(settings);
    checkRedisSyntax(settings);
    checkPorts(settings);
    checkAddresses(settings);
    try {
      new NodeName(settings.nodeName());
    } catch (IllegalArgumentException e) {
      throw settings.wrong("node.name", "1 to 255 printable ASCII characters, no space, no comma");
    }
  }

  private static void checkTimeouts(SettingValues settings) {
    if (settings.number("attempt-timeout") * 2L >= settings.number("request-timeout")) {
      throw settings.wrong(
          "attempt-timeout",
          "less than half of request-timeout, which is "
              + settings.number("request-timeout")
              + " ms");
    }
    if (settings.number("heartbeat.timeout") < 2L * settings.number("heartbeat.interval")) {
      throw settings.wrong(
          "heartbeat.timeout",
          "at least twice heartbeat.interval, which is "
              + settings.number("heartbeat.interval")
              + " ms");
    }
    if (settings.millis("reap.floor") < 4L * settings.number("request-timeout")) {
      throw settings.wrong(
          "reap.floor",
          "at least four times request-timeout, which is "
              + settings.number("request-timeout")
              + " ms");
    }
  }

  private static void checkRedisSyntax(SettingValues settings) {
    try {
      OutputLimits.DEFAULT.with(settings.text("client-output-buffer-limit"));
    } catch (IllegalArgumentException e) {
      throw settings.wrong(
          "client-output-buffer-limit", "class hard soft seconds, as normal 1gb 64mb 60");
    }
    try {
      var _ = new EventFilter(settings.text("notify-keyspace-events"));
    } catch (IllegalArgumentException e) {
      throw settings.wrong("notify-keyspace-events", "letters of Ag$lshzxeKEtmdn, as in Redis");
    }
  }

  private static void checkPorts(SettingValues settings) {
    if (settings.mainPort() == 0) {
      throw settings.wrong("resp.port", "a whole number from 1 to 65535, or 0 if tls-port is set");
    }
    if (settings.peerPort() > 65535) {
      throw settings.wrong(
          settings.hasPlainPort() ? "resp.port" : "tls-port",
          "up to 55535, or set cartwheel.peer.port, which is resp.port + 10000 otherwise");
    }
    if (settings.isGateway() && settings.list("cluster.seeds").isEmpty()) {
      throw UserError.usage(
          "a gateway needs the peer address of a member; give --seeds HOST:PORT,... or set cartwheel.cluster.seeds");
    }
    if (settings.hasPlainPort() && settings.peerPort() == settings.number("resp.port")) {
      throw settings.wrong("peer.port", "another port than resp.port");
    }
    if (settings.clusterPort() > 65535) {
      throw settings.wrong(
          "resp.port",
          "up to 64535, or set cartwheel.resp.cluster-port, which is resp.port + 1000 otherwise");
    }
    if (settings.clusterPort() != 0
        && (settings.clusterPort() == settings.mainPort()
            || settings.clusterPort() == settings.peerPort())) {
      throw settings.wrong(
          "resp.cluster-port",
          "another port than resp.port and peer.port; it is resp.port + 1000 where empty");
    }
  }

  private static void checkAddresses(SettingValues settings) {
    for (String name :
        List.of(
            "resp.announce",
            "resp.cluster-announce",
            "peer.announce",
            "tls-announce",
            "tls-cluster-announce")) {
      if (!settings.text(name).isEmpty() && !Address.isValid(settings.text(name))) {
        throw settings.wrong(name, "host:port");
      }
    }
    for (String side : List.of("resp", "peer")) {
      String announce = settings.text(side + ".announce");
      if (announce.isEmpty() && settings.announced(side).isWildcard() && !settings.isGateway()) {
        throw UserError.usage(
            "setting cartwheel."
                + side
                + ".bind is '"
                + settings.valueText(side + ".bind")
                + "', which others cannot connect to; set"
                + " cartwheel."
                + side
                + ".announce to the host:port that they should use");
      }
    }
    if (!settings.peersAreLocal() && settings.text("cluster.secret").isEmpty()) {
      throw UserError.usage(
          "setting cartwheel.peer.bind is '"
              + settings.valueText("peer.bind")
              + "', beyond loopback, but cartwheel.cluster.secret is"
              + " empty; set the same secret on all nodes");
    }
  }
}
