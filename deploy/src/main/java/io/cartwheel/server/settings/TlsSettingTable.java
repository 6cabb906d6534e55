package io.cartwheel.server.settings;

import static io.cartwheel.server.settings.Definitions.choice;
import static io.cartwheel.server.settings.Definitions.port;
import static io.cartwheel.server.settings.Definitions.secret;
import static io.cartwheel.server.settings.Definitions.text;

import java.util.List;

/** The settings of TLS. They have Redis's names where Redis has them. */
final class TlsSettingTable {
  static final Setting SENTINEL =
      choice(
          "sentinel.tls",
          "no",
          List.of("no", "yes"),
          "the Sentinel port uses TLS, and names the nodes' TLS ports");
  static final Setting SITE =
      choice(
          "site.tls",
          "no",
          List.of("no", "yes"),
          "whether this node requires mutual TLS with other sites");
  static final Setting HTTP =
      choice(
          "http.tls",
          "no",
          List.of("no", "yes"),
          "the HTTP port uses TLS; it asks for no client certificate");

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
          secret("tls-key-file-pass", "password of that key, if it is encrypted"),
          text(
              "tls-ca-cert-file",
              "",
              "PEM file with the CAs that issue the certificates of clients and of nodes"),
          choice(
              "tls-auth-clients",
              "yes",
              List.of("yes", "no", "optional"),
              "whether TLS clients must present a certificate"),
          text("tls-protocols", "TLSv1.2 TLSv1.3", "the versions of TLS that are accepted"),
          choice(
              "tls-cluster",
              "no",
              List.of("no", "yes"),
              "whether this node requires mutual TLS with the other nodes"));

  private TlsSettingTable() {}
}
