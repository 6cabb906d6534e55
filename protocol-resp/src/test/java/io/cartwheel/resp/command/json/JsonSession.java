package io.cartwheel.resp.command.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.protocol.RespEncoder;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs commands in UTF-8 on a {@link Console}, and shows their replies on one line. */
final class JsonSession {
  final Console console;

  JsonSession(int protocolVersion) {
    console = new Console(protocolVersion);
  }

  String run(String... words) {
    return shown(
        console.reply(Stream.of(words).map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new)));
  }

  /** Each line is a command, an arrow, and the reply. */
  void expect(String transcript) {
    for (String line : transcript.lines().toList()) {
      String[] sides = line.split(" +-> ", 2);
      assertEquals(sides[1], run(sides[0].split(" ", -1)), sides[0]);
    }
  }

  private static String shown(Reply reply) {
    return switch (reply) {
      case Reply.Array array ->
          array.items().stream().map(JsonSession::shown).collect(Collectors.joining(" ", "(", ")"));
      case Reply.Bulk bulk -> new String(bulk.bytes(), UTF_8);
      case Reply.Null _ -> "nil";
      default -> new String(RespEncoder.encode(reply, 3), UTF_8).strip();
    };
  }
}
