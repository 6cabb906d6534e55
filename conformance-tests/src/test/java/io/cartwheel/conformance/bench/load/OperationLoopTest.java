package io.cartwheel.conformance.bench.load;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@NullMarked
@Timeout(60)
class OperationLoopTest {
  private static final Step SET = Step.write(Step.STATUS, "SET");
  private static final Step GET = Step.read(Step.bytes(1), "GET");
  private static final Step EXEC = Step.write(Step.values(2), "EXEC");
  private static final Step WAIT = Step.read(Step.atLeast(1), "WAIT");

  /** Runs one operation against a server that has a fixed reply to each command. */
  private static Outcome run(Map<String, String> replies, List<List<Step>> operation)
      throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.startVirtualThread(() -> serve(listener, replies));
      Target target = new Target(listener.getLocalPort(), List.of(WAIT));
      return OperationLoop.run(target, 1, (_, _) -> operation, 0);
    }
  }

  /** Hangs up at a command for which it has no reply. */
  private static void serve(ServerSocket listener, Map<String, String> replies) {
    try (Socket socket = listener.accept()) {
      BufferedReader in =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (Character.isLetter(line.charAt(0))) {
          String reply = replies.get(line);
          if (reply == null) {
            return;
          }
          socket.getOutputStream().write((reply + "\r\n").getBytes(US_ASCII));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void assertFailsWith(String failure, Outcome outcome) {
    assertEquals(0, outcome.completed());
    assertEquals(Map.of(failure, 1L), outcome.failures());
  }

  @Test
  void operationOfTwoRoundTrips_countsOnce() throws IOException {
    Outcome outcome =
        run(
            Map.of("GET", "$1\r\nx", "SET", "+OK", "WAIT", ":1"),
            List.of(List.of(GET), List.of(SET)));

    assertEquals(1, outcome.completed());
    assertEquals(Map.of(), outcome.failures());
  }

  @Test
  void read_isNotConfirmed() throws IOException {
    assertEquals(1, run(Map.of("GET", "$1\r\nx"), List.of(List.of(GET))).completed());
  }

  @Test
  void writeThatNoReplicaConfirms_doesNotCount() throws IOException {
    assertFailsWith(
        "wrong reply to WAIT", run(Map.of("SET", "+OK", "WAIT", ":0"), List.of(List.of(SET))));
  }

  @Test
  void missInTheFirstRoundTrip_spoilsTheOperation() throws IOException {
    Outcome outcome =
        run(Map.of("GET", "$-1", "SET", "+OK", "WAIT", ":1"), List.of(List.of(GET), List.of(SET)));

    assertFailsWith("wrong reply to GET", outcome);
    assertFalse(outcome.hasErrorReplies());
  }

  @Test
  void errorWithinAnArray_doesNotCount() throws IOException {
    Outcome outcome =
        run(Map.of("EXEC", "*3\r\n:1\r\n-ERR no\r\n:1", "WAIT", ":1"), List.of(List.of(EXEC)));

    assertFailsWith("ERR no", outcome);
    assertTrue(outcome.hasErrorReplies());
  }

  @Test
  void lostConnection_doesNotCount() throws IOException {
    assertFailsWith("the connection was closed", run(Map.of(), List.of(List.of(GET))));
  }
}
