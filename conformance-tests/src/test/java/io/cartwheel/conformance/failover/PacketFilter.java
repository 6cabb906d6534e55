package io.cartwheel.conformance.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** Drops the packets of some ports on loopback with nftables, which needs root. */
final class PacketFilter {
  private static final String TABLE = "ip cartwheel_test_" + ProcessHandle.current().pid();

  private static final String NFT = "/usr/sbin/nft";

  private PacketFilter() {}

  static boolean isAvailable() {
    try {
      apply("list tables\n");
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** The ports expire, so that a test run that is killed does not block them for good. */
  static void drop(List<Integer> ports) throws IOException {
    apply(
        """
        table %s {
          set ports { type inet_service; timeout 5m; elements = { %s }; }
          chain input {
            type filter hook input priority 0;
            iif lo tcp dport @ports drop;
            iif lo tcp sport @ports drop;
          }
        }
        """
            .formatted(
                TABLE, ports.stream().map(String::valueOf).collect(Collectors.joining(","))));
  }

  static void clear() throws IOException {
    apply("delete table " + TABLE + "\n");
  }

  private static void apply(String rules) throws IOException {
    Process nft = new ProcessBuilder(NFT, "-f", "-").redirectErrorStream(true).start();
    try (var input = nft.outputWriter(UTF_8)) {
      input.write(rules);
    }
    String output = new String(nft.getInputStream().readAllBytes(), UTF_8);
    if (nft.onExit().join().exitValue() != 0) {
      throw new IOException("nft: " + output);
    }
  }
}
