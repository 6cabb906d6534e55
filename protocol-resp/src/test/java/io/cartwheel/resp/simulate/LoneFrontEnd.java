package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.Unbounded;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.cluster.threshold.Thresholds;
import io.cartwheel.resp.command.ServerFacts;
import io.cartwheel.resp.command.ServerMode;
import io.cartwheel.resp.command.catalogue.Commands;
import io.cartwheel.resp.command.script.PooledThreads;
import io.cartwheel.resp.fake.FakeConfig;
import io.cartwheel.resp.fake.FakeProcess;
import io.cartwheel.resp.fake.FixedRing;
import io.cartwheel.resp.fake.InMemoryCoordinator;
import io.cartwheel.resp.fake.LocalNotices;
import io.cartwheel.resp.fake.LocalSystemDatabase;
import io.cartwheel.resp.fake.PartlyFailing;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.protocol.RespEncoder;
import io.cartwheel.resp.server.Backend;
import io.cartwheel.resp.server.FrontEnd;
import io.cartwheel.resp.server.FrontEndProbe;
import io.cartwheel.resp.server.flow.ServerLimits;
import io.cartwheel.resp.server.flow.SessionThreshold;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.IntToLongFunction;

/**
 * Real sessions without a cluster, in virtual time. The seed chooses when each request completes,
 * and whether that happens on the sessions' loop, at its turn's end, or on another loop.
 */
final class LoneFrontEnd {
  private static final long PATIENCE_MILLIS = 50_000;

  final SimulatedTime time;
  final SplittableRandom random;
  final FakeConfig config = new FakeConfig();
  final PartlyFailing coordinator;

  /** The most memory that the clients have held at any completion. */
  long peakBytes;

  private final MetricRegistry metrics = new MetricRegistry();
  private final NodeMemory memory = Unbounded.memory();
  private final FakeEventLoop loop;
  private final FakeEventLoop otherLoop;
  private final FrontEnd frontEnd;
  private final List<Client> clients = new ArrayList<>();

  LoneFrontEnd(long seed, Thresholds<SessionThreshold> thresholds) {
    time = new SimulatedTime(seed);
    random = time.newRandom();
    loop = time.newLoop();
    otherLoop = time.newLoop();
    Commands.Catalogue commands = Commands.forNode(new PooledThreads());
    coordinator = new PartlyFailing(new InMemoryCoordinator(commands.updates()));
    coordinator.reads = this::completeLater;
    coordinator.answers = this::completeLater;
    Backend backend =
        new Backend(
            coordinator,
            new LocalNotices(),
            new LocalSystemDatabase(),
            new FixedRing(3, InMemoryCoordinator.PARTITIONS),
            config,
            new ServerFacts(
                "test", "", 0, 0, "0".repeat(40), "", "memory", "", 1, "", 1, ServerMode.CLUSTER),
            new FakeProcess(),
            metrics,
            time,
            memory);
    ServerLimits limits = ServerLimits.of(1_000).withThresholds(thresholds);
    frontEnd = new FrontEnd(backend, commands.table(), List.of(loop), limits);
    frontEnd.start();
  }

  private void completeLater(Runnable completion) {
    Runnable measured =
        () -> {
          completion.run();
          peakBytes = Math.max(peakBytes, memory.usedBytes());
        };
    long delayNanos = random.nextInt(3) == 0 ? 0 : random.nextLong(3_000_000);
    Runnable arrival =
        switch (random.nextInt(3)) {
          case 0 -> () -> loop.execute(measured);
          case 1 -> () -> loop.execute(() -> loop.atTurnEnd(FakeEventLoop.Phase.RELEASE, measured));
          default -> () -> otherLoop.execute(measured);
        };
    time.after(delayNanos, arrival);
  }

  long count(String metric) {
    return metrics.counter(metric).getCount();
  }

  /** A client that reads its replies as they come. */
  Client connect() {
    return connect(1 << 20, false, bytes -> 0);
  }

  /**
   * @param restNanos how long the client rests after it has read so many bytes
   */
  Client connect(int socketBytes, boolean writesFirst, IntToLongFunction restNanos) {
    Client client = new Client(socketBytes, writesFirst, restNanos);
    clients.add(client);
    return client;
  }

  /** Runs until each client has all its replies, or is disconnected. */
  void awaitReplies() {
    boolean isDone =
        time.runUntil(
            () -> clients.stream().allMatch(one -> one.isAnswered() || !one.socket.isOpen()),
            PATIENCE_MILLIS);
    assertEquals(0, count("connections.stuck"), "stuck connections");
    assertTrue(isDone, () -> "no answer: " + clients);
  }

  /** All clients leave, and the memory must come back. */
  void close() {
    clients.forEach(Client::leave);
    assertTrue(
        time.runUntil(() -> memory.usedBytes() == 0, PATIENCE_MILLIS),
        () -> memory.usedBytes() + " bytes stay taken");
  }

  /** Knows each reply in advance, and compares the bytes as they arrive. */
  final class Client implements BoundedSocket.Reader {
    private record Expected(String command, byte[] reply) {}

    private final BoundedSocket socket;
    private final boolean writesFirst;
    private final IntToLongFunction restNanos;
    private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
    private final Queue<Expected> expected = new ArrayDeque<>();
    private int matchedBytes;

    private Client(int socketBytes, boolean writesFirst, IntToLongFunction restNanos) {
      this.writesFirst = writesFirst;
      this.restNanos = restNanos;
      SimulatedSocket.Link link =
          new SimulatedSocket.Link(time, loop, random.nextLong(300_000), this::onBytes);
      socket = new BoundedSocket(link, socketBytes, this);
      socket.atServer(() -> FrontEndProbe.open(frontEnd, socket, 0, false));
    }

    /** Adds a command to the next pipeline. */
    Client add(Reply reply, Object... words) {
      unsent.writeBytes(new Call(words).encode());
      expected.add(new Expected(words[0].toString(), RespEncoder.encode(reply, 2)));
      return this;
    }

    void send() {
      socket.sendToServer(unsent.toByteArray());
      unsent.reset();
    }

    /** Keeps the last bytes of the pipeline for the next {@link #send}. */
    void sendAllBut(int keptBytes) {
      byte[] all = unsent.toByteArray();
      socket.sendToServer(Arrays.copyOf(all, all.length - keptBytes));
      unsent.reset();
      unsent.write(all, all.length - keptBytes, keptBytes);
    }

    void leave() {
      socket.atServer(socket::close);
    }

    boolean isConnected() {
      return socket.isOpen();
    }

    boolean isAnswered() {
      return expected.isEmpty();
    }

    private void onBytes(byte[] bytes) {
      for (int at = 0; at < bytes.length; ) {
        byte[] reply = expected.element().reply;
        int count = Math.min(bytes.length - at, reply.length - matchedBytes);
        assertTrue(
            Arrays.equals(bytes, at, at + count, reply, matchedBytes, matchedBytes + count),
            () -> "a wrong reply: " + this);
        at += count;
        matchedBytes = (matchedBytes + count) % reply.length;
        if (matchedBytes == 0) {
          expected.remove();
        }
      }
    }

    @Override
    public boolean writesFirst() {
      return writesFirst;
    }

    @Override
    public long restNanosAfter(int bytes) {
      return restNanos.applyAsLong(bytes);
    }

    @Override
    public String toString() {
      return "a client that waits for "
          + expected.stream().map(Expected::command).limit(20).toList();
    }
  }
}
