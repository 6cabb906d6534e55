package io.cartwheel.server.settings;

import io.cartwheel.cluster.node.NettyNode;
import io.cartwheel.cluster.site.Site;
import io.cartwheel.cluster.transport.handshake.PeerSecurity;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The settings of the port on which a node meets other sites. */
public record SiteSettings(Settings node) {
  public int port() {
    return node.number("site.port");
  }

  public String address() {
    return node.announce("site", port());
  }

  public boolean requiresTls() {
    return port() != 0 && node.yes("site.tls");
  }

  /**
   * @throws UserError if there is a port, and the other settings do not fit it
   */
  public void check() {
    if (port() == 0) {
      return;
    }
    if (!Site.isValidName(node.text("site.name"))) {
      throw node.wrong(
          "site.name", "up to 32 lower-case letters, digits and dashes, beginning with a letter");
    }
    if (!Address.isValid(address())
        || (node.text("site.announce").isEmpty() && node.announced("site").isWildcard())) {
      throw node.wrong("site.announce", "the host:port at which other sites reach this node");
    }
    if (node.text("site.secret").isEmpty()
        && !node.bind("site").stream().allMatch(BindAddress::isLoopback)) {
      throw UserError.usage(
          "setting cartwheel.site.bind is beyond loopback, but cartwheel.site.secret is empty; set the same secret at all sites");
    }
  }

  /**
   * @param peers has the node's certificate, which serves both ports
   */
  private PeerSecurity security(PeerSecurity peers) {
    String secret = node.text("site.secret");
    String old = node.text("site.old-secret");
    return new PeerSecurity(
        old.isEmpty() ? List.of(secret) : List.of(secret, old), peers.tls(), requiresTls());
  }

  /** Null if there is no port. */
  public NettyNode.@Nullable SiteEndpoint endpoint(PeerSecurity peers) {
    if (port() == 0) {
      return null;
    }
    Map<String, String> shown = node.shown();
    String terms =
        Stream.of("databases", "max-value-size", "reap.floor")
            .map(name -> name + "=" + shown.get(name))
            .collect(Collectors.joining(" "));
    return new NettyNode.SiteEndpoint(
        node.text("site.name"), address(), terms, node.hosts("site"), port(), security(peers));
  }
}
