package io.cartwheel.conformance.load;

import static io.cartwheel.conformance.load.ExcessiveCommand.numbered;
import static io.cartwheel.conformance.load.ExcessiveCommand.words;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Passes the memory of a transaction with each command that {@code limits.md} names under "Large
 * removals" and "Transactional keys at gateways".
 */
@Tag("long")
@Tag("load")
class TransactionLimitsTest extends LimitsFixture {
  private static final int ELEMENTS = 60_000;
  private static final int PER_COMMAND = 2_000;

  /** Half of the elements exceed the 128 MB of a transaction. */
  private static final String PADDING = "v".repeat(5_000);

  @BeforeAll
  static void start() throws IOException {
    start(TestCluster.prepare(1, "cartwheel.keyspaces.\"eventual:\".consistency=eventual"));
    try (RawClient filler = new RawClient(gateway.port(), PROMPT_MILLIS)) {
      for (int from = 0; from < ELEMENTS; from += PER_COMMAND) {
        List<String> names =
            IntStream.range(from, from + PER_COMMAND)
                .mapToObj(TransactionLimitsTest::element)
                .toList();
        for (String list : List.of("list", "trimmed", "eventual:{list}")) {
          assertEquals(":" + (from + PER_COMMAND), filler.ask(words("RPUSH", list, names)));
        }
        assertEquals(
            ":" + PER_COMMAND,
            filler.ask(
                words(
                    "ZADD",
                    "ranking",
                    names.stream().flatMap(name -> Stream.of("0", name)).toList())));
      }
    }
  }

  private static String element(int number) {
    return "%05d%s".formatted(number, PADDING);
  }

  static Stream<Named<String[]>> refused() {
    List<String> keys = numbered("absent", 400_000);
    return Stream.of(
            words("ZREMRANGEBYRANK", "ranking", 0, ELEMENTS / 2),
            words("ZREMRANGEBYLEX", "ranking", "-", "[" + ELEMENTS / 2),
            words("ZPOPMIN", "ranking", ELEMENTS / 2),
            words("LPOP", "list", ELEMENTS / 2),
            words("ZUNIONSTORE", "copy", 1, "ranking"),
            words("RENAME", "list", "copy"),
            words("COPY", "list", "copy"),
            words("LINSERT", "list", "BEFORE", element(ELEMENTS - 1), "v"),
            words(
                "EVAL",
                "return redis.call('LTRIM', KEYS[1], ARGV[1], -1)",
                1,
                "list",
                ELEMENTS / 2),
            words("SADD", "copy", keys),
            words("MSET", "copy", "v", keys))
        .map(command -> Named.of(command[0], command));
  }

  @ParameterizedTest
  @MethodSource("refused")
  void command_isRefused_andChangesNothing(String[] command) throws IOException {
    assertRefused("transaction.max-memory", client.call(command));
    assertUnchanged();
  }

  @Test
  void trimInAMulti_isRefused() throws IOException {
    assertEquals("+OK", client.ask("MULTI"));
    assertEquals("+QUEUED", client.ask(words("LTRIM", "list", ELEMENTS / 2, -1)));
    assertEquals("+QUEUED", client.ask("SET", "copy", "v"));

    assertRefused("transaction.max-memory", client.call("EXEC"));
    assertUnchanged();
  }

  private void assertUnchanged() throws IOException {
    assertEquals(":" + ELEMENTS, client.ask("LLEN", "list"));
    assertEquals(":" + ELEMENTS, client.ask("ZCARD", "ranking"));
    assertEquals(":0", client.ask("EXISTS", "copy"));
  }

  @Test
  void loneTrim_takesSeveralTransactions() throws IOException {
    assertEquals("+OK", client.ask(words("LTRIM", "trimmed", ELEMENTS / 2, -1)));

    assertEquals(element(ELEMENTS / 2), RawClient.text(client.call("LINDEX", "trimmed", "0")));
  }

  @Test
  @Timeout(200)
  void renameOfAnEventualKey_takesSeveralSteps() throws IOException {
    // This is no refusal: it copies 300 MB.
    try (RawClient patient = new RawClient(gateway.port(), 5 * PROMPT_MILLIS)) {
      assertEquals("+OK", patient.ask("RENAME", "eventual:{list}", "eventual:{list}2"));
    }
    assertEquals(":" + ELEMENTS, client.ask("LLEN", "eventual:{list}2"));
    assertEquals(":0", client.ask("EXISTS", "eventual:{list}"));
  }
}
