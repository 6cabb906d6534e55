package io.cartwheel.server.client;

import io.cartwheel.resp.protocol.Reply;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A connection to one node, for commands whose replies are text. An error reply throws {@link
 * ErrorReplyException}. No message names the node, because the callers do. Not thread-safe.
 */
public final class NodeClient implements Closeable {
  private static final int REPLY_MILLIS = 10_000;

  private final RedisConnection connection;

  private NodeClient(RedisConnection connection) {
    this.connection = connection;
  }

  /** The same with a user, or over TLS. */
  public static NodeClient connect(ServerUrl url) throws IOException {
    try {
      return new NodeClient(RedisConnection.connect(url, REPLY_MILLIS));
    } catch (LinkException e) {
      throw e.reason();
    }
  }

  /** Sends a command, and returns its reply with a line for each item. */
  public String text(String... words) throws IOException {
    return String.join("\n", items(words));
  }

  /** Sends a command, and returns the items of its reply; nested arrays are flattened. */
  public List<String> items(String... words) throws IOException {
    Reply reply = reply(words);
    List<String> items = new ArrayList<>();
    if (!Replies.isNull(reply)) {
      flatten(reply, items);
    }
    return items;
  }

  /** Sends a command, and returns its reply as it is. */
  public Reply reply(String... words) throws IOException {
    try {
      connection.send(List.of(words));
      return Replies.checked(connection.receive());
    } catch (LinkException e) {
      throw e.reason();
    }
  }

  private static void flatten(Reply reply, List<String> items) throws IOException {
    if (reply instanceof Reply.Array array) {
      for (Reply item : array.items()) {
        flatten(item, items);
      }
    } else if (reply instanceof Reply.Int number) {
      items.add(Long.toString(number.value()));
    } else {
      items.add(Replies.isNull(reply) ? "" : Replies.text(reply).stripTrailing());
    }
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
