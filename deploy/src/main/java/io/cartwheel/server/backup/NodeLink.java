package io.cartwheel.server.backup;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.OutdatedNodeException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.support.Address;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A tool's connection to one node. A failure that may pass is a {@link RetryException}. */
final class NodeLink implements Closeable {
  /** Longer than the longest hold. */
  private static final int REPLY_MILLIS = 15_000;

  /**
   * The answer to SNAPSHOT STATUS, and to each step.
   *
   * @param salvaged the only partitions that are not filled, if the node has named them
   */
  record Status(
      String name,
      String clusterId,
      boolean isFilled,
      @Nullable Set<Long> salvaged,
      List<String> reachable,
      String recoveredRecords,
      long nowMillis) {
    static Status of(Reply reply) throws IOException {
      Map<String, String> pairs = Replies.pairs(Replies.text(reply)).get(0);
      String reachable = pairs.getOrDefault("reachable", "");
      String salvaged = pairs.get("salvaged");
      return new Status(
          pairs.getOrDefault("name", ""),
          pairs.getOrDefault("cluster-id", ""),
          "yes".equals(pairs.get("filled")),
          salvaged == null
              ? null
              : Stream.of(salvaged.split(",", -1))
                  .filter(number -> !number.isEmpty())
                  .map(Long::valueOf)
                  .collect(Collectors.toSet()),
          reachable.isEmpty() ? List.of() : List.of(reachable.split(",", -1)),
          pairs.getOrDefault("recovered-records", ""),
          Long.parseLong(pairs.getOrDefault("now-ms", "0")));
    }

    boolean isFilledIn(long partition) {
      return isFilled || (salvaged != null && !salvaged.contains(partition));
    }
  }

  @FunctionalInterface
  interface Exchange<T> {
    T with(RedisConnection connection) throws IOException;
  }

  private final String label;
  private final RedisConnection connection;

  private NodeLink(String label, RedisConnection connection) {
    this.label = label;
    this.connection = connection;
  }

  static NodeLink connect(ServerUrl url) throws IOException {
    String label = "the node at " + new Address(url.host(), url.port());
    try {
      return new NodeLink(label, RedisConnection.connect(url, REPLY_MILLIS));
    } catch (IOException e) {
      throw failure(label, e);
    }
  }

  <T> T exchange(Exchange<T> exchange) throws IOException {
    try {
      return exchange.with(connection);
    } catch (IOException e) {
      if (!(e instanceof ErrorReplyException)) {
        // A late answer must not be taken for that of the next command.
        connection.close();
      }
      throw failure(label, e);
    }
  }

  private static IOException failure(String label, IOException cause) {
    if (cause instanceof ErrorReplyException error) {
      String text = label + " answers: " + error.withoutArguments();
      return error.isTransient() ? new RetryException(text) : new IOException(text);
    } else if (cause instanceof OutdatedNodeException) {
      return new IOException(label + ": " + cause.getMessage(), cause);
    }
    IOException reason = cause instanceof LinkException link ? link.reason() : cause;
    return new RetryException(label + " does not answer (" + FailureText.of(reason) + ")");
  }

  Reply call(Object... words) throws IOException {
    return exchange(node -> node.call(words));
  }

  Status status() throws IOException {
    return Status.of(call("SNAPSHOT", "STATUS"));
  }

  /** A failure shows when the answer is to be received. */
  void send(Object... words) throws IOException {
    try {
      connection.send(words);
      connection.flush();
    } catch (LinkException e) {
      connection.close();
    }
  }

  /** Sends a command that ends with a page, unless the node takes no data for too long. */
  void sendInPieces(List<?> head, ByteWriter page, int maxPieceBytes) throws IOException {
    List<Object> words = new ArrayList<>(head);
    for (int at = 0, end; at < page.size(); at = end) {
      end = at + Math.min(maxPieceBytes, page.size() - at);
      words.add(Arrays.copyOfRange(page.buffer(), at, end));
    }
    // A socket has no timeout for writes.
    CompletableFuture<Boolean> isSent =
        new CompletableFuture<Boolean>().completeOnTimeout(false, REPLY_MILLIS, MILLISECONDS);
    CompletableFuture<Void> _ = isSent.thenAccept(this::abortUnless);
    try {
      connection.send(words);
      connection.flush();
    } catch (LinkException e) {
      abort();
      throw failure(label, e);
    } finally {
      isSent.complete(true);
    }
  }

  private void abortUnless(boolean isSent) {
    try {
      if (!isSent) {
        abort();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** As {@link RedisConnection#abort}. */
  void abort() throws IOException {
    connection.abort();
  }

  /** The next answer. Any error is a {@link RetryException}, since commands may still work. */
  Reply receiveOrRetry() throws IOException {
    try {
      return Replies.checked(connection.receive());
    } catch (IOException e) {
      abort();
      throw new RetryException(String.valueOf(failure(label, e).getMessage()));
    }
  }

  Status receiveStatus() throws IOException {
    return exchange(node -> Status.of(node.receive()));
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
