package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.request.Failure;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Listings of collections that are too large to be kept in memory. */
class ReplyByPagesTest {
  private static final int FIELDS = 3_000;
  private static final String VALUE = "v".repeat(5_000);

  private TestServer server;
  private RawClient client;

  @BeforeEach
  void start() throws Exception {
    server = new TestServer();
    client = new RawClient(server.address, InetAddress.getLoopbackAddress(), 8192);
    List<String> words = new ArrayList<>(List.of("HSET", "h"));
    for (int i = 0; i < FIELDS; i++) {
      words.addAll(List.of("f" + i, VALUE));
    }
    client.call(words.toArray(String[]::new)).expect(":3000\r\n");
  }

  @AfterEach
  void noSnapshotIsLeft() throws Exception {
    try {
      client.close();
      TestServer.await(() -> server.coordinator.snapshots() == 0);
    } finally {
      server.close();
    }
  }

  private void expectAllFields() throws IOException {
    Set<String> names = new HashSet<>();
    for (int i = 0; i < FIELDS; i++) {
      names.add(client.bulk());
      assertEquals(VALUE, client.bulk());
    }
    assertEquals(FIELDS, names.size());
  }

  @Test
  void pagesAreReadAsTheClientTakesThem_andShowOneMoment() throws Exception {
    client.send("HGETALL h\r\n").expect("*6000\r\n");
    try (RawClient other = server.client()) {
      for (int i = 0; i < 100; i++) {
        other.call("HSET", "h", "f" + i, "later", "new" + i, "later").expect(":1\r\n");
      }
      long kept = server.server.services().clients().memoryBytes();
      assertTrue(kept < 4_000_000, kept + " bytes are kept");
      assertEquals(1, server.coordinator.snapshots());
      other.send("DEL h\r\n").expect(":1\r\n");
    }
    expectAllFields();
  }

  @Test
  void listingsKeepTheirPlaceInAPipeline() throws Exception {
    client.send("HOLD x\r\nHGETALL h\r\nHGETALL h\r\nDEL h\r\nHGETALL h\r\n");
    server.awaitHeld(1);
    server.answer(0, "1");
    client.expect("$1\r\n1\r\n*6000\r\n");
    expectAllFields();
    client.expect("*6000\r\n");
    expectAllFields();
    client.expect(":1\r\n*0\r\n");
  }

  @Test
  void withRepliesOffNothingIsSent_andInResp3ItIsAMap() throws Exception {
    client.send(
        "CLIENT REPLY OFF\r\nHELLO 3\r\nHGETALL h\r\nCLIENT REPLY ON\r\nHGETALL h\r\nPING\r\n");
    client.expect("+OK\r\n%3000\r\n");
    expectAllFields();
    client.expect("+PONG\r\n");
  }

  @Test
  void aPageThatFails_endsTheConnection() throws Exception {
    client.send("HGETALL h\r\n").expect("*6000\r\n");
    server.faults.fail("h", new Failure.NoQuorum(0, 1, 1000, false), 1);
    assertThrows(Throwable.class, this::expectAllFields);
    TestServer.await(() -> server.server.services().clients().count() == 0);
  }

  @Test
  void whoLeavesInBetween_leavesNothingBehind() throws Exception {
    client.send("HGETALL h\r\nHGETALL h\r\n").expect("*6000\r\n");
    client.socket.setSoLinger(true, 0);
    client.close();
    TestServer.await(() -> server.server.services().clients().memoryBytes() < 100_000);
  }

  @Test
  void firstPagesOfManyClients_areAdmittedByTheirBytes() throws Exception {
    int count = 24;
    BlockingQueue<Runnable> answers = new LinkedBlockingQueue<>();
    server.faults.answers = answers::add;
    List<RawClient> readers = new ArrayList<>();
    List<Runnable> listings = new ArrayList<>();
    try {
      for (int i = 0; i < count; i++) {
        readers.add(server.client().send("HGETALL h\r\n"));
        listings.add(answers.poll(10, TimeUnit.SECONDS));
      }

      listings.forEach(Runnable::run);
      for (RawClient reader : readers) {
        reader.expect("*6000\r\n");
      }

      int admitted = 8 * server.loops.count();
      TestServer.await(() -> answers.size() >= admitted);
      assertEquals(admitted, answers.size());
    } finally {
      server.faults.answers = Runnable::run;
      answers.forEach(Runnable::run);
      for (RawClient reader : readers) {
        reader.close();
      }
    }
  }
}
