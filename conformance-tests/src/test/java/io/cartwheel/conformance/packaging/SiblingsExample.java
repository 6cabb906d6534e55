package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The README's example: two concurrent writes become siblings, and a third merges them. */
final class SiblingsExample {
  private SiblingsExample() {}

  /** Each node is given by the options with which {@code redis-cli} connects to it. */
  static void run(Network network, String first, String second, String third) throws Exception {
    String script =
        """
        a="redis-cli %s" b="redis-cli %s" c="redis-cli %s"
        $a SET basket book
        token=$($a GET basket CONTEXT | head -n 1)
        $a SET basket book,pen CONTEXT "$token"
        $c SET basket book,lamp CONTEXT "$token"
        $b GET basket | tail -n +2 | sort
        token=$($b GET basket | head -n 1)
        $b SET basket book,lamp,pen CONTEXT "$token"
        $a GET basket
        """;
    assertEquals(
        "OK\nOK\nOK\nbook,lamp\nbook,pen\nOK\nbook,lamp,pen",
        network.shell(script.formatted(first, second, third)));
  }
}
