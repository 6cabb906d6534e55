package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.transport.loop.Io;
import io.cartwheel.cluster.transport.loop.NettyEventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients come in crowds: when a pool is filled, or when another node has failed. */
@Timeout(60)
class AcceptTest {
  /** Old systems let no more than 128 wait to be accepted. */
  private static final int CLIENTS = 120;

  /** The turns of a busy loop are long, so what counts is how many it takes. */
  @ParameterizedTest
  @EnumSource(Io.class)
  void crowdThatComesDuringOneTurn_isAcceptedInAFew(Io io) throws Exception {
    Assumptions.assumeTrue(io.isAvailable(), io + " is not available");
    List<RawClient> clients = new ArrayList<>();
    try (TestServer server = new TestServer(io)) {
      server.config.maxClients = CLIENTS;
      List<Turns> loops = server.loops.all().stream().map(Turns::new).toList();
      loops.forEach(Turns::awaitEnd);
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(server.client());
      }
      int turns = 0;
      for (; accepted(server) < CLIENTS; turns++) {
        loops.forEach(Turns::next);
      }
      loops.forEach(Turns::letGo);
      assertTrue(turns < 10, turns + " turns");
      for (RawClient client : clients) {
        client.call("PING").expect("+PONG\r\n");
      }
    } finally {
      for (RawClient client : clients) {
        client.close();
      }
    }
  }

  /** Each accepted socket holds a file descriptor until its loop refuses it. */
  @ParameterizedTest
  @EnumSource(Io.class)
  void crowdBeyondMaxClients_waitsInTheBacklog_whileRefusalsAreUnderWay(Io io) throws Exception {
    Assumptions.assumeTrue(io.isAvailable(), io + " is not available");
    List<RawClient> clients = new ArrayList<>();
    try (TestServer server = new TestServer(io)) {
      server.config.maxClients = 1;
      clients.add(server.client().call("PING").expect("+PONG\r\n"));
      List<Turns> loops = server.loops.all().stream().map(Turns::new).toList();
      loops.forEach(Turns::awaitEnd);
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(server.client());
      }
      // Only the listener's loop turns. It refuses every other socket; the rest wait for their
      // loop.
      for (int turn = 0; turn < 4 * CLIENTS; turn++) {
        loops.get(0).next();
      }
      long refused = accepted(server) - 1;
      loops.forEach(Turns::letGo);
      assertTrue(refused > 0 && refused <= RespServer.MAX_REFUSALS + 1, refused + " refused");
      for (RawClient client : clients.subList(1, clients.size())) {
        client.expect("-ERR max number of clients reached\r\n");
      }
    } finally {
      for (RawClient client : clients) {
        client.close();
      }
    }
  }

  private static long accepted(TestServer server) {
    return server.server.services().frontMetrics().connectionsReceived.getCount();
  }

  /** Holds a loop at the end of each turn. */
  private static final class Turns {
    private final NettyEventLoop loop;
    private final Semaphore ended = new Semaphore(0);
    private final Semaphore mayGoOn = new Semaphore(0);
    private volatile boolean isFree;

    Turns(NettyEventLoop loop) {
      this.loop = loop;
      loop.execute(this::holdAtEnd);
    }

    private void holdAtEnd() {
      loop.atTurnEnd(NettyEventLoop.Phase.FLUSH, this::hold);
    }

    private void hold() {
      ended.release();
      mayGoOn.acquireUninterruptibly();
      if (!isFree) {
        holdAtEnd();
      }
    }

    void awaitEnd() {
      ended.acquireUninterruptibly();
    }

    void next() {
      mayGoOn.release();
      awaitEnd();
    }

    void letGo() {
      isFree = true;
      mayGoOn.release();
    }
  }
}
