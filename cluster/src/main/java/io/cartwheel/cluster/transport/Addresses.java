package io.cartwheel.cluster.transport;

import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the machines behind {@code host:port}. Names are looked up on separate threads, because
 * that may take long; numeric addresses are answered at once.
 */
final class Addresses implements AutoCloseable {
  /** Looks up a host name; may take long. */
  interface Resolver {
    InetAddress[] resolve(String host) throws UnknownHostException;
  }

  /** How many names are looked up at a time: one that hangs must not hold up all others. */
  private static final int THREADS = 4;

  /** How many names may wait; beyond that a lookup fails, and is retried with the next dial. */
  private static final int MAX_WAITING = 1024;

  private static final int MAX_PORT = 65_535;

  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          THREADS,
          THREADS,
          10,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(MAX_WAITING),
          new DefaultThreadFactory("cartwheel-names", true));

  private final Resolver resolver;

  Addresses(Resolver resolver) {
    this.resolver = resolver;
    threads.allowCoreThreadTimeOut(true);
  }

  /**
   * @param done told on {@code where}, or on the caller's thread, of all addresses; or of none, and
   *     of what is wrong
   */
  void find(
      String hostAndPort,
      Executor where,
      BiConsumer<List<InetSocketAddress>, @Nullable String> done) {
    int port = portOf(hostAndPort);
    if (port < 0) {
      done.accept(List.of(), "it is not host:port");
      return;
    }
    String host = hostOf(hostAndPort);
    byte[] number = NetUtil.createByteArrayFromIpAddressString(host);
    if (number != null) {
      try {
        done.accept(List.of(new InetSocketAddress(InetAddress.getByAddress(number), port)), null);
      } catch (UnknownHostException e) {
        throw new IllegalStateException("an address of " + number.length + " bytes", e);
      }
      return;
    }
    try {
      threads.execute(() -> lookUp(host, port, where, done));
    } catch (RejectedExecutionException e) {
      done.accept(List.of(), "too many names are being looked up");
    }
  }

  private void lookUp(
      String host,
      int port,
      Executor where,
      BiConsumer<List<InetSocketAddress>, @Nullable String> done) {
    try {
      List<InetSocketAddress> found =
          Arrays.stream(resolver.resolve(host))
              .distinct()
              .map(address -> new InetSocketAddress(address, port))
              .toList();
      where.execute(() -> done.accept(found, null));
    } catch (UnknownHostException e) {
      where.execute(() -> done.accept(List.of(), "unknown host"));
    }
  }

  /** Whether this is {@code host:port} with a host that has to be looked up. */
  static boolean isHostName(String hostAndPort) {
    return portOf(hostAndPort) > 0
        && NetUtil.createByteArrayFromIpAddressString(hostOf(hostAndPort)) == null;
  }

  /** The port; -1 if this is not {@code host:port}. */
  static int portOf(String hostAndPort) {
    int colon = hostAndPort.lastIndexOf(':');
    try {
      int port = colon < 1 ? -1 : Integer.parseInt(hostAndPort.substring(colon + 1));
      return port < 1 || port > MAX_PORT ? -1 : port;
    } catch (NumberFormatException e) {
      return -1;
    }
  }

  private static String hostOf(String hostAndPort) {
    String host = hostAndPort.substring(0, hostAndPort.lastIndexOf(':'));
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
