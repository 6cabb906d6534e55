package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.request.Failure;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.flow.SessionThreshold;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Long replies stay within {@code clients.max-memory}, however the clients read. */
class ReplyMemoryTest {
  private static final int LIMIT_BYTES = 8 << 20;
  private static final int SOCKET_BYTES = 64 << 10;
  private static final String LARGE = "x".repeat(500_000);
  private static final Reply VALUE = Reply.bulk(LARGE);

  private final LoneFrontEnd node = new LoneFrontEnd(1, SessionThreshold.STANDARD);

  @BeforeEach
  void storeValues() {
    node.config.clientsMaxMemoryBytes = LIMIT_BYTES;
    node.connect().add(Reply.OK, "SET", "large", LARGE).add(Reply.OK, "SET", "small", "1").send();
    node.awaitReplies();
  }

  @AfterEach
  void allMemoryComesBack() {
    node.close();
  }

  /** Reads about 5 MB a second. */
  private LoneFrontEnd.Client slowReader() {
    return node.connect(SOCKET_BYTES, false, bytes -> 200L * bytes);
  }

  private static LoneFrontEnd.Client addTransaction(LoneFrontEnd.Client client, String key) {
    return client
        .add(Reply.OK, "MULTI")
        .add(new Reply.Simple("QUEUED"), "GET", key)
        .add(new Reply.Array(List.of(key.equals("large") ? VALUE : Reply.bulk("1"))), "EXEC");
  }

  private void assertServedWithin(long bytes, List<LoneFrontEnd.Client> clients) {
    clients.forEach(LoneFrontEnd.Client::send);
    node.awaitReplies();
    assertTrue(clients.stream().allMatch(LoneFrontEnd.Client::isAnswered), "a client is closed");
    assertTrue(node.peakBytes <= bytes, node.peakBytes + " bytes were held");
  }

  @Test
  void pipelinedTransactions_waitForTheirClient() {
    LoneFrontEnd.Client client = slowReader();
    IntStream.range(0, 80).forEach(i -> addTransaction(client, "large"));

    assertServedWithin(LIMIT_BYTES / 2, List.of(client));
  }

  @Test
  void writesWithValues_startSlowly_evenAfterShortReads() {
    LoneFrontEnd.Client loader = node.connect();
    IntStream.range(0, 40).forEach(i -> loader.add(Reply.OK, "SET", "job" + i, LARGE));
    LoneFrontEnd.Client client = slowReader().add(Reply.bulk("1"), "GET", "small");
    loader.send();
    client.send();
    node.awaitReplies();
    node.peakBytes = 0;

    IntStream.range(0, 40).forEach(i -> client.add(VALUE, "GETDEL", "job" + i));

    assertServedWithin(LIMIT_BYTES / 2, List.of(client));
  }

  @Test
  void transactionsOfManyClients_takeTurnsForMemory() {
    assertServedWithin(LIMIT_BYTES, List.of(node.connect().add(VALUE, "GET", "large")));

    assertServedWithin(
        LIMIT_BYTES,
        Stream.generate(() -> addTransaction(slowReader(), "large")).limit(60).toList());
  }

  @Test
  void clientsWhoseInputFillsTheMemory_doNotWaitForEachOther() {
    node.config.clientsMaxMemoryBytes = LIMIT_BYTES / 4;
    List<LoneFrontEnd.Client> clients = Stream.generate(node::connect).limit(90).toList();
    for (LoneFrontEnd.Client client : clients) {
      client.add(VALUE, "GET", "large");
      IntStream.range(0, 25).forEach(i -> client.add(Reply.OK, "SET", "other", "x".repeat(400)));
    }

    assertServedWithin(LIMIT_BYTES / 2, clients);
  }

  @Test
  void blockedClientsThatFillMostOfTheMemory_keepNoLargeValueWaiting() {
    node.config.clientsMaxMemoryBytes = LIMIT_BYTES / 4;
    for (LoneFrontEnd.Client blocked : Stream.generate(node::connect).limit(90).toList()) {
      blocked.add(Reply.OK, "BLPOP", "empty", 0);
      IntStream.range(0, 35).forEach(i -> blocked.add(Reply.OK, "SET", "later", "x".repeat(400)));
      blocked.send();
    }
    node.time.advanceMillis(100);
    LoneFrontEnd.Client writer = node.connect().add(Reply.OK, "SET", "other", LARGE);
    writer.send();

    assertTrue(node.time.runUntil(writer::isAnswered, 5_000));
    assertEquals(0, node.count("connections.evicted"));
  }

  /** Has sent all of a command of 24 KB but its end. */
  private LoneFrontEnd.Client halfwayClient() {
    Stream<String> pairs = Stream.generate(() -> "x".repeat(400)).limit(60);
    LoneFrontEnd.Client client =
        node.connect().add(Reply.OK, Stream.concat(Stream.of("MSET"), pairs).toArray());
    client.sendAllBut(500);
    return client;
  }

  @Test
  void clientsWhoseIncompleteCommandsFillTheMemory_finishThemInTurn() {
    node.config.clientsMaxMemoryBytes = LIMIT_BYTES / 4;
    List<LoneFrontEnd.Client> clients = Stream.generate(this::halfwayClient).limit(70).toList();
    node.time.advanceMillis(100);

    assertServedWithin(LIMIT_BYTES / 2, clients);
  }

  @Test
  void silentClientsThatPassTheOverdraftAround_putOffNoEviction() {
    node.config.clientsMaxMemoryBytes = LIMIT_BYTES / 4;
    LoneFrontEnd.Client large = node.connect().add(Reply.OK, "SET", "other", LARGE);
    large.sendAllBut(500);
    node.time.advanceMillis(100);
    IntStream.range(0, 70).forEach(i -> halfwayClient());

    assertTrue(node.time.runUntil(() -> !large.isConnected(), 10_000));
  }

  @Test
  void repliesFarBeyondTheirEstimates_closeConnectionsBeforeTheHeapIsFull() {
    List<LoneFrontEnd.Client> clients =
        Stream.generate(() -> addTransaction(slowReader(), "small")).limit(60).toList();
    assertServedWithin(LIMIT_BYTES, clients);

    clients.forEach(client -> addTransaction(client, "large").send());
    node.awaitReplies();

    assertTrue(node.peakBytes < 2 * LIMIT_BYTES, node.peakBytes + " bytes were held");
    long closed = clients.stream().filter(client -> !client.isAnswered()).count();
    assertEquals(closed, node.count("connections.evicted"));
    assertTrue(closed > 0 && closed < 40, closed + " clients are closed");
  }

  @Test
  void blockingPopsThatFindLongElements_takeTurnsForMemory() {
    LoneFrontEnd.Client loader = node.connect();
    IntStream.range(0, 60).forEach(i -> loader.add(Reply.integer(1), "RPUSH", "jobs" + i, LARGE));
    loader.add(VALUE, "GET", "large").send();
    node.awaitReplies();
    node.peakBytes = 0;

    assertServedWithin(
        LIMIT_BYTES,
        IntStream.range(0, 60).mapToObj(i -> addPop(slowReader(), "jobs" + i)).toList());
  }

  @Test
  void blockedPops_keepNoReservation() {
    assertServedWithin(LIMIT_BYTES, List.of(node.connect().add(VALUE, "GET", "large")));
    List<LoneFrontEnd.Client> workers =
        IntStream.range(0, 60).mapToObj(i -> addPop(node.connect(), "jobs" + i)).toList();
    workers.forEach(LoneFrontEnd.Client::send);
    node.time.runUntil(() -> false, 500);

    node.peakBytes = 0;
    LoneFrontEnd.Client other = node.connect().add(Reply.bulk("1"), "GET", "small");
    other.send();

    assertTrue(node.time.runUntil(other::isAnswered, 500));
    assertTrue(node.peakBytes < LARGE.length(), node.peakBytes + " bytes were held");
  }

  private static LoneFrontEnd.Client addPop(LoneFrontEnd.Client client, String key) {
    return client.add(new Reply.Array(List.of(Reply.bulk(key), VALUE)), "BLPOP", key, "0");
  }

  private static LoneFrontEnd.Client addStreamRead(LoneFrontEnd.Client client) {
    Reply entry = array(Reply.bulk("1-1"), array(Reply.bulk("f"), VALUE));
    Reply streams = array(array(Reply.bulk("news"), array(entry)));
    return client.add(streams, "XREAD", "BLOCK", "0", "STREAMS", "news", "$");
  }

  private static Reply array(Reply... items) {
    return new Reply.Array(List.of(items));
  }

  @Test
  void blockedReadersOfOneLongEntry_takeTurnsForMemory() {
    List<LoneFrontEnd.Client> readers =
        Stream.generate(() -> addStreamRead(slowReader())).limit(60).toList();
    readers.forEach(LoneFrontEnd.Client::send);
    node.time.runUntil(() -> false, 500);

    node.connect().add(Reply.bulk("1-1"), "XADD", "news", "1-1", "f", LARGE).send();

    assertServedWithin(LIMIT_BYTES, readers);
  }

  @Test
  void wokenReader_outwaitsACoordinatorWithoutRoomForItsReply() {
    LoneFrontEnd.Client reader = addStreamRead(node.connect());
    reader.send();
    node.time.runUntil(() -> false, 500);
    AtomicInteger requests = new AtomicInteger();
    node.coordinator.beforeWrite =
        keys -> {
          // The first request is the XADD.
          if (requests.incrementAndGet() == 2) {
            node.coordinator.fail("news", Failure.Busy.COORDINATOR, 3);
          }
        };

    node.connect().add(Reply.bulk("1-1"), "XADD", "news", "1-1", "f", LARGE).send();

    assertServedWithin(LIMIT_BYTES, List.of(reader));
    assertTrue(requests.get() >= 5, requests + " requests");
  }

  @Test
  void writeWhoseOwnWordsExceedTheMemory_getsItsReply() {
    node.config.clientsMaxMemoryBytes = LARGE.length() / 2;

    assertServedWithin(
        3L * LARGE.length(), List.of(node.connect().add(VALUE, "GETSET", "large", LARGE)));
  }

  @Test
  void expectedRepliesThatExceedTheMemory_takeTurns() {
    node.config.clientsMaxMemoryBytes = LARGE.length() / 2;
    assertServedWithin(3L * LARGE.length(), List.of(node.connect().add(VALUE, "GET", "large")));

    assertServedWithin(
        3L * LARGE.length(),
        Stream.generate(() -> addTransaction(slowReader(), "large")).limit(6).toList());
  }

  @ParameterizedTest(name = "{0} long replies first, and {1} reads after each write")
  @CsvSource({"1, 0, 4000000", "1, 1, 4000000", "3, 0, 8388608"})
  void pipelineThatIsWrittenFirst_mayExceedTheMemory(int longReplies, int reads, long maxBytes) {
    LoneFrontEnd.Client client = node.connect(SOCKET_BYTES, true, bytes -> 0);
    IntStream.range(0, longReplies)
        .forEach(i -> client.add(VALUE, "GET", "large").add(Reply.integer(0), "PERSIST", "large"));
    String page = "y".repeat(20_000);
    for (int i = 0; i < 2 * LIMIT_BYTES / page.length(); i++) {
      client.add(Reply.OK, "SET", "page", page);
      IntStream.range(0, reads).forEach(k -> client.add(Reply.bulk("1"), "GET", "small"));
    }

    assertServedWithin(maxBytes, List.of(client));
  }
}
