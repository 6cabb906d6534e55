package io.cartwheel.cluster.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.transport.tls.TestAuthority;
import io.cartwheel.cluster.transport.tls.TlsContext;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The nodes of one test. Closes them after it, and fails it if a loop of theirs has broken. */
final class SocketNodes implements AfterEachCallback {
  private final List<SocketNode> running = new ArrayList<>();
  private TlsContext tls;

  /** All that start from now on require TLS. */
  void useTls() {
    tls = TestAuthority.OURS.context(TestAuthority.OURS.forLoopback());
  }

  SocketNode start(SocketNode.Builder config) {
    SocketNode node = (tls == null ? config : config.tls(tls, true)).start();
    running.add(node);
    return node;
  }

  /** Starts one with a loop, and all else as it is by default. */
  SocketNode start(String name) {
    return start(new SocketNode.Builder(name));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    for (SocketNode node : running) {
      node.close();
      assertEquals(List.of(), List.copyOf(node.broken), "broken loops of " + node.name);
    }
  }
}
