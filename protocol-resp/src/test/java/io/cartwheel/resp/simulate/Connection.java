package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.protocol.ReplyReader;
import io.cartwheel.resp.server.FrontEndProbe;
import io.cartwheel.resp.server.flow.SessionThreshold;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A client's RESP3 connection to a node. Bytes travel with a fixed delay, into a real session on an
 * in-memory channel and back.
 */
final class Connection {
  private static final Pattern BLOCKING = Pattern.compile("B[LRZ]M?(POP|MOVE).*|BLOCK");

  private static final String EVICTED = "connections.evicted";
  private static final String CLOSED_STALLED = "connections.closed-output";
  private static final String CLOSED_REPLY = "connections.closed-reply";
  private static final long EVICTION_NANOS = 2_000_000_000;

  /** With tiny excerpts, a command fetches several times. */
  private static final long FETCHES_PER_COMMAND = 4;

  private static final String CLOSED_SUBSCRIBERS = "notices.subscribers-closed";

  /** The cluster, and the database that the connection has selected. */
  final Simulation simulation;

  final int database;

  private final SimulatedTime time;
  private final SimulatedNode node;
  private final FakeEventLoop loop;
  private final long delayNanos;
  private final SimulatedSocket channel;
  private final Queue<Pending> pending = new ArrayDeque<>();
  private final ByteArrayOutputStream received = new ByteArrayOutputStream();
  private final long shedBefore;
  private final long evictedBefore;
  private final long closedStalledBefore;
  private final long closedReplyBefore;
  private final long closedSubscribersBefore;
  private boolean open = true;

  /** When it last got a byte, or began to wait. */
  private long progressNanos;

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
        false,
        SimulatedSocket::new);
  }

  /** With this delay in each direction, to the loop with this index. */
  Connection(Simulation simulation, SimulatedNode node, long delayNanos, int index) {
    this(simulation, node, 0, delayNanos, index, false, SimulatedSocket::new);
  }

  static Connection toClusterPort(Simulation simulation, SimulatedNode node) {
    return new Connection(
        simulation, node, 0, CostMeter.DELAY_NANOS, 0, true, SimulatedSocket::new);
  }

  private Connection(
      Simulation simulation,
      SimulatedNode node,
      int database,
      long delayNanos,
      int index,
      boolean isClusterPort,
      Function<SimulatedSocket.Link, SimulatedSocket> socket) {
    this.database = database;
    this.simulation = simulation;
    this.time = simulation.time;
    this.node = node;
    this.shedBefore = node.total("connections.shed");
    this.evictedBefore = node.total(EVICTED);
    this.closedStalledBefore = node.total(CLOSED_STALLED);
    this.closedReplyBefore = node.total(CLOSED_REPLY);
    this.closedSubscribersBefore = node.total(CLOSED_SUBSCRIBERS);
    this.delayNanos = delayNanos;
    SimulatedNode.ServerProcess process = node.process();

    this.loop = process.loops().get(index);
    this.channel = socket.apply(new SimulatedSocket.Link(time, loop, delayNanos, this::onBytes));
    simulation.connections.add(this);
    process.onKilled().add(() -> time.after(delayNanos, this::onBroken));
    channel.atServer(() -> {
      if (!FrontEndProbe.open(process.frontEnd(), channel, index, isClusterPort)) {
        throw new AssertionError(node + " refuses a connection");
      }
      channel.closeFuture().addListener(closed -> channel.afterLastByte(this::onClosedByServer));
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
    return Objects.requireNonNullElse(beside(SimulatedSocket::new), this);
  }

  /** Another connection to its node, over a {@link BoundedSocket}; null if that takes no more. */
  @Nullable Connection bounded(int capacityBytes, BoundedSocket.Reader reader) {
    return beside(link -> new BoundedSocket(link, capacityBytes, reader));
  }

  private @Nullable Connection beside(Function<SimulatedSocket.Link, SimulatedSocket> socket) {
    int index = node.takesClients() ? node.process().loops().indexOf(loop) : -1;
    return index < 0
        ? null
        : new Connection(simulation, node, database, delayNanos, index, false, socket);
  }

  /** For how long no byte has come for the oldest command; 0 if there is none, or it may block. */
  long unansweredNanos() {
    return pending.isEmpty() || mayBeBlocked() ? 0 : time.monotonicNanos() - progressNanos;
  }

  /** What long links can add: a batch fetches for its commands in turn, and answers at its end. */
  long travelNanos() {
    long roundTrips =
        FETCHES_PER_COMMAND * Math.min(pending.size(), SessionThreshold.BATCH_COMMANDS.standard());
    return TimeUnit.MILLISECONDS.toNanos(roundTrips * simulation.distances.roundTripMillis());
  }

  /**
   * How long the node waits for a client that reads only after a pipeline which may not fit the
   * memory; 0 for any other client. See {@link Disconnect#STALLED}.
   */
  long stallNanos() {
    boolean isDeaf = channel instanceof BoundedSocket socket && socket.isClientDeaf();
    return isDeaf && mayExceedMemory()
        ? TimeUnit.MILLISECONDS.toNanos(node.config.stallTimeoutMillis)
        : 0;
  }

  /** A shorter pipeline fits the memory, so to close its connection would only hide a hang. */
  private boolean mayExceedMemory() {
    long sentBytes = pending.stream().mapToLong(next -> next.call.encode().length).sum();
    return sentBytes > node.config.clientsMaxMemoryBytes / 2;
  }

  private boolean mayBeBlocked() {
    return !pending.isEmpty()
        && pending.element().call.words.stream().anyMatch(BLOCKING.asMatchPredicate());
  }

  boolean isOpen() {
    return open;
  }

  void send(Call call, Runnable then) {
    send(List.of(call), then);
  }

  /** Sends the calls as one pipeline, and runs {@code then} when all have an outcome. */
  void send(List<Call> calls, Runnable then) {
    progressNanos = pending.isEmpty() ? time.monotonicNanos() : progressNanos;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (Call call : calls) {
      call.beganNanos = time.monotonicNanos();
      call.node = node;
      simulation.onSent(this, call);
      pending.add(new Pending(call, call == Call.last(calls) ? then : () -> {}));
      bytes.writeBytes(call.encode());
    }
    if (open) {
      channel.sendToServer(bytes.toByteArray());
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
    channel.atServer(channel::close);
    onBroken();
  }

  /** Says in good order that no more commands follow, as a client does that closes its socket. */
  void endOutput() {
    channel.atServer(
        () -> channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE));
    onBroken();
  }

  /**
   * Closes the socket while replies are due. The server sees the end of the input if it has read
   * all before it, and then the reset with which the client's kernel answers further replies.
   */
  void leave() {
    if (channel instanceof BoundedSocket socket && socket.isDrained()) {
      endOutput();
      time.after(2 * delayNanos, this::reset);
    } else {
      reset();
    }
  }

  private void onBytes(byte[] bytes) {
    long allocated = CostMeter.allocated();
    progressNanos = time.monotonicNanos();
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
    if (!open) {
      return;
    }
    Disconnect reason = reasonOfServer();
    simulation.count("disconnects, " + reason);
    gapNanos = reason == Disconnect.MISSED_MESSAGES ? (Long) time.monotonicNanos() : null;
    // A node that sends a client away has answered every command that it has begun, but for a
    // cancelled wait.
    boolean hasNotBegun = reason == Disconnect.CUT_OFF && !mayBeBlocked();
    close(hasNotBegun ? Call.Outcome.REFUSED : Call.Outcome.UNKNOWN);
  }

  private Disconnect reasonOfServer() {
    Call oldest = pending.isEmpty() ? null : pending.element().call;
    if (onMessage != null && node.total(CLOSED_SUBSCRIBERS) > closedSubscribersBefore) {
      return Disconnect.MISSED_MESSAGES;
    } else if (oldest != null
        && node.total(CLOSED_REPLY) > closedReplyBefore
        && simulation.mayLoseReply(oldest)) {
      return oldest.words.get(0).equals("MGET") ? Disconnect.LOST_VALUES : Disconnect.LOST_PAGES;
    } else if (node.total("connections.shed") > shedBefore) {
      return Disconnect.CUT_OFF;
    } else if (stallNanos() > 0 && node.total(CLOSED_STALLED) > closedStalledBefore) {
      return Disconnect.STALLED;
    } else if (node.total(EVICTED) > evictedBefore) {
      if (time.monotonicNanos() - progressNanos < EVICTION_NANOS) {
        return Disconnect.OVERRUN;
      } else if (mayExceedMemory()) {
        return Disconnect.OUT_OF_MEMORY;
      }
    }
    throw new AssertionError("the server has closed " + this);
  }

  private void onBroken() {
    close(Call.Outcome.UNKNOWN);
  }

  private void close(Call.Outcome ofPending) {
    open = false;
    simulation.connections.remove(this);
    endAll(ofPending);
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

  @Override
  public String toString() {
    List<String> names = pending.stream().map(next -> next.call.words.get(0)).toList();
    return "the connection to %s that has waited for %s since %s s, and has %d bytes of it"
        .formatted(node, names, progressNanos / 1e9, received.size());
  }
}
