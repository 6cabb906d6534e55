package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.WAIT_MILLIS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.conformance.injection.LinkProxy;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.NullMarked;

/**
 * A proxy as hosted services have one: its clients stay connected while their server is replaced.
 */
@NullMarked
final class RedisProxy implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
  private final RealRedis redis;
  private final Set<Session> sessions = ConcurrentHashMap.newKeySet();
  private volatile ToIntFunction<List<String>> route;
  private volatile boolean dropsNotifications;
  private String fatalCommand = "";
  private int commandsUntilFailover;

  RedisProxy(RealRedis redis) throws IOException {
    this.redis = redis;
    this.route = words -> redis.port();
    LinkProxy.start("proxy", this::accept);
  }

  String url() {
    return "redis://127.0.0.1:" + listener.getLocalPort();
  }

  /** Chooses the port of each command's server. */
  void route(ToIntFunction<List<String>> ports) {
    route = ports;
  }

  void dropNotifications() {
    dropsNotifications = true;
  }

  /** Restarts the Redis with what it has saved, like a failover to a replica that lags. */
  synchronized void failOver() throws IOException, InterruptedException {
    redis.restart();
    Await.quietly(
        "the Redis serves",
        WAIT_MILLIS,
        () -> {
          try (RawClient client = new RawClient(redis.port())) {
            return client.ask("DBSIZE").startsWith(":");
          }
        });
    for (Session session : sessions) {
      session.disconnectServers();
    }
  }

  /** Fails over once the Redis has acknowledged so many commands of this name. */
  synchronized void failOverAfter(String command, int count) {
    fatalCommand = command;
    commandsUntilFailover = count;
  }

  void disconnectClients() throws IOException {
    for (Session session : sessions) {
      session.client.close();
    }
  }

  private void accept() {
    try {
      while (true) {
        Session session = new Session(listener.accept());
        sessions.add(session);
        LinkProxy.start("proxy-session", session::serve);
      }
    } catch (IOException closed) { // The test has ended.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    disconnectClients();
  }

  private final class Session {
    private final Socket client;
    private final Map<Integer, RawClient> servers = new ConcurrentHashMap<>();

    /** The latest SELECT and PSUBSCRIBE, which a new server gets first. */
    private final Map<String, String[]> setUp = new LinkedHashMap<>();

    Session(Socket client) {
      this.client = client;
    }

    void serve() {
      Closeable upstream = this::disconnectServers;
      try (client;
          upstream) {
        client.setTcpNoDelay(true);
        InputStream in = new BufferedInputStream(client.getInputStream());
        while (true) {
          forward(readCommand(in));
        }
      } catch (IOException | InterruptedException gone) {
        sessions.remove(this);
      }
    }

    private void forward(String[] words) throws IOException, InterruptedException {
      RawClient server;
      String reply;
      synchronized (RedisProxy.this) {
        server = serverAt(route.applyAsInt(List.of(words)));
        server.send(words);
        if (isSubscribed()) {
          return;
        }
        reply = server.read();
        if (words[0].equals(fatalCommand) && --commandsUntilFailover == 0) {
          failOver();
        }
      }
      write(reply);
      if (words[0].matches("SELECT|PSUBSCRIBE")) {
        setUp.put(words[0], words);
        relayIfSubscribed(server);
      }
    }

    private boolean isSubscribed() {
      return setUp.containsKey("PSUBSCRIBE");
    }

    private RawClient serverAt(int port) throws IOException {
      RawClient server = servers.get(port);
      if (server == null) {
        server = new RawClient(port, 0);
        servers.put(port, server);
        for (String[] command : setUp.values()) {
          server.call(command);
        }
        relayIfSubscribed(server);
      }
      return server;
    }

    private void relayIfSubscribed(RawClient server) {
      if (isSubscribed()) {
        LinkProxy.start("proxy-pushes", () -> relay(server));
      }
    }

    private void relay(RawClient server) {
      try {
        while (true) {
          String push = server.read();
          if (!(dropsNotifications && push.contains("pmessage"))) {
            write(push);
          }
        }
      } catch (IOException gone) { // The client's next command subscribes again.
      }
    }

    private synchronized void write(String wire) throws IOException {
      client.getOutputStream().write(wire.getBytes(ISO_8859_1));
    }

    void disconnectServers() throws IOException {
      for (RawClient server : servers.values()) {
        server.close();
      }
      servers.clear();
    }
  }

  private static String[] readCommand(InputStream in) throws IOException {
    String[] words = new String[readLength(in)];
    for (int i = 0; i < words.length; i++) {
      words[i] = new String(in.readNBytes(readLength(in)), ISO_8859_1);
    }
    return words;
  }

  /** Skips empty lines, which end a word or keep a connection alive. */
  private static int readLength(InputStream in) throws IOException {
    StringBuilder digits = new StringBuilder();
    for (int next = in.read(); next != '\n' || digits.isEmpty(); next = in.read()) {
      if (next < 0) {
        throw new EOFException();
      } else if (Character.isDigit(next)) {
        digits.append((char) next);
      }
    }
    return Integer.parseInt(digits.toString());
  }
}
