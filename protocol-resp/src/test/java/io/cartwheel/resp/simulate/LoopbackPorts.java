package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.resp.server.FrontEndProbe;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Real ports for simulated members, so that a tool with threads and sockets can be their client.
 *
 * <p>A cluster's time runs as fast as it can while the tool waits for it, and otherwise no faster
 * than real time. So a slow tool outlasts no lease that it would not outlast at a real cluster.
 */
@NullMarked
final class LoopbackPorts implements Closeable {
  private static final String HOST = "127.0.0.1";
  private static final SocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final long LIMIT_SECONDS = 120;
  private static final int READ_BYTES = 64 << 10;

  private record Listener(Simulation cluster, SimulatedNode node) {}

  private final Selector selector = Selector.open();
  private final Map<SimulatedNode, Integer> ports = new HashMap<>();
  private final List<Link> links = new ArrayList<>();
  private final ByteBuffer input = ByteBuffer.allocate(READ_BYTES);

  LoopbackPorts() throws IOException {}

  /** Before the members start, because they tell each other their addresses. */
  void open(Simulation cluster) {
    for (SimulatedNode node : cluster.nodes) {
      try {
        ServerSocketChannel server = ServerSocketChannel.open();
        server.configureBlocking(false);
        server.register(selector, SelectionKey.OP_ACCEPT, new Listener(cluster, node));
        ports.put(node, server.bind(ADDRESS).socket().getLocalPort());
        node.respAddress = HOST + ":" + of(node);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  int of(SimulatedNode node) {
    return ports.get(node);
  }

  /** Runs the tool on another thread, and the clusters on this one, until the tool has ended. */
  <T> T serve(List<Simulation> clusters, String name, Callable<T> tool) throws IOException {
    FutureTask<T> task = new FutureTask<>(tool);
    new Thread(task, name).start();
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    try {
      while (!task.isDone()) {
        if (System.nanoTime() - deadlineNanos > 0) {
          throw new AssertionError(name + " has not ended within " + LIMIT_SECONDS + " s");
        }
        step(clusters);
      }
      return task.get();
    } catch (ExecutionException failed) {
      throw new AssertionError(name + " fails: " + failed.getCause(), failed.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    } finally {
      task.cancel(true);
      for (Link link : links) {
        link.hangUp();
      }
      links.clear();
    }
  }

  private void step(List<Simulation> clusters) throws IOException {
    List<Simulation> running =
        links.stream()
            .filter(link -> link.awaitsReply)
            .map(link -> link.cluster)
            .distinct()
            .toList();
    int ready = running.isEmpty() ? selector.select(1) : selector.selectNow();
    for (SelectionKey key : selector.selectedKeys()) {
      if (key.attachment() instanceof Listener listener) {
        accept(((ServerSocketChannel) key.channel()).accept(), listener);
      } else if (key.isValid()) {
        ((Link) key.attachment()).receive();
      }
    }
    selector.selectedKeys().clear();
    (running.isEmpty() && ready == 0 ? clusters : running)
        .forEach(one -> one.time.advanceMillis(1));
    for (Link link : links) {
      link.transmit();
    }
    links.removeIf(link -> !link.socket.isOpen());
  }

  private void accept(SocketChannel socket, Listener listener) throws IOException {
    if (!listener.node.isRunning()) {
      socket.close();
      return;
    }
    Link link = new Link(socket, listener);
    socket.socket().setTcpNoDelay(true);
    socket.configureBlocking(false).register(selector, SelectionKey.OP_READ, link);
    links.add(link);
  }

  @Override
  public void close() throws IOException {
    for (SelectionKey key : selector.keys()) {
      key.channel().close();
    }
    selector.close();
  }

  /** A session's channel, whose bytes come from a socket and go to it. */
  private final class Link extends EmbeddedChannel {
    private final SocketChannel socket;
    private final Simulation cluster;
    private final FakeEventLoop loop;
    private final Queue<ByteBuffer> output = new ArrayDeque<>();
    private boolean awaitsReply;

    Link(SocketChannel socket, Listener listener) {
      SimulatedNode.ServerProcess process = listener.node.process();
      this.socket = socket;
      this.cluster = listener.cluster;
      this.loop = process.loops().get(0);
      loop.execute(() -> FrontEndProbe.open(process.frontEnd(), this, 0, false));
    }

    void receive() throws IOException {
      try {
        if (socket.read(input.clear()) < 0) {
          hangUp();
          return;
        }
      } catch (IOException reset) {
        hangUp();
        return;
      }
      ByteBuf bytes = Unpooled.copiedBuffer(input.flip());
      // The empty line that keeps a connection alive gets no reply.
      awaitsReply |= bytes.readableBytes() > 2;
      loop.execute(() -> {
        if (isOpen()) {
          writeInbound(bytes);
        }
      });
    }

    void transmit() throws IOException {
      try {
        while (!output.isEmpty() && socket.write(output.element()) > 0) {
          output.removeIf(bytes -> !bytes.hasRemaining());
        }
      } catch (IOException reset) {
        hangUp();
      }
      if (output.isEmpty() && !isOpen()) {
        socket.close();
      }
    }

    void hangUp() throws IOException {
      socket.close();
      loop.execute(this::close);
    }

    @Override
    protected void handleOutboundMessage(Object message) {
      ByteBuf buffer = (ByteBuf) message;
      if (buffer.isReadable()) {
        output.add(ByteBuffer.wrap(ByteBufUtil.getBytes(buffer)));
        awaitsReply = false;
      }
      buffer.release();
    }

    @Override
    protected SocketAddress localAddress0() {
      return ADDRESS;
    }

    @Override
    protected SocketAddress remoteAddress0() {
      return ADDRESS;
    }
  }
}
