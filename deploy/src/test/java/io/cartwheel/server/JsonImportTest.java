package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.server.client.LoggedCommand;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.migration.dialect.Dialect;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the translated JSON commands of a source do at a node. */
class JsonImportTest extends BackupFixture {
  private static void replay(RedisConnection node, String version, String line) throws IOException {
    List<byte[]> words = Stream.of(line.split(" ")).map(word -> word.getBytes(ISO_8859_1)).toList();
    node.call(Dialect.translate(new LoggedCommand(words, false), version).words().toArray());
  }

  @Test
  void emptiedDocument_staysWithItsExpiry_onlyBeforeRedis8() throws IOException {
    RedisConnection node = node();
    run(node, "JSON.MSET map $ {\"a\":1} list $ [1,2] new $ [1] whole $ [1]");
    run(node, "PEXPIREAT map 9000000000123");

    replay(node, "7.4.2", "JSON.DEL map $.a");
    replay(node, "7.4.2", "JSON.ARRPOP list FORMAT EXPAND $");
    replay(node, "", "JSON.FORGET list [0]");
    replay(node, "7.4.2", "JSON.DEL whole $");
    replay(node, "7.4.2", "JSON.DEL none $.a");
    replay(node, "8.0.0", "JSON.DEL new $[0]");

    assertEquals("[{}, [], null, null, null]", ask(node, "JSON.MGET map list whole none new ."));
    assertEquals("9000000000123", ask(node, "PEXPIRETIME map"));
    assertEquals("-1", ask(node, "PEXPIRETIME list"));
  }
}
