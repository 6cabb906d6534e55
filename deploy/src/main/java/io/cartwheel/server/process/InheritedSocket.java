package io.cartwheel.server.process;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.cartwheel.cluster.transport.loop.Io;
import io.cartwheel.server.settings.BindAddress;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import io.netty.channel.Channel;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * A listening socket that stays open while a node restarts, so that clients wait instead of being
 * refused. The service manager passes it to a gateway, as in systemd's socket activation, or a
 * member that leaves the ring to its successor.
 */
@NullMarked
record InheritedSocket(int descriptor, SocketAddress address) {
  /** See sd_listen_fds(3). */
  private static final int FIRST_DESCRIPTOR = 3;

  // Linux's values, which are the same on both processors that Netty's epoll supports here.
  private static final int AF_UNIX = 1;
  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int SOL_SOCKET = 1;
  private static final int SO_ACCEPTCONN = 30;
  private static final int F_SETFL = 4;
  private static final int F_DUPFD_CLOEXEC = 1030;
  private static final int O_NONBLOCK = 2048;
  private static final int SOCKADDR_BYTES = 128;

  /**
   * The sockets of this process. A member takes none: while it is down, its clients must be refused
   * so that they turn to another.
   *
   * @throws UserError if they cannot be used
   */
  static List<InheritedSocket> allFor(Settings settings) {
    String count = System.getenv().getOrDefault("LISTEN_FDS", "");
    boolean areOurs =
        Long.toString(ProcessHandle.current().pid()).equals(System.getenv("LISTEN_PID"));
    if (!settings.isGateway() || !areOurs || !count.matches("[1-9]\\d{0,3}")) {
      return List.of();
    }
    if (Io.named(settings.text("node.io")) != Io.EPOLL) {
      throw settings.wrong("node.io", "epoll, which socket activation needs");
    }
    return IntStream.range(FIRST_DESCRIPTOR, FIRST_DESCRIPTOR + Integer.parseInt(count))
        .mapToObj(number -> new InheritedSocket(number, addressOf(number)))
        .toList();
  }

  /**
   * Duplicates the TCP sockets among a server's listeners, so that they outlast it. Only Netty's
   * epoll can take a socket over.
   */
  static List<InheritedSocket> keepOpen(List<Channel> listeners) throws IOException {
    List<InheritedSocket> kept = new ArrayList<>();
    for (Channel listener : listeners) {
      if (listener instanceof EpollServerSocketChannel tcp) {
        kept.add(new InheritedSocket(duplicate(tcp.fd().intValue()), tcp.localAddress()));
      }
    }
    return kept;
  }

  private static int duplicate(int descriptor) throws IOException {
    return Libc.callVariadic("fcntl", 2, descriptor, F_DUPFD_CLOEXEC, 0);
  }

  /** The channels that were made of it stay open. */
  void close() throws IOException {
    Libc.call("close", descriptor);
  }

  private static SocketAddress addressOf(int descriptor) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment listens = arena.allocate(JAVA_INT);
      MemorySegment name = arena.allocate(SOCKADDR_BYTES);
      Libc.call(
          "getsockopt",
          descriptor,
          SOL_SOCKET,
          SO_ACCEPTCONN,
          listens,
          arena.allocateFrom(JAVA_INT, Integer.BYTES));
      Libc.call("getsockname", descriptor, name, arena.allocateFrom(JAVA_INT, SOCKADDR_BYTES));
      if (listens.get(JAVA_INT, 0) == 0) {
        throw unusable(descriptor);
      }
      byte[] raw = name.toArray(JAVA_BYTE);
      int port = ByteBuffer.wrap(raw).getChar(2);
      return switch (ByteBuffer.wrap(raw).order(ByteOrder.nativeOrder()).getShort()) {
        case AF_UNIX -> UnixDomainSocketAddress.of(name.getString(2));
        case AF_INET ->
            new InetSocketAddress(InetAddress.getByAddress(Arrays.copyOfRange(raw, 4, 8)), port);
        case AF_INET6 ->
            new InetSocketAddress(InetAddress.getByAddress(Arrays.copyOfRange(raw, 8, 24)), port);
        default -> throw unusable(descriptor);
      };
    } catch (IOException _) {
      throw unusable(descriptor);
    }
  }

  private static UserError unusable(int descriptor) {
    return UserError.usage(
        "descriptor "
            + descriptor
            + " from the service manager is no listening TCP or Unix socket; use ListenStream and Accept=no");
  }

  /** Whether this socket takes the place of one that the node would bind itself. */
  boolean covers(SocketAddress own) {
    return (address instanceof InetSocketAddress one && own instanceof InetSocketAddress other)
        ? BindAddress.overlap(one, other)
        : address.equals(own);
  }

  /**
   * Opens a duplicate of the descriptor, so that a restart within this process finds the original
   * open.
   */
  ServerChannel newChannel() throws IOException {
    int copy;
    try {
      copy = duplicate(descriptor);
      Libc.callVariadic("fcntl", 2, copy, F_SETFL, O_NONBLOCK);
    } catch (IOException e) {
      throw new IOException(
          "cannot use the inherited socket " + address + ": " + e.getMessage(), e);
    }
    return address instanceof InetSocketAddress
        ? new EpollServerSocketChannel(copy)
        : new EpollServerDomainSocketChannel(copy);
  }
}
