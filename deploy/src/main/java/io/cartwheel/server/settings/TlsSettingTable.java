package io.cartwheel.server.settings;

import io.cartwheel.server.settings.Setting.Kind;
import java.util.List;

/** The settings of TLS. They have Redis's names where Redis has them. */
final class TlsSettingTable {
  static final Setting SENTINEL =
      choice(
          "sentinel.tls",
          "the Sentinel port uses TLS, and names the nodes' TLS ports",
          "no",
          "yes");
  static final Setting SITE =
      choice("site.tls", "whether this node requires mutual TLS with other sites", "no", "yes");
  static final Setting HTTP =
      choice("http.tls", "the HTTP port uses TLS; it asks for no client certificate", "no", "yes");

  static final List<Setting> ALL =
      List.of(
          port(
              "tls-port",
              "0",
              "port on which clients are served with TLS, at resp.bind; 0 for none"),
          text(
              "tls-announce",
              "",
              "host:port advertised to TLS clients; resp.announce's host and tls-port if empty"),
          port(
              "tls-cluster-port",
              "",
              "TLS port for clients of Redis Cluster; tls-port + 1000 if empty, 0 for none"),
          text(
              "tls-cluster-announce",
              "",
              "host:port advertised to TLS clients of Redis Cluster; tls-announce's host and tls-cluster-port if empty"),
          text(
              "tls-cert-file",
              "",
              "PEM file with the node's certificate, followed by any intermediate ones"),
          text("tls-key-file", "", "PEM file with that certificate's private key"),
          new Setting(
              "tls-key-file-pass",
              Kind.SECRET,
              "",
              0,
              0,
              List.of(),
              false,
              "password of that key, if it is encrypted"),
          text(
              "tls-ca-cert-file",
              "",
              "PEM file with the CAs that issue the certificates of clients and of nodes"),
          choice(
              "tls-auth-clients",
              "whether TLS clients must present a certificate",
              "yes",
              "no",
              "optional"),
          text("tls-protocols", "TLSv1.2 TLSv1.3", "the versions of TLS that are accepted"),
          choice(
              "tls-cluster",
              "whether this node requires mutual TLS with the other nodes",
              "no",
              "yes"));

  private TlsSettingTable() {}

  private static Setting port(String name, String value, String description) {
    return new Setting(name, Kind.NUMBER, value, 0, 65535, List.of(), false, description);
  }

  private static Setting text(String name, String value, String description) {
    return new Setting(name, Kind.TEXT, value, 0, 0, List.of(), false, description);
  }

  /** The first choice is the default. */
  private static Setting choice(String name, String description, String... choices) {
    return new Setting(name, Kind.CHOICE, choices[0], 0, 0, List.of(choices), false, description);
  }
}
