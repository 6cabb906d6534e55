package io.cartwheel.conformance.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.TestNode;

/** Links the clusters "east" and "west" directly, with commands that all releases know. */
final class NearSites {
  private static final int SITE_PORT_OFFSET = 3_000;

  private NearSites() {}

  /** From the node's next start on. */
  static TestNode asSite(String name, TestNode node) {
    return node.with(
        "site.name=" + name, "site.secret=shared", "site.port=" + (node.port() + SITE_PORT_OFFSET));
  }

  /** Returns once west, which must be empty, is filled. */
  static void link(TestNode east, TestNode west) {
    String id = west.ask("RING", "SITE", "STATUS").replaceFirst("(?s).*? id=(\\w+).*", "$1");
    assertEquals("+OK", east.ask("RING", "SITE", "ADD", "west", id, siteAddress(west), "SIBLINGS"));
    assertEquals("+OK", west.ask("RING", "SITE", "JOIN", siteAddress(east), "SIBLINGS"));
    Await.until(
        "the new site is filled",
        120_000,
        () -> west.ask("RING", "SITE", "STATUS").contains("state=active local=yes"));
  }

  private static String siteAddress(TestNode node) {
    return "127.0.0.1:" + (node.port() + SITE_PORT_OFFSET);
  }
}
