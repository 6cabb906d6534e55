package io.cartwheel.cluster.transport.handshake;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.transport.frame.PeerChannel;
import io.cartwheel.cluster.transport.frame.PeerTls;
import io.cartwheel.cluster.transport.frame.TransportMetrics;
import io.cartwheel.cluster.transport.handshake.Handshake.Card;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A dial gets no socket if the process is out of file descriptors, or its loop is stopping. */
class FailedDialTest {
  private final List<String> told = new ArrayList<>();

  @Test
  void dialWithoutASocket_failsOnce() {
    PeerChannel unopened =
        new PeerChannel(
            loop -> null, new TransportMetrics(new MetricRegistry()), new PeerTls(null, true));
    DialerHandshake handshake = new DialerHandshake(unopened, null, null, "a:1", new Recorder());

    handshake.onClosed();
    handshake.onClosed();

    assertEquals(List.of("failed: null"), told);
  }

  private final class Recorder implements DialerHandshake.Caller {
    @Override
    public boolean onAnswered(Card card, DialerHandshake handshake) {
      return told.add("answered");
    }

    @Override
    public void onAccepted(PeerChannel channel) {
      told.add("accepted");
    }

    @Override
    public void onIntroduced() {
      told.add("introduced");
    }

    @Override
    public void onFailed(String refusal) {
      told.add("failed: " + refusal);
    }
  }
}
