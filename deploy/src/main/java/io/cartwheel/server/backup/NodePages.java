package io.cartwheel.server.backup;

import io.cartwheel.server.client.Replies;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads one node's snapshot a page ahead, so that all nodes read while the tool merges. At most one
 * request is outstanding. A failure shows only when a page is missing. For one thread.
 */
final class NodePages implements MergedRows.Pages {
  /** Nothing is asked ahead after a longer page, so the heap holds one long value of each node. */
  static final int SHORT_PAGE_BYTES = 1 << 20;

  /** The subcommands of SNAPSHOT whose replies are received later. */
  private enum Request {
    READ,
    KEEP
  }

  private final NodeLink link;
  private final String id;
  private @Nullable Request outstanding;
  private byte @Nullable [] received;
  private @Nullable IOException failure;
  private long askedNanos = System.nanoTime();

  NodePages(NodeLink link, String id) {
    this.link = link;
    this.id = id;
  }

  /** Requests the next page, unless it is here or on its way. */
  void prefetch() throws IOException {
    if (received == null && outstanding != Request.READ) {
      send(Request.READ);
    }
  }

  @Override
  public byte[] next() throws IOException {
    prefetch();
    awaitReply();
    byte[] page = received;
    if (page == null) {
      throw Objects.requireNonNull(failure);
    }
    received = null;
    if (page.length > 0 && page.length <= SHORT_PAGE_BYTES) {
      prefetch();
    }
    return page;
  }

  /** Renews the snapshot, unless the node has been asked within so many nanoseconds. */
  void keepIfSilentFor(long nanos) throws IOException {
    if (System.nanoTime() - askedNanos >= nanos) {
      send(Request.KEEP);
    }
  }

  private void send(Request request) throws IOException {
    awaitReply();
    if (failure == null) {
      link.send("SNAPSHOT", request.name(), id);
      outstanding = request;
      askedNanos = System.nanoTime();
    }
  }

  /** Must precede any other use of the link. */
  void awaitReply() {
    Request request = outstanding;
    outstanding = null;
    try {
      if (request == Request.READ) {
        received = link.exchange(node -> Replies.bytes(node.receive()));
      } else if (request == Request.KEEP) {
        link.receiveStatus();
      }
    } catch (IOException e) {
      failure = e;
    }
  }
}
