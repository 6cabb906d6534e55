package io.cartwheel.server.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.TooLargeException;
import io.cartwheel.resp.server.LocalConnection;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * One connection, for one thread. Commands are buffered until a reply is asked for. A broken
 * connection throws {@link LinkException}.
 */
public final class RedisConnection implements Closeable {
  /** The longest string that Redis accepts by default. */
  public static final int MAX_STRING_BYTES = 512 << 20;

  private static final int CONNECT_MILLIS = 10_000;

  /** A Redis can be busy for many seconds with the deletion of a large key. */
  private static final int REPLY_MILLIS = 60_000;

  private static final int BUFFER_BYTES = 64 << 10;
  private static final byte[] LINE_END = {'\r', '\n'};

  @FunctionalInterface
  private interface Reading<T> {
    T read() throws IOException;
  }

  @FunctionalInterface
  private interface Step {
    void run(RedisConnection connection) throws IOException;
  }

  private final ServerUrl url;
  private final Closeable link;
  private final Closeable belowTls;
  private final RespInput in;
  private final OutputStream out;
  private final Map<Integer, ErrorReplyException> refusedDatabases = new HashMap<>();
  private int database;
  private volatile @Nullable KeepAlive keepAlive;

  private RedisConnection(
      ServerUrl url, InputStream in, OutputStream out, Closeable link, Closeable belowTls) {
    this.url = url;
    this.link = link;
    this.belowTls = belowTls;
    this.in = new RespInput(in);
    this.out = new BufferedOutputStream(out, BUFFER_BYTES);
  }

  /**
   * Connects, logs in, and checks that the server takes commands from this client.
   *
   * @throws ErrorReplyException if it does not; the message names the server
   */
  public static RedisConnection open(ServerUrl url) throws IOException {
    return open(url, REPLY_MILLIS);
  }

  /** The same, with another limit on the time to wait for a reply. */
  public static RedisConnection open(ServerUrl url, int replyMillis) throws IOException {
    try {
      return connect(url, replyMillis).closedUnless(connection -> connection.call("PING"));
    } catch (ErrorReplyException e) {
      throw new ErrorReplyException(e.text() + " (from " + url + ")");
    }
  }

  /** As {@link #open(ServerUrl)}, for a connection that may be idle beyond the server's timeout. */
  public static RedisConnection openKeptAlive(ServerUrl url) throws IOException {
    RedisConnection connection = open(url);
    KeepAlive started = new KeepAlive(() -> tryEmptyLine(url), connection::sendEmptyLine);
    connection.keepAlive = started;
    started.start();
    return connection;
  }

  /** A proxy may take an empty line for a protocol error, so a spare connection tries it first. */
  private static void tryEmptyLine(ServerUrl url) throws IOException {
    try (RedisConnection spare = open(url)) {
      spare.sendEmptyLine();
      spare.call("PING");
    }
  }

  /** Connects, and logs in if the URL has a password. */
  public static RedisConnection connect(ServerUrl url, int replyMillis) throws IOException {
    if (url.inProcess() == null) {
      return dial(url, replyMillis).closedUnless(RedisConnection::logIn);
    }
    try {
      LocalConnection local = url.inProcess().connect(replyMillis);
      return new RedisConnection(url, local.input(), local.output(), local, local);
    } catch (IOException e) {
      throw new LinkException(url, e);
    }
  }

  private RedisConnection closedUnless(Step succeeds) throws IOException {
    try {
      succeeds.run(this);
      return this;
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /**
   * The JDK checks one name in a handshake, so a second name takes a second connection. The
   * likelier name goes first, because a server logs and counts each failed handshake.
   */
  private static RedisConnection dial(ServerUrl url, int replyMillis) throws IOException {
    String alias = url.tlsAlias();
    if (alias == null) {
      return dial(url, url.host(), replyMillis);
    }
    boolean isAliasFirst = url.hasIpAddress();
    try {
      return dial(url, isAliasFirst ? alias : url.host(), replyMillis);
    } catch (LinkException first) {
      if (!(first.reason() instanceof SSLException)) {
        throw first;
      }
      try {
        return dial(url, isAliasFirst ? url.host() : alias, replyMillis);
      } catch (LinkException second) {
        // The user is told what is wrong with the server's own name.
        throw isAliasFirst ? second : first;
      }
    }
  }

  private static RedisConnection dial(ServerUrl url, String tlsName, int replyMillis)
      throws IOException {
    Socket socket = new Socket();
    try {
      socket.connect(new InetSocketAddress(url.host(), url.port()), CONNECT_MILLIS);
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(CONNECT_MILLIS);
      Socket ready = url.usesTls() ? withTls(socket, url, tlsName) : socket;
      ready.setSoTimeout(replyMillis);
      return new RedisConnection(
          url, ready.getInputStream(), ready.getOutputStream(), ready, socket);
    } catch (IOException e) {
      socket.close();
      throw new LinkException(url, e);
    }
  }

  /** Checks that the server's certificate is for this name. */
  private static Socket withTls(Socket plain, ServerUrl url, String name) throws IOException {
    SSLSocketFactory factory =
        url.tls() != null ? url.tls() : (SSLSocketFactory) SSLSocketFactory.getDefault();
    SSLSocket socket = (SSLSocket) factory.createSocket(plain, name, url.port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  private void logIn() throws IOException {
    String user = url.user();
    String password = url.password();
    if (password != null) {
      Reply reply = user == null ? ask("AUTH", password) : ask("AUTH", user, password);
      // An error for an unknown command quotes the password, or the start of a long one.
      if (reply instanceof Reply.Error error) {
        throw new ErrorReplyException(new ErrorReplyException(error.text()).withoutArguments());
      }
    }
  }

  public ServerUrl url() {
    return url;
  }

  public int database() {
    return database;
  }

  /**
   * Changes the database, unless it is the current one. No replies may be outstanding then.
   *
   * @throws ErrorReplyException if the server has no such database
   */
  public void select(int number) throws IOException {
    if (number != database && !refusedDatabases.containsKey(number)) {
      try {
        call("SELECT", number);
        database = number;
      } catch (ErrorReplyException e) {
        if (!e.concernsOneKey()) {
          throw e;
        }
        refusedDatabases.put(number, e);
      }
    }
    ErrorReplyException refusal = refusedDatabases.get(number);
    if (refusal != null) {
      throw refusal;
    }
  }

  /** A word is a byte array, or anything whose {@code toString} gives its text. */
  public void send(Object... words) throws IOException {
    send(Arrays.asList(words));
  }

  public synchronized void send(List<?> words) throws IOException {
    try {
      writeHead('*', words.size());
      for (Object word : words) {
        byte[] bytes = word instanceof byte[] raw ? raw : word.toString().getBytes(UTF_8);
        writeHead('$', bytes.length);
        out.write(bytes);
        out.write(LINE_END);
      }
    } catch (IOException e) {
      throw new LinkException(url, e);
    }
  }

  /** May be called by any thread; the lock keeps the line out of a half-written command. */
  private synchronized void sendEmptyLine() throws IOException {
    out.write(LINE_END);
    out.flush();
  }

  private void writeHead(char type, int length) throws IOException {
    out.write(type);
    out.write(Integer.toString(length).getBytes(US_ASCII));
    out.write(LINE_END);
  }

  /** Sends what is buffered. Another thread may be waiting in {@link #receivePush} meanwhile. */
  public void flush() throws IOException {
    try {
      out.flush();
    } catch (IOException e) {
      throw new LinkException(url, e);
    }
  }

  /** The next reply, which may be an error. */
  public Reply receive() throws IOException {
    return receive(MAX_STRING_BYTES);
  }

  /** As {@link RespInput#read(int)}. */
  public Reply receive(int maxBytes) throws IOException {
    flush();
    return guarded(() -> in.read(maxBytes));
  }

  /** The next reply, as a builder makes it. */
  public <T> T receive(ValueBuilder<T> builder) throws IOException {
    flush();
    return guarded(() -> in.read(builder));
  }

  /** The next message of a subscribed connection. */
  public Reply receivePush() throws IOException {
    return guarded(() -> in.read(MAX_STRING_BYTES));
  }

  /** As {@link RespInput#arrayLength}. */
  public long receiveArrayLength() throws IOException {
    flush();
    return guarded(in::arrayLength);
  }

  /** As {@link RespInput#lineAfterKeepAlives}. */
  public String receiveLine() throws IOException {
    flush();
    return guarded(in::lineAfterKeepAlives);
  }

  /** As {@link RespInput#bytes}. Another thread may send meanwhile. */
  public int receiveBytes(byte[] into, int offset, int maxLength) throws IOException {
    return guarded(() -> in.bytes(into, offset, maxLength));
  }

  private <T> T guarded(Reading<T> reading) throws IOException {
    try {
      return reading.read();
    } catch (TooLargeException | ErrorReplyException e) {
      throw e;
    } catch (IOException e) {
      throw new LinkException(url, e);
    }
  }

  /** Sends a command and returns its reply, which may be an error. */
  public Reply ask(Object... words) throws IOException {
    send(words);
    return receive();
  }

  /** The same, but throws {@link ErrorReplyException} for an error. */
  public Reply call(Object... words) throws IOException {
    return Replies.checked(ask(words));
  }

  /** Pipelines the commands, reads all their replies, and returns the first error, if any. */
  public @Nullable ErrorReplyException firstErrorOf(List<List<?>> commands) throws IOException {
    for (List<?> command : commands) {
      send(command);
    }
    ErrorReplyException first = null;
    for (int i = 0; i < commands.size(); i++) {
      if (receive() instanceof Reply.Error error && first == null) {
        first = new ErrorReplyException(error.text());
      }
    }
    return first;
  }

  /**
   * Breaks the connection, and with it a write that waits for a frozen server. Closing TLS would
   * wait for that write. May be called by any thread.
   */
  public void abort() throws IOException {
    belowTls.close();
  }

  /** May be called by any thread, and ends a read that is waiting. */
  @Override
  public void close() throws IOException {
    KeepAlive running = keepAlive;
    if (running != null) {
      running.stop();
    }
    link.close();
  }
}
