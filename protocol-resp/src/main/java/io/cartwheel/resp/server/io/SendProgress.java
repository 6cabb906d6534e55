package io.cartwheel.resp.server.io;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.uring.IoUringSocketChannel;
import io.netty.channel.uring.IoUringTcpInfo;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out whether a full socket still drains. Linux reports it as writable only once a third of
 * its send buffer is free, which can be over a megabyte, and takes a slow reader minutes.
 */
@NullMarked
final class SendProgress {
  private static final long UNKNOWN = Long.MAX_VALUE;

  private SendProgress() {}

  /**
   * How long ago the kernel has last sent new bytes, if it tells. NIO cannot ask, so it writes
   * without waiting to be told that it may, and the progress shows as bytes that have left.
   */
  static long probeIdleMillis(Channel channel) {
    if (!channel.isActive()) {
      return UNKNOWN;
    } else if (channel.unsafe() instanceof AbstractNioChannel.NioUnsafe nio) {
      nio.forceFlush();
    } else if (channel instanceof EpollSocketChannel socket) {
      EpollTcpInfo info = socket.tcpInfo();
      return info.retransmits() == 0 ? info.lastDataSent() : UNKNOWN;
    } else if (channel instanceof IoUringSocketChannel socket) {
      IoUringTcpInfo info = socket.tcpInfo();
      return info.retransmits() == 0 ? info.lastDataSent() : UNKNOWN;
    }
    return UNKNOWN;
  }
}
