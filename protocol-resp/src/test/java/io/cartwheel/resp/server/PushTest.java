package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.OutputLimits;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.fake.RealRedis;
import io.cartwheel.resp.push.Channels;
import io.cartwheel.resp.push.Trackers;
import io.cartwheel.resp.server.flow.ServerLimits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Subscriptions and tracking at one server, through sockets. */
@Tag("slow")
class PushTest {
  private static final String SUBSCRIBED = "*3\r\n$9\r\nsubscribe\r\n$1\r\nc\r\n:1\r\n";
  private static final String INVALIDATED = ">2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\nk\r\n";

  /** None that ends several subscriptions without naming them: Redis does that in no order. */
  private static final List<String> COMMANDS =
      List.of(
          "subscribe a",
          "subscribe a b a",
          "subscribe",
          "unsubscribe a",
          "unsubscribe b a c",
          "psubscribe a*",
          "punsubscribe",
          "punsubscribe x",
          "ssubscribe a",
          "sunsubscribe",
          "sunsubscribe a b",
          "publish z m",
          "spublish z m",
          "publish z",
          "ping",
          "ping x",
          "get k",
          "reset",
          "nosuch",
          "pubsub channels a*",
          "pubsub channels a b",
          "pubsub numsub a b",
          "pubsub numsub",
          "pubsub numpat",
          "pubsub shardchannels",
          "pubsub shardnumsub a",
          "pubsub",
          "pubsub x",
          "multi\r\npublish z m\r\nget k\r\nsubscribe a\r\nexec",
          "client tracking on",
          "client tracking off",
          "client tracking maybe",
          "client tracking on optin",
          "client tracking on optout noloop",
          "client tracking on optin optout",
          "client tracking on bcast",
          "client tracking on bcast optin",
          "client tracking on prefix a",
          "client tracking on bcast prefix b prefix a",
          "client tracking on bcast prefix ab",
          "client tracking on redirect 999999",
          "client tracking on redirect x",
          "client tracking on redirect",
          "client caching yes",
          "client caching no",
          "client caching x",
          "client getredir",
          "client trackinginfo",
          "client trackinginfo");

  @Test
  void randomCommands_areAnsweredAsByRedis(@TempDir Path directory) throws Exception {
    long seed = Long.getLong("seed", 1);
    SplittableRandom random = new SplittableRandom(seed);
    try (RealRedis redis = RealRedis.start(directory);
        TestServer server = new TestServer()) {
      for (int i = 0; i < 1_000; i++) {
        String stream =
            random
                .ints(12, 0, COMMANDS.size())
                .mapToObj(COMMANDS::get)
                .collect(
                    Collectors.joining(
                        "\r\n", i % 3 == 0 ? "" : "hello 3\r\n", "\r\nreset\r\nquit\r\n"));
        assertEquals(
            answers(redis.address(), stream),
            answers(server.address, stream),
            () -> "repeat with -Dseed=" + seed + "\n" + stream);
      }
    }
  }

  private static String answers(InetSocketAddress address, String stream) throws IOException {
    return ProtocolDifferentialTest.withoutGreeting(ProtocolDifferentialTest.talk(address, stream));
  }

  @Test
  void message_waitsForTheCommandsBeforeIt() throws Exception {
    try (TestServer server = new TestServer();
        RawClient listener = server.client();
        RawClient speaker = server.client()) {
      listener.call("SUBSCRIBE", "c").expect(SUBSCRIBED);
      speaker.send("HOLD k\r\nPUBLISH c 1\r\nPUBLISH c 2\r\nHOLD other\r\n");
      server.awaitHeld(2);
      listener.call("PING").expect(RawClient.array("pong", ""));
      server.answer(0, "done");
      listener.expect(RawClient.array("message", "c", "1") + RawClient.array("message", "c", "2"));
      server.answer(0, "done");
    }
  }

  @ParameterizedTest
  @CsvSource({"pubsub 1mb 0 0, 1000", "pubsub 0 1mb 1, 1000", "pubsub 0 0 0, 4"})
  void subscriberThatDoesNotRead_isDisconnected_andOthersGoOn(String limit, long megabytesOfAll)
      throws Exception {
    try (TestServer server = new TestServer(ServerLimits.of(1_000), megabytesOfAll << 20);
        RawClient slow = server.client();
        RawClient quick = server.client();
        RawClient speaker = server.client()) {
      server.config.outputLimits = OutputLimits.DEFAULT.with(limit);
      slow.call("SUBSCRIBE", "c").expect(SUBSCRIBED);
      quick.call("SUBSCRIBE", "c").expect(SUBSCRIBED);
      String payload = "x".repeat(8_000);
      for (int i = 0; i < 1_500; i++) {
        speaker.call("PUBLISH", "c", payload).line();
        quick.expect(RawClient.array("message", "c", payload));
      }
      Services services = server.server.services();
      TestServer.await(
          () -> services.switchboard().channels().count(Channels.Kind.CHANNEL, "c") == 1);
      assertEquals(1, services.frontMetrics().connectionsClosedOutput.getCount());
      quick.call("PING").expect(RawClient.array("pong", ""));
    }
  }

  @Test
  void subscriber_isListedAsOne_andNeverIdle() throws Exception {
    try (TestServer server = new TestServer();
        RawClient listener = server.client();
        RawClient idle = server.client()) {
      listener.call("SUBSCRIBE", "c").expect(SUBSCRIBED);
      String listed = idle.call("CLIENT", "LIST", "TYPE", "pubsub").bulk();
      assertTrue(listed.matches(".* flags=P db=0 sub=1 psub=0 ssub=0 .*\n"), listed);
      server.config.idleTimeoutMillis = 1;
      idle.expectClosed();
      listener.call("PING").expect(RawClient.array("pong", ""));
    }
  }

  @Test
  void changeDuringARead_isToldAfterItsReply() throws Exception {
    try (TestServer server = new TestServer();
        RawClient client = tracking(server)) {
      client.call("PEEK", "k");
      server.awaitHeld(1);
      server.notices.listener.onChanged(new Key(new byte[] {'k'}), null);
      server.answer(0, "old");
      client.expect("$3\r\nold\r\n" + INVALIDATED);
    }
  }

  @Test
  void ownWrite_isToldAfterItsReply_alsoIfWordFromAnOwnerComesFirst() throws Exception {
    try (TestServer server = new TestServer();
        RawClient client = tracking(server)) {
      client.send("GET k\r\nHOLD k\r\n").expect("_\r\n");
      server.awaitHeld(1);
      server.notices.listener.onChanged(new Key(new byte[] {'k'}), null);
      server.answer(0, "done");
      client.expect("$4\r\ndone\r\n" + INVALIDATED);
    }
  }

  @Test
  void ownWrite_isToldWithItsReply_withoutWordFromOwners() throws Exception {
    try (TestServer server = new TestServer();
        RawClient client = tracking(server)) {
      client.send("GET k\r\nSET k v\r\n").expect("_\r\n+OK\r\n" + INVALIDATED);
    }
  }

  @Test
  void keysForWhichThereIsNoRoom_areInvalidated_andNothingStaysOfAClientThatLeaves()
      throws Exception {
    try (TestServer server = new TestServer(ServerLimits.of(1_000), 1 << 20)) {
      try (RawClient client = tracking(server)) {
        client.call("GET", "k").expect("_\r\n");
        client.send(
            IntStream.range(0, 3_000)
                .mapToObj(i -> " k" + i)
                .collect(Collectors.joining("", "EXISTS", "\r\n")));
        client.expect(":0\r\n" + INVALIDATED);
      }
      TestServer.await(() ->
          server
              .server
              .services()
              .switchboard()
              .trackers()
              .counts()
              .equals(new Trackers.Counts(0, 0, 0, 0)));
    }
  }

  @Test
  void keysBeyondTheLimit_areInvalidated_alsoWhenItIsLowered() throws Exception {
    try (TestServer server = new TestServer();
        RawClient client = tracking(server)) {
      server.config.trackingTableMaxKeys = 2;
      client.send("EXISTS k a b\r\n").expect(":0\r\n" + INVALIDATED);

      server.config.trackingTableMaxKeys = 1;
      server.server.services().switchboard().trackers().evict();

      client.expect(INVALIDATED.replace("k", "a"));
      client.send("SET b v\r\n").expect("+OK\r\n" + INVALIDATED.replace("k", "b"));
    }
  }

  @Test
  void messagesAndTrackedReadsThatWaitForAPeer_holdUpNoOtherCommand() throws Exception {
    try (TestServer server = new TestServer();
        RawClient client = tracking(server)) {
      server.notices.silent = true;
      client.send("PUBLISH c m\r\n".repeat(50) + "EXISTS k\r\n".repeat(50) + "HOLD other\r\n");
      server.awaitHeld(1);
    }
  }

  @Test
  void commandThatBlocks_holdsBackNoInvalidation() throws Exception {
    try (TestServer server = new TestServer();
        RawClient client = tracking(server)) {
      client.send("GET k\r\nHOLD a\r\nSELECT 0\r\nHOLD b\r\n").expect("_\r\n");
      server.awaitHeld(2);
      server.notices.listener.onChanged(new Key(new byte[] {'k'}), null);
      client.expect(INVALIDATED);
      server.answer(0, "a");
      server.answer(0, "b");
    }
  }

  private static RawClient tracking(TestServer server) throws IOException {
    return server
        .client()
        .send("CLIENT REPLY SKIP\r\nHELLO 3\r\nCLIENT TRACKING ON\r\n")
        .expect("+OK\r\n");
  }
}
