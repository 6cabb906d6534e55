package io.cartwheel.server.kubernetes;

import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ReportedKeyspaces;
import io.cartwheel.server.client.ReportedState;
import io.cartwheel.server.client.StopRefusal;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@link PodNode} by way of RING commands, on a connection that is made anew after a failure. */
public final class ConnectedNode implements PodNode {
  /** Connects to the node, and logs in. */
  public interface Connector {
    NodeClient connect() throws IOException;
  }

  private interface Exchange<T> {
    T with(NodeClient node) throws IOException;
  }

  private final Connector connector;
  private @Nullable NodeClient client;

  public ConnectedNode(Connector connector) {
    this.connector = connector;
  }

  @Override
  public Status status() throws IOException {
    return run(node ->
        new Status(
            ReportedState.ofInfo(node.text("INFO", "ring")),
            members(node.text("RING", "NODES")),
            ReportedKeyspaces.read(node).all().stream().mapToInt(Keyspace::n).max().orElse(1)));
  }

  private static List<Seat> members(String nodes) {
    return Replies.pairs(nodes).stream()
        .filter(line -> !"waiting".equals(line.get("status")))
        .map(line ->
            new Seat(
                line.getOrDefault("name", ""),
                "yes".equals(line.get("self")),
                "leaving".equals(line.get("status"))))
        .toList();
  }

  @Override
  public @Nullable String obstacleToStopping() throws IOException {
    String refusal = refusalOf("OKTOSTOP", StopRefusal.CODE);
    return refusal.isEmpty() || StopRefusal.isPermanent(refusal) ? null : withoutCode(refusal);
  }

  @Override
  public void drain() throws IOException {
    run(node -> node.text("RING", "DRAIN"));
  }

  @Override
  public void undrain() throws IOException {
    run(node -> node.text("RING", "UNDRAIN"));
  }

  @Override
  public @Nullable String retire() throws IOException {
    String refusal = refusalOf("RETIRE", "ERR");
    return refusal.isEmpty() ? null : withoutCode(refusal);
  }

  @Override
  public String progress() throws IOException {
    String transfers = run(node -> node.text("RING", "TRANSFERS"));
    return transfers.substring(transfers.lastIndexOf('\n') + 1);
  }

  /** The subcommand's error if it has this code; empty for OK. */
  private String refusalOf(String subcommand, String code) throws IOException {
    return run(node -> {
      try {
        node.text("RING", subcommand);
        return "";
      } catch (ErrorReplyException error) {
        if (error.code().equals(code)) {
          return error.text();
        }
        throw error;
      }
    });
  }

  private static String withoutCode(String error) {
    return error.substring(error.indexOf(' ') + 1);
  }

  private <T> T run(Exchange<T> exchange) throws IOException {
    NodeClient node = client != null ? client : connector.connect();
    client = null;
    try {
      T answer = exchange.with(node);
      client = node;
      return answer;
    } finally {
      if (client == null) {
        node.close();
      }
    }
  }
}
