package io.cartwheel.server.console;

import io.cartwheel.resp.server.LocalClient;
import io.cartwheel.resp.server.RespServer;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.http.HttpException;
import io.cartwheel.server.http.Request;
import io.cartwheel.server.http.Visitor;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Runs the console's commands as a client of this node, with the rights of a request's user. */
record RespPort(RespServer server) {
  private static final int TIMEOUT_MILLIS =
      (int) TimeUnit.SECONDS.toMillis(Waiting.TIMEOUT_SECONDS);

  /** What is done with a connection. */
  interface Work<T> {
    T run(RedisConnection client) throws IOException;
  }

  /** Connects as the user of a request. Any error reply ends the request, and is shown. */
  <T> T use(Request request, int database, Work<T> work) {
    Visitor visitor = request.visitor();
    // Browsing must not push the applications' commands out of the slow log and the hot keys.
    LocalClient user =
        new LocalClient(visitor.account(), "console", visitor.address(), /* isProfiled= */ false);
    ServerUrl self =
        ServerUrl.ofThisNode(
            server.services().facts().respPort(),
            timeoutMillis -> server.connect(user, timeoutMillis));
    try (RedisConnection client = RedisConnection.connect(self, TIMEOUT_MILLIS)) {
      if (database != 0) {
        Preview.whole(client, "SELECT", database);
      }
      return work.run(client);
    } catch (ErrorReplyException e) {
      throw new HttpException(e.text().startsWith("NOPERM") ? 403 : 502, e.text());
    } catch (IOException e) {
      throw new HttpException(502, "the node cannot run the command: " + e.getMessage());
    }
  }
}
