package io.cartwheel.server.settings;

import static io.cartwheel.server.settings.Definitions.bind;
import static io.cartwheel.server.settings.Definitions.choice;
import static io.cartwheel.server.settings.Definitions.clusterWide;
import static io.cartwheel.server.settings.Definitions.number;
import static io.cartwheel.server.settings.Definitions.port;
import static io.cartwheel.server.settings.Definitions.secret;
import static io.cartwheel.server.settings.Definitions.text;
import static io.cartwheel.server.settings.Setting.Kind.RESERVE;
import static io.cartwheel.server.settings.Setting.Kind.VERSION;

import io.cartwheel.resp.command.ServerFacts;
import java.util.List;

/** The settings of the process: its identity, its directories, its ports and its log. */
final class NodeSettingTable {
  static final List<Setting> ALL =
      List.of(
          text(
              "node.name", "", "the node's name, fixed at the first start; resp.announce if empty"),
          choice(
              "node.role",
              "member",
              List.of("member", "gateway"),
              "a gateway serves clients, but stores no data and joins no ring"),
          text(
              "node.rack",
              "",
              "the node's rack; the copies of a key are placed in different racks if possible"),
          number(
              "node.weight",
              1,
              1,
              1000,
              "the node's share of the ring, relative to the other nodes"),
          text(
              "node.data-dir",
              "cartwheel-data",
              "directory of the node's data; created with mode 0700"),
          text(
              "node.plugins-dir",
              "",
              "directory of storage engine plugins: one jar, or one directory of jars, per"
                  + " engine"),
          new Setting(
              "node.min-free-disk",
              RESERVE,
              "2%",
              0,
              1L << 50,
              List.of(),
              false,
              "free disk space below which the node stores no values, raised to what a compaction"
                  + " needs; 0 turns the check off"),
          number(
              "node.loops",
              0,
              0,
              256,
              "number of event loops, each with one shard; 0 for one per core"),
          choice(
              "node.io",
              "auto",
              List.of("auto", "epoll", "io_uring", "nio"),
              "socket I/O mechanism; auto is epoll where that works, otherwise nio"),
          bind("resp.bind", "addresses on which clients are served"),
          port(
              "resp.port",
              "6379",
              "port on which clients are served without TLS; 0 for none, and the other ports then follow tls-port"),
          text(
              "unixsocket",
              "",
              "path of a Unix socket on which clients are also served; none if empty"),
          number(
              "unixsocketperm",
              0,
              0,
              777,
              "that socket's permissions in octal, such as 770; 0 means 660 with unixsocketgroup, and else leaves them to the umask"),
          text(
              "unixsocketgroup",
              "",
              "that socket's group, to which the node's user must belong; the node's own group if empty"),
          text(
              "resp.announce",
              "",
              "host:port advertised to clients; resp.bind and resp.port if empty"),
          port(
              "resp.cluster-port",
              "",
              "port for clients of Redis Cluster; resp.port + 1000 if empty, 0 for none"),
          text(
              "resp.cluster-announce",
              "",
              "host:port advertised to Redis Cluster clients; resp.announce's host and"
                  + " resp.cluster-port if empty"),
          choice(
              "resp.mode",
              "cluster",
              List.of("cluster", "standalone"),
              "which kind of Redis resp.port presents in INFO, HELLO and CLUSTER"),
          new Setting(
              "resp.redis-version",
              VERSION,
              ServerFacts.DEFAULT_REDIS_VERSION,
              0,
              0,
              List.of(),
              false,
              "the version of Redis that INFO, HELLO and scripts announce; up to 8.4.0 is safe"),
          choice(
              "resp.pubsub-scope",
              "cluster",
              List.of("cluster", "node"),
              "whose subscribers PUBSUB reports, except at the cluster port"),
          choice(
              "resp.client-list-scope",
              "cluster",
              List.of("cluster", "node"),
              "whose connections CLIENT LIST shows and CLIENT KILL ID closes, except at the cluster port"),
          port("sentinel.port", "0", "port for clients of Redis Sentinel; 0 for none"),
          text(
              "sentinel.announce",
              "",
              "host:port advertised to Sentinel clients; resp.announce's host and sentinel.port if empty"),
          text(
              "sentinel.master-name",
              "mymaster",
              "name by which Sentinel clients ask for the master"),
          secret(
              "sentinel.password",
              "password of the Sentinel port, which requirepass does not guard"),
          TlsSettingTable.SENTINEL,
          bind("peer.bind", "addresses on which the other nodes are served"),
          port("peer.port", "0", "port for the other nodes; resp.port + 10000 if 0"),
          text(
              "peer.announce",
              "",
              "host:port advertised to the other nodes; peer.bind and peer.port if empty"),
          clusterWide(text("site.name", "", "this cluster's name among linked sites")),
          bind("site.bind", "addresses on which the nodes of other sites are served"),
          port("site.port", "0", "port for the nodes of other sites; 0 for none"),
          text(
              "site.announce",
              "",
              "host:port advertised to other sites; site.bind and site.port if empty"),
          secret(
              "site.secret", "shared secret of all sites; required if site.bind is not loopback"),
          secret(
              "site.old-secret", "a former site.secret that is still accepted, during a rotation"),
          TlsSettingTable.SITE,
          bind("http.bind", "addresses on which the console, metrics and health probes are served"),
          port("http.port", "", "port for HTTP; resp.port + 2000 if empty, 0 for none"),
          text(
              "http.hosts",
              "",
              "further host names by which the HTTP port may be addressed, separated by commas"),
          secret("http.metrics-password", "password for /metrics alone, whatever the users are"),
          TlsSettingTable.HTTP,
          choice(
              "log.format",
              "text",
              List.of("text", "json"),
              "format of the lines that the node logs"));

  private NodeSettingTable() {}
}
