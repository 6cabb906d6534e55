package io.cartwheel.conformance.load;

import static io.cartwheel.conformance.load.ExcessiveCommand.MIB;
import static io.cartwheel.conformance.load.ExcessiveCommand.numbered;
import static io.cartwheel.conformance.load.ExcessiveCommand.words;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCertificates;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.resp.command.ScriptCache;
import io.cartwheel.server.tls.LocalAuthority;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Passes the limits of {@code limits.md} that take much data, many clients or time to reach. Where
 * a limit refuses nothing, the work must be divided, shortened or delayed as the manual says.
 */
@Tag("long")
@Tag("load")
class WorkLimitsTest extends LimitsFixture {
  /** A scan's page does not end among names of one hash, so it can exceed 10,000 by a little. */
  private static final int MAX_PAGE = 10_100;

  private static int tlsPort;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    LocalAuthority authority = TestCertificates.write(directory, List.of("localhost"));
    TestCluster prepared =
        TestCluster.prepare(1, "cartwheel.keyspaces.\"eventual:\".consistency=eventual");
    tlsPort = prepared.node(0).port() + TestNode.TLS_PORT_OFFSET;
    prepared.node(0).withTls(authority).with("tls-cluster=no");
    start(prepared);
  }

  private static List<String> pairs(String prefix, int count) {
    return numbered(prefix, count).stream().flatMap(name -> Stream.of(name, "v")).toList();
  }

  private static List<String> elementsAt(int index, String reply) {
    return RawClient.elements(RawClient.elements(reply).get(index));
  }

  private static void assertBetween(long least, long most, long actual) {
    assertTrue(least <= actual && actual <= most, actual + " is not in " + least + ".." + most);
  }

  private String exec(List<String[]> commands) throws IOException {
    assertEquals("+OK", client.ask("MULTI"));
    for (String[] command : commands) {
      assertEquals("+QUEUED", client.ask(command));
    }
    return client.call("EXEC");
  }

  @Test
  void bloomLayers() throws IOException {
    String key = "eventual:filter";
    assertEquals("+OK", client.ask(words("BF.RESERVE", key, 0.01, 1, "EXPANSION", 1)));
    assertFalse(client.call(words("BF.MADD", key, numbered("first", 990))).contains("-"));

    // Such tiny layers take many items for known ones, which then add no layer.
    assertRefused("1000 layers", firstError(client, 10_000, i -> words("BF.ADD", key, i)));
    assertEquals(":1", client.ask("BF.EXISTS", key, "first0"));
  }

  @Test
  void repliesOfAMultiAcrossSlots() throws IOException {
    assertEquals("+OK", client.ask("SET", "page", "v".repeat(MIB)));
    List<String[]> commands = new ArrayList<>(Collections.nCopies(70, words("GET", "page")));
    commands.add(words("SET", "written", "v"));

    assertRefused("too large for one step", exec(commands));
    assertEquals(":0", client.ask("EXISTS", "written"));
  }

  @Test
  void jsonRepliesOfATransaction() throws IOException {
    assertEquals("+OK", client.ask("JSON.SET", "document", "$", "[" + "0,".repeat(9_999) + "0]"));
    String[] eighteenMegabytes = words("JSON.GET", "document", "INDENT", " ".repeat(900), "$");

    List<String> replies = RawClient.elements(exec(Collections.nCopies(3, eighteenMegabytes)));

    assertRefused("by more than 32 MB", replies.getLast());
  }

  @Test
  void usersAndFunctionsTogether() throws IOException {
    String pattern = "~" + "k".repeat(MIB);
    String code = "--" + "x".repeat(250_000);

    assertRefused(
        "no room", firstError(client, 65, i -> words("ACL", "SETUSER", "user" + i, pattern)));
    assertRefused(
        "no room",
        firstError(
            client, 6, i -> words("FUNCTION", "LOAD", ExcessiveCommand.library("f" + i, code))));

    assertTrue(client.ask(words("ACL", "DELUSER", numbered("user", 65))).startsWith(":"));
    assertEquals("$1 g", client.ask("FUNCTION", "LOAD", ExcessiveCommand.library("g", code)));
  }

  @Test
  void keysAwaitedAtACoordinator() throws IOException {
    List<String> streams = numbered("eventual:awaited", 16_000);
    List<String> ids = Collections.nCopies(streams.size(), "0");

    assertRefused(
        "too many keys to block on: a member",
        client.call(words("XREAD", "BLOCK", 0, "STREAMS", streams, ids)));
  }

  @Test
  void flushes() throws IOException {
    List<RawClient> flushers = new ArrayList<>();
    for (int i = 0; i < 1_024; i++) {
      flushers.add(connectTo(gateway));
      assertEquals("+OK", flushers.getLast().ask("SELECT", "1"));
    }
    // These keys keep the first flush under way until the last one has arrived.
    assertEquals("+OK", client.ask("SELECT", "1"));
    assertEquals("+OK", client.ask(words("MSET", pairs("eventual:", 20_000))));
    for (RawClient flusher : flushers) {
      flusher.send("FLUSHDB");
    }
    Await.until(
        "the flushes", PROMPT_MILLIS, () -> figure(gateway, "flushes_in_progress") == 1_024);

    assertRefused("BUSY 1024 flushes", client.call("FLUSHDB"));

    assertFalse(member.ask("RING", "FLUSH", "STOP").startsWith("-"));
    Await.until("their end", PROMPT_MILLIS, () -> figure(gateway, "flushes_in_progress") == 0);
  }

  @Test
  void runningScripts_letFurtherOnesWait() throws IOException {
    set("busy-reply-threshold", "0");
    List<RawClient> callers = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      callers.add(connectTo(gateway));
    }
    client.send("EVAL", "redis.call('SET', KEYS[1], 0) while true do end", "2", "calls", "other");
    String tooLongForAStep = "for i = 1, 200000 do end return redis.call('INCR', KEYS[1])";

    for (RawClient caller : callers) {
      caller.send("EVAL", tooLongForAStep, "2", "calls", "other");
    }
    Await.until("the kill", PROMPT_MILLIS, () -> gateway.ask("SCRIPT", "KILL").equals("+OK"));

    assertRefused("killed", client.read());
    assertEquals(numbered(":", 301).stream().skip(1).collect(toSet()), repliesOf(callers));
  }

  private static Set<String> repliesOf(List<RawClient> clients) throws IOException {
    List<String> replies = new ArrayList<>();
    for (RawClient one : clients) {
      replies.add(RawClient.shown(one.read()));
    }
    return Set.copyOf(replies);
  }

  @Test
  void scriptsOfEval_areEvicted() throws IOException {
    List<String> shas = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      String source = "return " + i + " --" + "x".repeat(250_000);
      assertEquals(":" + i, client.ask("EVAL", source, "0"));
      shas.addFirst(ScriptCache.sha1(source.getBytes(ISO_8859_1)));
    }

    List<String> known = RawClient.elements(client.call(words("SCRIPT", "EXISTS", shas)));

    // 16 of these fit into the cluster's cache, and as many among the node's recent scripts.
    assertBetween(1, 32, Collections.frequency(known, ":1\r\n"));
    assertRefused("NOSCRIPT", client.call("EVALSHA", shas.get(known.indexOf(":0\r\n")), "0"));
  }

  @Test
  void logOfAScript_isCutShort() throws IOException {
    String script =
        "for i = 1, 1000 do redis.log(redis.LOG_WARNING, 'z' .. i .. string.rep('z', 2000)) end return 1";

    assertEquals(":1", client.ask("EVAL", script, "0"));

    Await.until("the lines", PROMPT_MILLIS, () -> loggedByScripts().size() >= 16);
    assertEquals(
        Collections.nCopies(16, 1_024), loggedByScripts().stream().map(String::length).toList());
  }

  private static List<String> loggedByScripts() {
    return (gateway.log() + member.log())
        .lines()
        .filter(line -> line.contains("script: z"))
        .map(line -> line.replaceFirst(".*script: ", ""))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 65})
  void retryingWatch_thatFallsSilent_holdsNoWriterOff(int keys) throws IOException {
    RawClient writer = connectTo(gateway);

    for (int attempt = 0; attempt < 5; attempt++) {
      assertEquals("+OK", client.ask(words("WATCH", numbered("busy", keys))));
      assertEquals("+OK", writer.ask("SET", "busy0", "writer" + attempt));
      assertEquals("*-1\r\n", exec(List.<String[]>of(words("SET", "busy0", "watcher"))));
    }
  }

  @Test
  void moreChangesThanOneStep_takeSeveral_andAScanReturnsAPart() throws IOException {
    String set = "eventual:{set}";

    assertEquals(":33000", client.ask(words("SADD", set, numbered("m", 33_000))));
    assertEquals(":1", client.ask("COPY", set, set + "copy"));

    assertEquals(":33000", client.ask("SCARD", set + "copy"));
    assertBetween(
        1, MAX_PAGE, elementsAt(1, client.call("SSCAN", set, "0", "COUNT", "30000")).size());
  }

  @Test
  void moreReadsThanOneStep_takeATransaction_andALongPopSeveralSteps() throws IOException {
    String list = "eventual:list";
    assertEquals(":132000", client.ask(words("RPUSH", list, Collections.nCopies(132_000, "v"))));

    assertEquals(
        ":132000", client.ask("EVAL", "return #redis.call('LRANGE', KEYS[1], 0, -1)", "1", list));
    assertEquals(9_000, RawClient.elements(client.call("LPOP", list, "9000")).size());
  }

  @Test
  void longMset_runsKeyByKey_andAScanReturnsAPart() throws IOException {
    assertEquals("+OK", client.ask("SELECT", "2"));

    assertEquals("+OK", client.ask(words("MSET", pairs("eventual:", 12_000))));

    assertEquals(":12000", client.ask("DBSIZE"));
    assertBetween(1, MAX_PAGE, elementsAt(1, client.call("SCAN", "0", "COUNT", "11000")).size());
  }

  @Test
  void streamReads_returnAPart() throws IOException {
    String stream = "eventual:stream";
    String fill = "for i = 1, 17000 do redis.call('XADD', KEYS[1], '*', 'f', 'v') end return 1";
    assertEquals(":1", client.ask("EVAL", fill, "1", stream));
    assertEquals("+OK", client.ask("XGROUP", "CREATE", stream, "group", "0"));
    String[] groupRead = words("XREADGROUP", "GROUP", "group", "first", "STREAMS", stream, ">");

    assertEquals(16_384, entriesIn(client.call("XREAD", "STREAMS", stream, "0")));
    assertEquals(16_384, entriesIn(client.call(groupRead)));
    assertEquals(17_000 - 16_384, entriesIn(client.call(groupRead)));
    String claimed =
        client.call(words("XAUTOCLAIM", stream, "group", "next", 0, 0, "COUNT", 17_000));
    assertBetween(1, 16_384, elementsAt(1, claimed).size());
  }

  private static int entriesIn(String readOfOneStream) {
    return elementsAt(1, RawClient.elements(readOfOneStream).getFirst()).size();
  }

  @Test
  void stalledTlsHandshakes_andHttpRequest() throws Exception {
    long startNanos = System.nanoTime();
    Socket http = connectToHttp();
    http.getOutputStream().write("GET /health/live HTTP/1.1\r\n".getBytes(ISO_8859_1));
    List<Socket> handshakes = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      handshakes.add(connectTo(tlsPort));
      // A handshake record's header, without the 200 bytes that it announces.
      handshakes.getLast().getOutputStream().write(new byte[] {22, 3, 1, 0, (byte) 200});
    }

    try (RawClient complete = member.connect(PROMPT_MILLIS)) {
      assertEquals("+PONG", complete.ask("PING"));
    }
    for (Socket handshake : handshakes) {
      assertBetween(10, 25, secondsUntilClosed(handshake, startNanos));
    }
    assertBetween(40, 55, secondsUntilClosed(http, startNanos));
  }

  private static long secondsUntilClosed(Socket socket, long startNanos) throws IOException {
    socket.setSoTimeout(2 * PROMPT_MILLIS);
    socket.getInputStream().readAllBytes();
    return Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
  }
}
