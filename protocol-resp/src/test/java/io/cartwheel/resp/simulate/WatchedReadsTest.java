package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.ring.Consistency;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every way of reading a watched key reports the version that WATCH has seen. */
@Tag("slow")
class WatchedReadsTest extends GatewayFixture {
  private static final List<String> WRITES =
      List.of(
          "DEL k",
          "SET k v",
          "INCR k",
          "SETRANGE k 300000 v",
          "JSON.SET k $ [1]",
          "HSET k f 1",
          "HSET k f 1 g 2\r\nHPEXPIRE k 1 FIELDS 1 g",
          "RPUSH k a",
          "SADD k a",
          "ZADD k 1 a",
          "XADD k * f 1");

  private static final List<String> READS =
      List.of(
          "EXISTS k other",
          "MGET other k k",
          "TOUCH k other",
          "JSON.MGET k other $[0]",
          "PFCOUNT k other",
          "LCS k other LEN",
          "SUNION k other",
          "ZUNION 2 k other",
          "XREAD STREAMS k other 0 0",
          "GETRANGE k 0 1",
          "HLEN k",
          "TYPE k");

  @ParameterizedTest
  @EnumSource(names = {"EVENTUAL", "TRANSACTIONAL", "LINEARIZABLE"})
  void read_isNoChange(Consistency level) {
    start(3, level);
    List<InlineClient> clients = List.of(at(member(0)), at(startGateway()));
    List<String> aborted = new ArrayList<>();

    for (String write : WRITES) {
      sendAll(clients.getFirst(), "DEL k\r\n" + write);
      // The field has expired, and its removal, which is a change, is over.
      pass(write.contains("HPEXPIRE") ? 30_000 : 100);
      for (InlineClient client : clients) {
        for (String read : READS) {
          if (!sendAll(client, "WATCH k\r\n" + read + "\r\nMULTI\r\nEXEC").endsWith("+OK *0")) {
            aborted.add(write + ", " + read);
          }
        }
      }
    }

    assertEquals(List.of(), aborted);
  }

  private static String sendAll(InlineClient client, String commands) {
    String replies = client.send(commands + "\r\nPING").reply();
    while (!replies.endsWith("+PONG")) {
      replies += " " + client.reply();
    }
    return replies.replace("+PONG", "").strip();
  }
}
