package io.cartwheel.server.console;

import io.cartwheel.resp.command.ServerConfig;
import io.cartwheel.server.http.Credentials;
import io.cartwheel.server.http.HttpException;
import io.cartwheel.server.http.Request;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.TimeUnit;

/** This node's port for clients, through which the console runs commands. */
record RespPort(InetSocketAddress address, ServerConfig config) {
  private static final int TIMEOUT_MILLIS =
      (int) TimeUnit.SECONDS.toMillis(Waiting.TIMEOUT_SECONDS);

  /** What is done with a connection. */
  interface Work<T> {
    T run(RespClient client) throws IOException;
  }

  /** Connects as the user of a request. Any error reply ends the request, and is shown. */
  <T> T use(Request request, int database, Work<T> work) {
    try (Socket socket = new Socket()) {
      socket.connect(address, TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      RespClient client = new RespClient(socket.getInputStream(), socket.getOutputStream());
      Credentials credentials = request.credentials();
      // Without a password of the node, credentials are those of a proxy in front of it.
      if (credentials != null && config.passwordRequired()) {
        client.call("AUTH", credentials.user(), credentials.password());
      }
      client.call("CLIENT", "SETNAME", "console");
      if (database != 0) {
        client.call("SELECT", database);
      }
      return work.run(client);
    } catch (IOException e) {
      throw new HttpException(502, "the node's port for clients fails: " + e.getMessage());
    }
  }
}
