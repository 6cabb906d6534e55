package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.protocol.ReplyReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A client's RESP3 connection to a node. Bytes travel with a fixed delay, into a real session on an
 * in-memory channel and back.
 */
final class Connection {
  private static final Pattern BLOCKING = Pattern.compile("B[LRZ]M?(POP|MOVE).*|BLOCK");

  private static final String CLOSED_SUBSCRIBERS = "notices.subscribers-closed";

  /** The cluster, and the database that the connection has selected. */
  final Simulation simulation;

  final int database;

  private final SimulatedTime time;
  private final SimulatedNode node;
  private final FakeEventLoop loop;
  private final long delayNanos;
  private final ServerEnd channel = new ServerEnd();
  private final Queue<Pending> pending = new ArrayDeque<>();
  private final ByteArrayOutputStream received = new ByteArrayOutputStream();
  private final long shedBefore;
  private final long closedSubscribersBefore;
  private boolean open = true;

  /** Takes the keys of each message of CLIENT TRACKING; none stands for all. */
  @Nullable Consumer<List<String>> onInvalidation;

  /** Takes the channel and the payload of each published message. */
  @Nullable BiConsumer<String, String> onMessage;

  /** When the node has closed this subscriber because it had missed messages. */
  @Nullable Long gapNanos;

  /** After waiting so long for a reply, the client closes the connection; 0 for never. */
  int patienceMillis;

  /** The node, once the client has given up on it. */
  @Nullable SimulatedNode givenUp;

  private record Pending(Call call, Runnable then) {}

  Connection(Simulation simulation, SimulatedNode node) {
    this(simulation, node, simulation.database);
  }

  Connection(Simulation simulation, SimulatedNode node, int database) {
    this(
        simulation,
        node,
        database,
        simulation.random.nextLong(20_000, 300_000),
        simulation.random.nextInt(node.process().loops().size()),
        false);
  }

  /** With this delay in each direction, to the loop with this index. */
  Connection(Simulation simulation, SimulatedNode node, long delayNanos, int index) {
    this(simulation, node, 0, delayNanos, index, false);
  }

  static Connection toClusterPort(Simulation simulation, SimulatedNode node) {
    return new Connection(simulation, node, 0, CostMeter.DELAY_NANOS, 0, true);
  }

  private Connection(
      Simulation simulation,
      SimulatedNode node,
      int database,
      long delayNanos,
      int index,
      boolean isClusterPort) {
    this.database = database;
    this.simulation = simulation;
    this.time = simulation.time;
    this.node = node;
    this.shedBefore = node.total("connections.shed");
    this.closedSubscribersBefore = node.total(CLOSED_SUBSCRIBERS);
    this.delayNanos = delayNanos;
    SimulatedNode.ServerProcess process = node.process();

    this.loop = process.loops().get(index);
    process.onKilled().add(() -> time.after(delayNanos, this::onBroken));
    atServer(
        () -> {
          if (!process.frontEnd().open(channel, index, isClusterPort)) {
            throw new AssertionError(node + " refuses a connection");
          }
          channel
              .closeFuture()
              .addListener(closed -> time.after(delayNanos, this::onClosedByServer));
        });
    send(new Call("HELLO", 3), () -> {});
    if (database != 0) {
      send(new Call("SELECT", database), () -> {});
    }
  }

  /**
   * Another connection whose commands arrive in the same turns; this one if the node takes no more.
   */
  Connection neighbour() {
    int index = node.takesClients() ? node.process().loops().indexOf(loop) : -1;
    return index < 0 ? this : new Connection(simulation, node, database, delayNanos, index, false);
  }

  boolean isOpen() {
    return open;
  }

  void send(Call call, Runnable then) {
    send(List.of(call), then);
  }

  /** Sends the calls as one pipeline, and runs {@code then} when all have an outcome. */
  void send(List<Call> calls, Runnable then) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (Call call : calls) {
      call.beganNanos = time.monotonicNanos();
      call.node = node;
      simulation.onSent(this, call);
      pending.add(new Pending(call, call == Call.last(calls) ? then : () -> {}));
      bytes.writeBytes(call.encode());
    }
    if (open) {
      atServer(
          () -> {
            if (channel.isOpen()) {
              channel.writeInbound(Unpooled.wrappedBuffer(bytes.toByteArray()));
            }
          });
      if (patienceMillis > 0) {
        time.afterMillis(patienceMillis, () -> giveUpUnlessEnded(Call.last(calls)));
      }
    } else {
      endAll(Call.Outcome.REFUSED);
    }
  }

  private void giveUpUnlessEnded(Call call) {
    if (call.outcome == Call.Outcome.PENDING) {
      simulation.count("clients that gave up");
      givenUp = node;
      endOutput();
    }
  }

  /** Resets the connection, as when the client's process dies. */
  void reset() {
    atServer(channel::close);
    onBroken();
  }

  /** Says in good order that no more commands follow, as a client does that closes its socket. */
  void endOutput() {
    atServer(() -> channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE));
    onBroken();
  }

  private void atServer(Runnable task) {
    time.after(delayNanos, () -> loop.execute(task));
  }

  private void onBytes(byte[] bytes) {
    long allocated = CostMeter.allocated();
    time.note(Arrays.hashCode(bytes));
    received.writeBytes(bytes);
    ReplyReader.Prefix prefix = ReplyReader.readPrefix(received.toByteArray());
    received.reset();
    received.writeBytes(prefix.rest());
    for (Reply reply : prefix.replies()) {
      if (open && onInvalidation != null && reply instanceof Reply.Push push) {
        onInvalidation.accept(Call.texts(push.items().get(1)));
      } else if (open
          && onMessage != null
          && reply instanceof Reply.Push push
          && Call.texts(push.items().get(0)).equals(List.of("message"))) {
        List<String> words = Call.texts(new Reply.Array(push.items()));
        onMessage.accept(words.get(1), words.get(2));
      } else if (open) {
        Pending next = pending.remove();
        next.call.onReply(reply, time.monotonicNanos());
        end(next);
      }
    }
    simulation.meter.leaveOutSince(allocated);
  }

  private void onClosedByServer() {
    if (open && onMessage != null && node.total(CLOSED_SUBSCRIBERS) > closedSubscribersBefore) {
      gapNanos = time.monotonicNanos();
      onBroken();
    }
    if (open && node.total("connections.shed") == shedBefore) {
      throw new AssertionError(node + " has closed a connection that waits for " + pending);
    }
    // A node that sends a client away has answered every command that it has begun, but for a
    // cancelled wait.
    open = false;
    boolean wasBlocked =
        !pending.isEmpty()
            && pending.element().call.words.stream().anyMatch(BLOCKING.asMatchPredicate());
    endAll(wasBlocked ? Call.Outcome.UNKNOWN : Call.Outcome.REFUSED);
  }

  private void onBroken() {
    open = false;
    endAll(Call.Outcome.UNKNOWN);
  }

  private void endAll(Call.Outcome outcome) {
    List<Pending> all = List.copyOf(pending);
    pending.clear();
    all.forEach(next -> next.call.end(outcome, time.monotonicNanos()));
    all.forEach(this::end);
  }

  private void end(Pending ended) {
    simulation.onEnded(node, ended.call);
    ended.then.run();
  }

  private final class ServerEnd extends EmbeddedChannel {
    private static final SocketAddress ADDRESS =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    @Override
    protected void handleOutboundMessage(Object message) {
      ByteBuf buffer = (ByteBuf) message;
      byte[] bytes = ByteBufUtil.getBytes(buffer);
      buffer.release();
      time.after(delayNanos, () -> onBytes(bytes));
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
