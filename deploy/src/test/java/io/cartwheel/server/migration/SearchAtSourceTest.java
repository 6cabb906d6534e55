package io.cartwheel.server.migration;

import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.command.catalogue.Commands;
import io.cartwheel.resp.command.script.PooledThreads;
import io.cartwheel.server.client.FakeRedis;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A source with a search module, which the Redis of the other tests lacks. */
class SearchAtSourceTest {
  private static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text;
  }

  private static List<String> warningsOf(String statistics) throws IOException {
    List<String> warnings = new ArrayList<>();
    try (FakeRedis source =
            new FakeRedis(words ->
                switch (String.join(" ", words)) {
                  case "INFO" -> bulk("uptime_in_seconds:3600000\r\n");
                  case "INFO commandstats" -> statistics;
                  case "FT._LIST" -> "*2\r\n+llmcache\r\n+hidden";
                  case "FT.INFO llmcache" ->
                      "*4\r\n+index_name\r\n+llmcache\r\n+index_definition\r\n*4\r\n+key_type\r\n+HASH\r\n+prefixes\r\n*1\r\n+llm:";
                  case "COMMAND INFO bgrewrite" -> "*1\r\n*3\r\n+bgrewrite\r\n:1\r\n*1\r\n+admin";
                  case "PING" -> "+PONG";
                  default -> "-ERR unknown command";
                });
        FakeRedis cluster =
            new FakeRedis(words ->
                List.of("INFO", "PING").contains(words.getFirst())
                    ? bulk("")
                    : "-ERR unknown command")) {
      ImportHost host =
          new ImportHost(
              cluster::url, Commands.forNode(new PooledThreads()).table(), Path.of(""), () -> true);
      new Compatibility(host, warnings::add).check(source.url());
    }
    return warnings;
  }

  @Test
  void indexesAndMissingCommands_areNamed_butNotThoseOfOperators() throws IOException {
    String statistics =
        Stream.of(
                "get:calls=9",
                "client|list:calls=1",
                "xnack:calls=88",
                "FT.SEARCH:calls=1204311",
                "FT._LIST:calls=2",
                "bgrewrite:calls=1",
                "vadd:calls=0")
            .map(line -> "cmdstat_" + line + ",usec=1\r\n")
            .collect(Collectors.joining());

    assertLinesMatch(
        List.of(
            "the source's settings were not compared.*",
            "in 41 days, the source's clients have used commands that Cartwheel lacks: FT.SEARCH (calls: 1,204,311), XNACK (calls: 88)",
            ".* not copied: hidden, llmcache \\(llm:\\*\\);.*"),
        warningsOf(bulk(statistics)));
  }

  @Test
  void hiddenStatistics_areNotTakenForAnEmptyList() throws IOException {
    assertTrue(warningsOf("-NOPERM no").toString().contains("it hides INFO commandstats"));
  }
}
