package io.cartwheel.server.cli;

import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Checks an import from a loopback address. A member connects to the source, so that address means
 * the member's machine, where a gateway or another Redis may answer.
 */
@NullMarked
final class LoopbackSource {
  private static final String ADVICE = "give an address of the Redis that all members can reach";

  private LoopbackSource() {}

  /**
   * @param isNamed whether the user has named that member, and so may mean its machine
   * @throws UserError if the import would read from a machine that the user cannot have meant
   */
  static void check(String sourceHost, Address member, boolean isNamed, Consumer<String> warnings) {
    if (!isLoopback(sourceHost) || isLoopback(member.host())) {
      return;
    }
    String elsewhere =
        "the member %s would connect to %s on its own machine, not on this one; %s"
            .formatted(member, sourceHost, ADVICE);
    if (isThisMachine(member.host())) {
      warnings.accept(
          "a member that takes the import over would connect to %s on its own machine; %s"
              .formatted(sourceHost, ADVICE));
    } else if (isNamed) {
      warnings.accept(elsewhere);
    } else {
      throw UserError.usage("import: " + elsewhere);
    }
  }

  /** Other names do not count: a machine's own name may resolve to loopback only there. */
  private static boolean isLoopback(String host) {
    return host.matches("(?i)localhost|127(\\.\\d+){3}|::1");
  }

  private static boolean isThisMachine(String host) {
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
          return true;
        }
      }
      return false;
    } catch (IOException unknown) {
      return false;
    }
  }
}
