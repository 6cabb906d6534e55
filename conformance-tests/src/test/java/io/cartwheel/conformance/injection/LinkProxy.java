package io.cartwheel.conformance.injection;

import io.cartwheel.conformance.injection.DelayLine.Delay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * A wire with a switch: takes connections at one address and passes them on to another, until it is
 * told to delay bytes, to hold them back, to lose them, or to cut the connections. Threads pump;
 * safe for use by several.
 */
public final class LinkProxy implements AutoCloseable {
  /** What becomes of the bytes of one direction. */
  public enum Flow {
    /** They arrive. */
    PASSES,
    /**
     * They are held back, and arrive when it ends: what TCP makes of a network that loses packets
     * for a while. New connections stand and are as silent.
     */
    HELD,
    /** They are lost for good. Connections that have lost any are reset when it ends. */
    LOST
  }

  private static final int CONNECT_MILLIS = 2_000;

  private final InetSocketAddress at;
  private final InetSocketAddress target;
  private final InetAddress source;
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private ServerSocket listening;

  /** Has the socket as long as it runs, also once that is closed. */
  private Thread accepting;

  private Predicate<InetAddress> isAffected = dialer -> true;
  private Flow outward = Flow.PASSES;
  private Flow inward = Flow.PASSES;
  private Delay outwardDelay = Delay.NONE;
  private Delay inwardDelay = Delay.NONE;

  /** Listens at once; {@code target} is connected to for each connection that comes. */
  public LinkProxy(InetSocketAddress at, InetSocketAddress target) {
    this(at, target, InetAddress.getLoopbackAddress());
  }

  /** The target sees its connections come from {@code source}. */
  public LinkProxy(InetSocketAddress at, InetSocketAddress target, InetAddress source) {
    this.source = source;
    this.at = at;
    this.target = target;
    listen();
  }

  public int port() {
    return at.getPort();
  }

  /** Flows that are set from now on apply only to connections from these addresses. */
  public synchronized void affectOnly(Predicate<InetAddress> dialers) {
    isAffected = dialers;
  }

  private synchronized Flow flowOf(Socket dialled, Flow flow) {
    return isAffected.test(dialled.getInetAddress()) ? flow : Flow.PASSES;
  }

  /** Bytes from who dials here to the target. */
  public synchronized void outward(Flow flow) {
    outward = flow;
    connections.forEach(connection -> connection.out.change(flowOf(connection.dialled, flow)));
    resetLosers();
  }

  /** Bytes from the target to who dialled here. */
  public synchronized void inward(Flow flow) {
    inward = flow;
    connections.forEach(connection -> connection.in.change(flowOf(connection.dialled, flow)));
    resetLosers();
  }

  private void resetLosers() {
    if (outward != Flow.LOST && inward != Flow.LOST) {
      connections.stream().filter(Connection::hasLost).toList().forEach(Connection::reset);
    }
  }

  /** Bytes from who dials here take so long from now on, those that are under way too. */
  public synchronized void outward(Delay delay) {
    outwardDelay = delay;
    connections.forEach(connection -> connection.out.change(delay));
  }

  /** Bytes from the target take so long from now on, those that are under way too. */
  public synchronized void inward(Delay delay) {
    inwardDelay = delay;
    connections.forEach(connection -> connection.in.change(delay));
  }

  /** What is under way, both ways, in all connections. */
  int heldBytes() {
    return connections.stream().mapToInt(c -> c.out.heldBytes() + c.in.heldBytes()).sum();
  }

  /** Resets what stands and refuses what comes. */
  public synchronized void cut() {
    if (listening != null) {
      closeQuietly(listening);
      listening = null;
      awaitEnd(accepting);
    }
    connections.forEach(Connection::reset);
  }

  /** As at the beginning. */
  public synchronized void heal() {
    outward(Flow.PASSES);
    inward(Flow.PASSES);
    outward(Delay.NONE);
    inward(Delay.NONE);
    if (listening == null) {
      listen();
    }
  }

  @Override
  public synchronized void close() {
    cut();
  }

  private synchronized void listen() {
    try {
      ServerSocket server = new ServerSocket();
      server.setReuseAddress(true);
      server.bind(at);
      listening = server;
      accepting = start("accept " + at, () -> accept(server));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen at " + at, e);
    }
  }

  private void accept(ServerSocket server) {
    while (true) {
      try {
        Socket dialled = server.accept();
        start("connect " + at, () -> connect(server, dialled));
      } catch (IOException e) {
        // It was cut.
        return;
      }
    }
  }

  private void connect(ServerSocket server, Socket dialled) {
    Socket onward = new Socket();
    Connection connection;
    synchronized (this) {
      connection = new Connection(dialled, onward);
      connections.add(connection);
    }
    try {
      onward.bind(new InetSocketAddress(source, 0));
      onward.connect(target, CONNECT_MILLIS);
      dialled.setTcpNoDelay(true);
      onward.setTcpNoDelay(true);
    } catch (IOException e) {
      connection.reset();
      return;
    }
    synchronized (this) {
      if (listening != server) {
        connection.reset();
        return;
      }
    }
    connection.out.start("out " + at);
    connection.in.start("in " + at);
  }

  private final class Connection implements Pump.Ends {
    private final Socket dialled;
    private final Socket onward;
    private final Pump out;
    private final Pump in;
    private int ended;

    Connection(Socket dialled, Socket onward) {
      this.dialled = dialled;
      this.onward = onward;
      out = new Pump(dialled, onward, flowOf(dialled, outward), outwardDelay, this);
      in = new Pump(onward, dialled, flowOf(dialled, inward), inwardDelay, this);
    }

    boolean hasLost() {
      return out.hasLost() || in.hasLost();
    }

    @Override
    public synchronized void onEnd() {
      ended++;
      if (ended == 2) {
        connections.remove(this);
        closeQuietly(dialled);
        closeQuietly(onward);
      }
    }

    @Override
    public void onBroken() {
      reset();
    }

    void reset() {
      connections.remove(this);
      for (Socket socket : new Socket[] {dialled, onward}) {
        try {
          socket.setSoLinger(true, 0);
        } catch (IOException e) {
          // Closed already.
        }
        closeQuietly(socket);
      }
      out.breakOff();
      in.breakOff();
    }
  }

  public static Thread start(String name, Runnable work) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  private static void awaitEnd(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void closeQuietly(AutoCloseable closeable) {
    try {
      closeable.close();
    } catch (Exception e) {
      // Whatever it was, it is of no use any more.
    }
  }

  public static InetAddress loopback(int second, int third, int fourth) {
    try {
      return InetAddress.getByAddress(new byte[] {127, (byte) second, (byte) third, (byte) fourth});
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
