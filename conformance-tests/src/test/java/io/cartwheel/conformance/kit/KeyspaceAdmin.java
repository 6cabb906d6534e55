package io.cartwheel.conformance.kit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

/** {@code RING KEYSPACE SET}, as an operator uses it. */
public final class KeyspaceAdmin {
  private KeyspaceAdmin() {}

  /** Returns once all nodes are done with the change. */
  public static void set(List<TestNode> nodes, String prefix, String setting, String value) {
    assertEquals("+OK", nodes.get(0).ask("RING", "KEYSPACE", "SET", prefix, setting, value));
    awaitDone(nodes, prefix);
  }

  public static void awaitDone(List<TestNode> nodes, String prefix) {
    for (TestNode node : nodes) {
      Await.until(
          "the change of " + prefix + " is done",
          180_000,
          () ->
              node.ask("RING", "KEYSPACE", "STATUS")
                  .matches("(?s)(?!.*step=(?!done)).*step=done.*"));
    }
  }
}
