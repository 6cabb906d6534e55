package io.cartwheel.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cartwheel.server.client.FakeRedis;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class NodePagesTest {
  private final List<String> requests = new CopyOnWriteArrayList<>();

  private FakeRedis node(String keepReply, String... pages) throws IOException {
    Iterator<String> left = List.of(pages).iterator();
    return new FakeRedis(words -> {
      if (!words.get(0).equals("SNAPSHOT")) {
        return "+OK";
      }
      requests.add(words.get(1));
      if (words.get(1).equals("KEEP")) {
        return keepReply;
      }
      String page = left.next();
      return "$" + page.length() + "\r\n" + page;
    });
  }

  @Test
  void nextPageIsAskedAhead_exceptAfterALongPageAndTheLast() throws IOException {
    try (FakeRedis node = node("", "a", "b", "x".repeat(NodePages.SHORT_PAGE_BYTES + 1), "c", "");
        NodeLink link = NodeLink.connect(node.url())) {
      NodePages pages = new NodePages(link, "id");
      List<Integer> ahead = new ArrayList<>();

      for (int taken = 1; taken <= 5; taken++) {
        pages.next();
        pages.awaitReply();
        ahead.add(requests.size() - taken);
      }

      assertEquals(List.of(1, 1, 0, 1, 0), ahead);
    }
  }

  @Test
  void renewals_loseNoPage() throws IOException {
    try (FakeRedis node = node("+name=n", "a", "b", "");
        NodeLink link = NodeLink.connect(node.url())) {
      NodePages pages = new NodePages(link, "id");

      for (String expected : List.of("a", "b", "")) {
        pages.keepIfSilentFor(0);
        assertEquals(expected, new String(pages.next(), UTF_8));
      }

      pages.awaitReply();
      assertEquals(List.of("KEEP", "READ", "READ", "KEEP", "READ", "KEEP"), requests);
    }
  }

  @Test
  void failedRenewal_showsAtTheFirstMissingPage() throws IOException {
    try (FakeRedis node = node("-TRYAGAIN expired", "a");
        NodeLink link = NodeLink.connect(node.url())) {
      NodePages pages = new NodePages(link, "id");
      pages.prefetch();
      pages.keepIfSilentFor(0);

      assertEquals(1, pages.next().length);
      assertThrows(RetryException.class, pages::next);
    }
  }
}
