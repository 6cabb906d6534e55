package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Report;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client of the cluster for requests that are safe to repeat. It sends each again until the
 * cluster gives a definite answer, however long a quorum or disk space is lacking.
 */
final class PatientClient implements Closeable {
  private final Supplier<ServerUrl> node;
  private final Report report;
  private @Nullable RedisConnection connection;
  private List<? extends List<?>> request = List.of();

  PatientClient(Supplier<ServerUrl> node, Report report) {
    this.node = node;
    this.report = report;
  }

  Reply ask(Object... words) throws IOException {
    send(List.of(List.of(words)));
    return receive();
  }

  /** Sends the commands of one request; {@link #receive} must come next. */
  void send(List<? extends List<?>> commands) throws IOException {
    request = commands;
    try {
      if (connection != null) {
        transmit(connection);
      }
    } catch (LinkException e) {
      disconnect();
    }
  }

  /** The first error among the request's replies, else the last reply. */
  Reply receive() throws IOException {
    boolean transmitsAgain = false;
    for (Retries retries = new Retries(); ; retries.pause()) {
      Retries.checkCancelled();
      try {
        if (connection == null) {
          connection = RedisConnection.open(node.get());
          transmit(connection);
        } else if (transmitsAgain) {
          transmit(connection);
        }
        Reply reply = readReplies(connection);
        if (!(reply instanceof Reply.Error error && mayPass(error))) {
          report.resumes(this);
          return reply;
        }
        report.waits(this, "the cluster answers: " + error.text());
        transmitsAgain = true;
      } catch (LinkException | ErrorReplyException e) {
        report.waits(this, String.valueOf(e.getMessage()));
        disconnect();
      }
    }
  }

  private void transmit(RedisConnection to) throws IOException {
    for (List<?> command : request) {
      to.send(command);
    }
    to.flush();
  }

  private Reply readReplies(RedisConnection from) throws IOException {
    Reply result = Reply.OK;
    for (int i = 0; i < request.size(); i++) {
      Reply reply = from.receive();
      result = result instanceof Reply.Error ? result : reply;
    }
    return result;
  }

  private static boolean mayPass(Reply.Error reply) {
    ErrorReplyException error =
        new ErrorReplyException(reply.text().replaceFirst("^EXECABORT .*because of: ", ""));
    return error.isTransient() || error.code().equals("MISCONF");
  }

  private void disconnect() throws IOException {
    RedisConnection open = connection;
    connection = null;
    if (open != null) {
      open.close();
    }
  }

  @Override
  public void close() throws IOException {
    report.resumes(this);
    disconnect();
  }
}
