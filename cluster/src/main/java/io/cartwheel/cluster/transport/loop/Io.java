package io.cartwheel.cluster.transport.loop;

import io.netty.channel.ChannelOption;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.uring.IoUring;
import io.netty.channel.uring.IoUringChannelOption;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.channel.uring.IoUringServerDomainSocketChannel;
import io.netty.channel.uring.IoUringServerSocketChannel;
import io.netty.channel.uring.IoUringSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.Locale;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/**
 * How sockets are watched. The constants have no fields, so that the classes and the native library
 * of each are loaded only when it is used.
 */
public enum Io {
  /** Linux says which sockets are ready. */
  EPOLL,
  /** Linux takes the reads and writes of a turn together, and says when they are done. */
  IO_URING,
  /** The JDK says which sockets are ready; works everywhere. */
  NIO;

  /** An {@link Io} does not work on this machine; the message says why, in one line. */
  public static final class UnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private UnavailableException(Io io, Throwable cause) {
      super(io.text() + " does not work on this machine: " + reason(cause), cause);
    }

    private static String reason(Throwable cause) {
      Throwable deeper = cause.getCause();
      return deeper != null
          ? reason(deeper)
          : String.valueOf(cause.getMessage()).replaceAll("\\s+", " ");
    }
  }

  /**
   * The options that say when a silent connection is probed.
   *
   * @param idleSeconds before the first probe
   * @param intervalSeconds between two
   * @param probes how many may go unanswered
   */
  public record KeepAlive(
      ChannelOption<Integer> idleSeconds,
      ChannelOption<Integer> intervalSeconds,
      ChannelOption<Integer> probes) {}

  /** Epoll if it works here, otherwise NIO. */
  public static Io best() {
    return EPOLL.isAvailable() ? EPOLL : NIO;
  }

  /** The one with this {@link #text}, or for {@code auto} the {@link #best}. */
  public static Io named(String text) {
    return text.equals("auto") ? best() : valueOf(text.toUpperCase(Locale.ROOT));
  }

  /** Its name in settings and in INFO. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Whether its native library loads, and the system allows it. */
  public boolean isAvailable() {
    return obstacle() == null;
  }

  /**
   * @throws UnavailableException with the reason, unless it {@link #isAvailable}
   */
  public void requireAvailable() {
    Throwable obstacle = obstacle();
    if (obstacle != null) {
      throw new UnavailableException(this, obstacle);
    }
  }

  private @Nullable Throwable obstacle() {
    return switch (this) {
      case EPOLL -> Epoll.unavailabilityCause();
      case IO_URING -> {
        // Read once, when IoUring is loaded. A poll that stays armed tells of bytes only once, and
        // Netty 4.2.18 forgets them if a pause cancels a read just then: they would lie in the
        // socket until more come. A poll that is armed anew each time finds them.
        System.setProperty("io.netty.iouring.pollAddMultishotEnabled", "false");
        // An accept that stays armed takes the whole backlog, whatever the limit on open files.
        System.setProperty("io.netty.iouring.acceptMultiShotEnabled", "false");
        yield IoUring.unavailabilityCause();
      }
      case NIO -> null;
    };
  }

  /**
   * Makes loops, whose threads have this name.
   *
   * @throws UnavailableException also if the system has no room for so many
   */
  MultiThreadIoEventLoopGroup newGroup(int count, String name) {
    requireAvailable();
    try {
      return new MultiThreadIoEventLoopGroup(count, new DefaultThreadFactory(name), handlers());
    } catch (IllegalStateException e) {
      throw new UnavailableException(this, e);
    }
  }

  private IoHandlerFactory handlers() {
    return switch (this) {
      case EPOLL -> EpollIoHandler.newFactory();
      case IO_URING -> IoUringIoHandler.newFactory();
      case NIO -> NioIoHandler.newFactory();
    };
  }

  Class<? extends ServerSocketChannel> serverChannel() {
    return switch (this) {
      case EPOLL -> EpollServerSocketChannel.class;
      case IO_URING -> IoUringServerSocketChannel.class;
      case NIO -> NioServerSocketChannel.class;
    };
  }

  /** The class of channels that listen on a Unix socket. */
  public Class<? extends ServerChannel> unixServerChannel() {
    return switch (this) {
      case EPOLL -> EpollServerDomainSocketChannel.class;
      case IO_URING -> IoUringServerDomainSocketChannel.class;
      case NIO -> NioServerDomainSocketChannel.class;
    };
  }

  /** The address of a Unix socket, in the form that those channels take. */
  public SocketAddress unixAddress(Path path) {
    return this == NIO
        ? UnixDomainSocketAddress.of(path)
        : new DomainSocketAddress(path.toString());
  }

  Class<? extends SocketChannel> socketChannel() {
    return switch (this) {
      case EPOLL -> EpollSocketChannel.class;
      case IO_URING -> IoUringSocketChannel.class;
      case NIO -> NioSocketChannel.class;
    };
  }

  /** As its channels know them; NIO's ignore those that the system lacks. */
  public KeepAlive keepAlive() {
    return switch (this) {
      case EPOLL ->
          new KeepAlive(
              EpollChannelOption.TCP_KEEPIDLE,
              EpollChannelOption.TCP_KEEPINTVL,
              EpollChannelOption.TCP_KEEPCNT);
      case IO_URING ->
          new KeepAlive(
              IoUringChannelOption.TCP_KEEPIDLE,
              IoUringChannelOption.TCP_KEEPINTVL,
              IoUringChannelOption.TCP_KEEPCNT);
      case NIO ->
          new KeepAlive(
              NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE),
              NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL),
              NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT));
    };
  }
}
