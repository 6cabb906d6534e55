package io.cartwheel.server.settings;

import static java.util.stream.Collectors.toSet;

import io.cartwheel.cluster.ring.MachineIdentity;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Asks the operating system which machine this is. What it does not tell stays unknown. */
@NullMarked
final class LocalMachine {
  /**
   * Linux draws this ID at each boot. Unlike the host name and /etc/machine-id, it is the same in
   * all containers of a machine, and differs between machines that were made from one image.
   */
  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

  private LocalMachine() {}

  static MachineIdentity identity(Path dataDirectory) {
    return new MachineIdentity(bootId(), addresses(), fileKey(dataDirectory));
  }

  /** The device and the inode, which a copy or a restored snapshot does not keep. */
  private static String fileKey(Path directory) {
    try {
      return String.valueOf(Files.readAttributes(directory, BasicFileAttributes.class).fileKey());
    } catch (IOException e) {
      return "";
    }
  }

  private static String bootId() {
    try {
      return Files.readString(BOOT_ID).strip();
    } catch (IOException e) {
      return "";
    }
  }

  private static Set<String> addresses() {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .filter(address -> !address.isLoopbackAddress())
          .map(LocalMachine::asHost)
          .collect(toSet());
    } catch (SocketException e) {
      return Set.of();
    }
  }

  private static String asHost(InetAddress address) {
    String text = NetUtil.toAddressString(address);
    return address instanceof Inet6Address ? "[" + text + "]" : text;
  }
}
