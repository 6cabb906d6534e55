package io.cartwheel.server.install;

import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.support.Address;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/** The names of the package's systemd units, and the addresses of the gateway's socket unit. */
final class Units {
  static final String SOCKET = Role.GATEWAY.service() + ".socket";

  /** It sorts before the override.conf of systemctl edit, so an operator's addresses win. */
  static final String SOCKET_DROP_IN = "/etc/systemd/system/" + SOCKET + ".d/10-install.conf";

  private Units() {}

  static String service(Role role) {
    return role.service() + ".service";
  }

  /** Only epoll can take over a socket. */
  static boolean canUseSocket(Settings settings) {
    return settings.isGateway() && List.of("auto", "epoll").contains(settings.text("node.io"));
  }

  /** Makes the socket unit listen exactly where the gateway would. */
  static String socketDropIn(Settings settings) throws UnknownHostException {
    StringBuilder text =
        new StringBuilder(
            """
            # cartwheel install writes this file from gateway.conf. Override it with: systemctl edit %s
            [Socket]
            # The unit must also start after IPv6 has been turned off.
            FreeBind=yes
            ListenStream=
            """
                .formatted(SOCKET));
    addresses(settings).forEach(one -> text.append("ListenStream=").append(one).append('\n'));
    return text.toString();
  }

  /** Where a gateway with these settings serves clients. */
  static List<Address> addresses(Settings settings) throws UnknownHostException {
    List<Address> addresses = new ArrayList<>();
    for (String host : settings.hosts("resp")) {
      String numeric = NetUtil.toAddressString(InetAddress.getByName(host));
      for (int port : List.of(settings.number("resp.port"), settings.number("tls-port"))) {
        if (port != 0) {
          addresses.add(new Address(numeric, port));
        }
      }
    }
    return addresses;
  }
}
