package io.cartwheel.resp.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.kit.Unbounded;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.cluster.transport.loop.Io;
import io.cartwheel.cluster.transport.loop.NettyLoops;
import io.cartwheel.cluster.transport.loop.SystemClock;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.GatedCommand;
import io.cartwheel.resp.command.Handler;
import io.cartwheel.resp.command.ReplyLength;
import io.cartwheel.resp.command.ServerFacts;
import io.cartwheel.resp.command.ServerMode;
import io.cartwheel.resp.command.catalogue.Commands;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.script.PooledThreads;
import io.cartwheel.resp.fake.FakeConfig;
import io.cartwheel.resp.fake.FakeProcess;
import io.cartwheel.resp.fake.FixedRing;
import io.cartwheel.resp.fake.InMemoryCoordinator;
import io.cartwheel.resp.fake.LocalNotices;
import io.cartwheel.resp.fake.LocalSystemDatabase;
import io.cartwheel.resp.fake.PartlyFailing;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.flow.ServerLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A server on a free port, with all commands and a few more: HOLD key and HOLDMANY key... (writes),
 * PEEK key (a read) and HOLDALL are answered when the test says so; BIG n answers n bytes; BOOM
 * throws; LATER throws, and answers afterwards. {@code -Dcartwheel.io=io_uring} chooses its {@link
 * Io}.
 */
final class TestServer implements AutoCloseable {
  private static final long DEADLINE_SECONDS = 10;

  final FakeConfig config = new FakeConfig();
  final FakeProcess process = new FakeProcess();
  final MetricRegistry metrics = new MetricRegistry();
  final InMemoryCoordinator coordinator = new InMemoryCoordinator(catalogue().updates());
  final PartlyFailing faults = new PartlyFailing(coordinator);
  final FixedRing ring = new FixedRing(3, InMemoryCoordinator.PARTITIONS);
  final AtomicReference<Throwable> broken = new AtomicReference<>();
  final NettyLoops loops;
  final LocalNotices notices = new LocalNotices();
  final LocalSystemDatabase system = new LocalSystemDatabase();
  final NodeMemory memory = Unbounded.memory();
  final RespServer server;
  final InetSocketAddress address;
  private final Queue<Held> held = new ConcurrentLinkedQueue<>();

  TestServer() throws IOException {
    this(ServerLimits.of(1_000));
  }

  TestServer(ServerLimits limits, long maxMemoryBytes) throws IOException {
    this(limits);
    config.clientsMaxMemoryBytes = maxMemoryBytes;
  }

  TestServer(Io io) throws IOException {
    this(ServerLimits.of(1_000), io, ServerMode.CLUSTER);
  }

  TestServer(ServerMode mode) throws IOException {
    this(ServerLimits.of(1_000), chosenIo(), mode);
  }

  TestServer(ServerLimits limits) throws IOException {
    this(limits, chosenIo(), ServerMode.CLUSTER);
  }

  private TestServer(ServerLimits limits, Io io, ServerMode mode) throws IOException {
    loops = new NettyLoops(2, io, broken::set);
    server =
        new RespServer(
            new Backend(
                faults,
                notices,
                system,
                ring,
                config,
                new ServerFacts(
                    "test",
                    "0123abcd",
                    0,
                    0,
                    "0".repeat(40),
                    "",
                    "memory-log",
                    "",
                    2,
                    loops.io().text(),
                    1,
                    mode),
                process,
                metrics,
                new SystemClock(),
                memory),
            new CommandTable(this::commands),
            loops,
            limits);
    address = server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  private static Io chosenIo() {
    return Io.named(System.getProperty("cartwheel.io", "auto"));
  }

  /** VERSION asks for the cluster version, as a command does that needs a feature. */
  private static Commands.Catalogue catalogue() {
    CommandSpec version =
        CommandSpec.command("version", 2)
            .flags("readonly")
            .key("RO")
            .build("", Handler.local(call -> Reply.integer(call.clusterVersion())));
    return Commands.forNode(
        new PooledThreads(),
        () -> ServerFacts.DEFAULT_REDIS_VERSION,
        List.of(version, GatedCommand.spec()));
  }

  private List<CommandSpec> commands(CommandTable table) {
    List<CommandSpec> all = new ArrayList<>(catalogue().table().all());
    all.add(holding(CommandSpec.command("hold", 2).flags("write").key("RW")));
    all.add(holding(CommandSpec.command("holdmany", -2).flags("write").keys(1, -1, 1, "RW")));
    all.add(holding(CommandSpec.command("peek", 2).flags("readonly").key("RO")));
    all.add(holding(CommandSpec.command("holdall", 1).order(Order.ALL)));
    all.add(CommandSpec.command("boom", 1).build("", TestServer::boom));
    all.add(CommandSpec.command("later", 1).build("", TestServer::later));
    all.add(CommandSpec.command("big", 2).build("", Handler.local(TestServer::big)));
    return all;
  }

  private CommandSpec holding(CommandSpec.Builder command) {
    return command.build("", this::hold).withReplyLengths(name -> ReplyLength.SHORT);
  }

  /** A call that waits for its answer. */
  private record Held(Call call, Consumer<Reply> reply) {}

  private Plan hold(Call call) {
    return new Plan.Task(reply -> held.add(new Held(call, reply)));
  }

  private static Plan boom(Call call) {
    throw new IllegalStateException("as the test wants it");
  }

  private static Plan later(Call call) {
    return new Plan.Task(reply -> {
      new Thread(() -> reply.accept(Reply.OK)).start();
      throw new IllegalStateException("as the test wants it");
    });
  }

  private static Reply big(Call call) {
    return Reply.bulk(new byte[Integer.parseInt(new String(call.arg(1), ISO_8859_1))]);
  }

  RawClient client() throws IOException {
    return new RawClient(address);
  }

  /** The words of the calls that are held, in the order in which they began. */
  List<String> held() {
    List<String> words = new ArrayList<>();
    for (Held one : held) {
      Call call = one.call();
      words.add(call.name() + (call.argc() > 1 ? " " + new String(call.arg(1), ISO_8859_1) : ""));
    }
    return words;
  }

  /** Waits until this many calls are held. */
  void awaitHeld(int count) {
    await(() -> held.size() == count);
  }

  /** Answers a held call, from this thread. */
  void answer(int index, String text) {
    Held answered = new ArrayList<>(held).get(index);
    held.remove(answered);
    answered.reply().accept(Reply.bulk(text));
  }

  static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > deadline) {
        throw new AssertionError("not within " + DEADLINE_SECONDS + " s");
      }
      LockSupport.parkNanos(200_000);
    }
  }

  @Override
  public void close() {
    notices.silent = false;
    server.close(2000);
    try {
      if (broken.get() != null) {
        throw new AssertionError("a loop broke", broken.get());
      }
      assertEquals(0, metrics.counter("connections.stuck").getCount(), "stuck connections");
      awaitMemoryReleased();
    } finally {
      loops.close();
    }
  }

  /** Answers the calls that are held, and waits until nothing is counted for any client. */
  void awaitMemoryReleased() {
    await(() -> {
      while (!held.isEmpty()) {
        answer(0, "late");
      }
      return memory.usedBytes() == 0;
    });
  }
}
