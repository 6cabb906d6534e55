package io.cartwheel.conformance.load;

import static io.cartwheel.conformance.load.ExcessiveCommand.MIB;
import static io.cartwheel.conformance.load.ExcessiveCommand.numbered;
import static io.cartwheel.conformance.load.ExcessiveCommand.words;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Passes the limits of {@code limits.md} on what one command or connection may ask for. Each
 * refusal must be prompt and say why.
 */
@Tag("long")
@Tag("load")
class StatedLimitsTest extends LimitsFixture {
  private static final int MAX_CLIENTS = 10_000;

  /** So many clients connect at once; the bystander takes its turn behind them. */
  private static final int ARRIVALS = 500;

  @BeforeAll
  static void start() throws IOException {
    // With the default one, these are all the keyspaces that a cluster may have.
    start(
        TestCluster.prepare(
            1,
            IntStream.range(1, 256)
                .mapToObj("cartwheel.keyspaces.\"eventual%d:\".consistency=eventual"::formatted)
                .toArray(String[]::new)));
    String field = "a".repeat(ExcessiveCommand.LONG_FIELD_BYTES);
    String numbers = "[" + "0,".repeat(299_999) + "0]";
    assertEquals(":1", gateway.ask("HSET", ExcessiveCommand.LONG_FIELD_KEY, field, "v"));
    assertEquals("+OK", gateway.ask("SET", ExcessiveCommand.TEXT_KEY, "t".repeat(3_000)));
    assertEquals("+OK", gateway.ask("JSON.SET", ExcessiveCommand.DOCUMENT_KEY, "$", numbers));
    assertEquals(
        "+OK",
        gateway.ask("JSON.SET", ExcessiveCommand.OBJECT_KEY, "$", ExcessiveCommand.largeObject()));
  }

  static Stream<ExcessiveCommand> commands() {
    return ExcessiveCommand.all();
  }

  @ParameterizedTest
  @MethodSource("commands")
  void command_isRefused_andItsConnectionGoesOn(ExcessiveCommand command) throws IOException {
    assertRefused(command.error(), client.call(command.words().get()));

    assertEquals(":0", client.ask("EXISTS", "k", "row1"));
  }

  @Test
  void siblings() throws IOException {
    String token =
        RawClient.text(RawClient.elements(client.call("GET", "eventual1:k", "CONTEXT")).getFirst());

    assertRefused(
        "100 concurrent values",
        firstError(client, 101, i -> words("SET", "eventual1:k", i, "CONTEXT", token)));
  }

  @Test
  void queuedCommands() throws IOException {
    assertEquals("+OK", client.ask("MULTI"));

    assertRefused(
        "half of clients.max-memory",
        firstError(client, 70, i -> words("SET", "k", "v".repeat(MIB))));
    assertRefused("EXECABORT", client.call("EXEC"));
  }

  @Test
  void namesAndTrackedPrefixes() throws IOException {
    String name = "n".repeat(15 * MIB);
    for (int i = 0; i < 4; i++) {
      assertEquals("+OK", connectTo(gateway).ask("CLIENT", "SETNAME", name));
    }

    for (String[] command :
        List.of(
            words("CLIENT", "SETNAME", name),
            words("HELLO", 2, "SETNAME", name),
            words("CLIENT", "SETINFO", "LIB-NAME", name),
            words("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", name),
            words("SSUBSCRIBE", name),
            words("BLPOP", numbered("k", 16_000), 0))) {
      assertRefused("half of clients.max-memory", client.call(command));
    }
    assertEquals("+OK", client.ask("CLIENT", "SETNAME", "short"));
  }

  @Test
  @Timeout(300)
  void clients_haveTenChannelsEach_andOneMoreIsRefused() throws IOException {
    List<RawClient> subscribers = List.of();
    for (int first = 2; first < MAX_CLIENTS; first += ARRIVALS) {
      subscribers = subscribe(first, Math.min(first + ARRIVALS, MAX_CLIENTS));
    }

    assertRefused("max number of clients", connectTo(gateway).read());
    assertEquals("+OK", client.ask("SET", "page", "v".repeat(MIB)));
    assertEquals(":1", client.ask("PUBLISH", "room:9999:9", "hello"));
    assertTrue(subscribers.getLast().read().contains("hello"));
  }

  private List<RawClient> subscribe(int from, int to) throws IOException {
    List<RawClient> subscribers = new ArrayList<>();
    for (int i = from; i < to; i++) {
      subscribers.add(connectTo(gateway));
      subscribers.getLast().send(words("SUBSCRIBE", numbered("room:" + i + ":", 10)));
    }
    for (RawClient subscriber : subscribers) {
      for (int count = 1; count <= 10; count++) {
        assertTrue(subscriber.read().endsWith(":" + count + "\r\n"));
      }
    }
    return subscribers;
  }

  @Test
  void announcedArgument_andInlineCommand() throws IOException {
    RawClient inline = connectTo(gateway);

    client.sendRaw(("*1\r\n$" + (512 * MIB + 1) + "\r\n").getBytes(ISO_8859_1));
    inline.sendRaw("x".repeat(80 << 10).getBytes(ISO_8859_1));

    assertRefused("invalid bulk length", client.read());
    assertRefused("too big inline request", inline.read());
    assertTrue(client.isClosedByServer() && inline.isClosedByServer());
  }

  @Test
  void unprocessedInput() throws IOException {
    set("client-query-buffer-limit", "1mb");

    client.sendRaw(("*1\r\n$" + 2 * MIB + "\r\n" + "v".repeat(MIB + 1)).getBytes(ISO_8859_1));

    assertTrue(client.isClosedByServer());
    assertTrue(gateway.log().contains("than client-query-buffer-limit"));
  }

  @Test
  void unreadReplies() throws IOException {
    set("clients.stall-timeout", "2s");
    assertEquals("+OK", client.ask("SET", "page", "v".repeat(MIB)));
    int logged = gateway.log().length();

    for (int i = 0; i < 100; i++) {
      client.send("GET", "page");
    }

    Await.until(
        "the disconnect", PROMPT_MILLIS, () -> gateway.log().indexOf("does not read", logged) >= 0);
    assertTrue(client.isClosedByServer());
  }

  @Test
  void idleTime() throws IOException {
    set("timeout", "2");

    assertTrue(client.isClosedByServer());
  }

  @Test
  void unreadMonitorOutput() throws IOException {
    RawClient monitor = connectTo(gateway);
    assertEquals("+OK", monitor.ask("MONITOR"));

    for (int i = 0; i < 3_000; i++) {
      assertEquals(":0", client.ask("PUBLISH", "nobody", "v".repeat(10_000)));
    }

    assertTrue(monitor.isClosedByServer());
  }

  /** A limit of 128 MB would take a million keys. */
  @Test
  void collectedReply() throws IOException {
    for (int i = 0; i < 40; i++) {
      assertEquals("+OK", client.ask("SET", "name" + i + "n".repeat(60_000), "v"));
    }
    set("clients.max-memory", "2mb");

    assertRefused("three quarters of clients.max-memory", client.call("KEYS", "name*"));
  }

  @Test
  void scriptCache_evictsTheOldest() throws IOException {
    String padding = " --" + "x".repeat(250_000);
    String oldest = RawClient.text(client.call("SCRIPT", "LOAD", "return 0" + padding));
    for (int i = 1; i < 70; i++) {
      assertTrue(client.call("SCRIPT", "LOAD", "return " + i + padding).startsWith("$40"));
    }

    assertRefused("NOSCRIPT", client.call("EVALSHA", oldest, "0"));
  }

  @Test
  void allLibraries() throws IOException {
    String code = "--" + "x".repeat(250_000);

    assertRefused(
        "all libraries together",
        firstError(
            client, 40, i -> words("FUNCTION", "LOAD", ExcessiveCommand.library("f" + i, code))));
    assertEquals("+OK", client.ask("FUNCTION", "FLUSH"));
  }

  @Test
  void keyspaces() throws IOException {
    RawClient admin = connectTo(member);

    assertRefused(
        "at most 256 bytes", admin.call("RING", "KEYSPACE", "SET", "p".repeat(257), "R", "1"));
    assertRefused("from 1 to 32", admin.call("RING", "KEYSPACE", "SET", "p", "N", "33"));
    assertRefused(
        "at most 256 keyspaces", admin.call("RING", "KEYSPACE", "SET", "p", "DEFAULT-TTL", "1h"));
  }

  @Test
  void httpRequests() throws IOException {
    assertEquals("400", statusOf("GET /" + "u".repeat(17 << 10) + " HTTP/1.1\r\n\r\n"));
    assertEquals("400", statusOf("GET / HTTP/1.1\r\nX: " + "h".repeat(33 << 10) + "\r\n\r\n"));
    assertEquals("413", statusOf("POST / HTTP/1.1\r\nContent-Length: " + (257 << 10) + "\r\n\r\n"));
  }

  @Test
  void httpConnections() throws IOException {
    Socket oldest = connectToHttp();
    for (int i = 0; i < 64; i++) {
      connectToHttp();
    }

    assertEquals(-1, oldest.getInputStream().read());
  }

  private String statusOf(String request) throws IOException {
    Socket socket = connectToHttp();
    socket.getOutputStream().write(request.getBytes(ISO_8859_1));
    return new String(socket.getInputStream().readNBytes(12), ISO_8859_1).substring(9);
  }
}
