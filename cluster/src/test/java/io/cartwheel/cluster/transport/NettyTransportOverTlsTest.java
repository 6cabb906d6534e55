package io.cartwheel.cluster.transport;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/** The same tests between nodes that require TLS. */
@Tag("long")
@Tag("security")
class NettyTransportOverTlsTest extends NettyTransportTest {
  @BeforeEach
  void useTls() {
    nodes.useTls();
  }
}
