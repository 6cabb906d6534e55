package io.cartwheel.resp.fake;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.Unbounded;
import io.cartwheel.cluster.memory.MemoryUse;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.threshold.Threshold;
import io.cartwheel.resp.acl.AccessControl;
import io.cartwheel.resp.acl.Account;
import io.cartwheel.resp.acl.AclSettings;
import io.cartwheel.resp.acl.PeerProtection;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.Databases;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.FunctionStore;
import io.cartwheel.resp.command.NodeProcess;
import io.cartwheel.resp.command.Rights;
import io.cartwheel.resp.command.ScriptCache;
import io.cartwheel.resp.command.SentinelRole;
import io.cartwheel.resp.command.ServerConfig;
import io.cartwheel.resp.command.ServerFacts;
import io.cartwheel.resp.command.ServerMode;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.catalogue.Commands;
import io.cartwheel.resp.command.flush.Flushes;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.PlanExecutor;
import io.cartwheel.resp.command.plan.Recipient;
import io.cartwheel.resp.command.plan.WriteLedger;
import io.cartwheel.resp.command.script.PooledThreads;
import io.cartwheel.resp.command.session.Client;
import io.cartwheel.resp.metrics.FrontMetrics;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.protocol.ReplyReader;
import io.cartwheel.resp.protocol.RespEncoder;
import io.cartwheel.resp.push.ClusterChannels;
import io.cartwheel.resp.push.MessageBudget;
import io.cartwheel.resp.push.PushRouter;
import io.cartwheel.resp.push.Trackers;
import io.cartwheel.resp.server.flow.ClientBudget;
import io.cartwheel.resp.server.flow.SessionThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs commands one by one against an {@link InMemoryCoordinator}, without sockets: what a handler
 * answers, as RESP bytes. Writes go through the encoding of updates, as between nodes.
 */
public final class Console implements Services {
  private static final Threshold GATHERED_BYTES =
      SessionThreshold.STANDARD.get(SessionThreshold.GATHERED_BYTES);

  public static final long START_MILLIS = 1_700_000_000_000L;
  private static final long REPLY_SECONDS = 10;
  public static final int MAX_VALUE_BYTES = 10_000;

  /** Of the commands from now on. */
  public int database;

  public int maxValueBytes = MAX_VALUE_BYTES;
  public EncodingLimits encodingLimits = EncodingLimits.DEFAULT;

  public final ManualClock clock = new ManualClock(START_MILLIS);
  public final FixedRing ring = new FixedRing(3, InMemoryCoordinator.PARTITIONS);
  public final InMemoryCoordinator coordinator;
  public final PartlyFailing faults;
  public final MetricRegistry metrics = new MetricRegistry();
  public final Map<String, String> settings = new TreeMap<>();
  private final FrontMetrics frontMetrics = new FrontMetrics(metrics);
  private final CommandTable commands = Commands.table();
  private final int version;

  /**
   * Speaks RESP2, and has the keyspaces {@code newest:}, {@code brief:} (10 s to live) and {@code
   * transactional:}.
   */
  public Console() {
    this(2);
  }

  public Console(int version) {
    this.version = version;
    this.coordinator =
        new InMemoryCoordinator(
            Commands.forNode(new PooledThreads()).updates(),
            new Keyspaces(
                List.of(
                    keyspace("", Keyspace.Conflicts.SIBLINGS, 0),
                    keyspace("newest:", Keyspace.Conflicts.NEWEST, 0),
                    keyspace("brief:", Keyspace.Conflicts.SIBLINGS, 10_000),
                    keyspace("transactional:", Keyspace.Conflicts.SIBLINGS, 0)
                        .atLevel(Consistency.TRANSACTIONAL))),
            clock,
            3);
    this.faults = new PartlyFailing(coordinator);
    settings.put("maxmemory", "0");
    settings.put("timeout", "0");
  }

  private static Keyspace keyspace(String prefix, Keyspace.Conflicts conflicts, long ttlMillis) {
    return new Keyspace(prefix, 3, 2, 2, conflicts, ttlMillis, Keyspace.Fsync.EVERYSEC);
  }

  /** The reply as RESP, one char for each byte. */
  public String run(String... words) {
    byte[][] argv = Stream.of(words).map(word -> word.getBytes(ISO_8859_1)).toArray(byte[][]::new);
    return new String(RespEncoder.encode(reply(argv), version), ISO_8859_1);
  }

  /** As {@link #run}, with the words separated by spaces. */
  public String line(String line) {
    return run(line.split(" ", -1));
  }

  /** The bulks in the reply to a {@link #line}, at any depth. */
  public List<String> bulks(String line) {
    return bulksOf(ReplyReader.read(line(line).getBytes(ISO_8859_1))).toList();
  }

  private static Stream<String> bulksOf(Reply reply) {
    return reply instanceof Reply.Array array
        ? array.items().stream().flatMap(Console::bulksOf)
        : Stream.of(new String(((Reply.Bulk) reply).bytes(), ISO_8859_1));
  }

  public Reply reply(byte[]... argv) {
    CommandSpec spec = commands.resolve(argv);
    if (spec == null) {
      return Reply.err("unknown command");
    }
    if (!spec.fits(argv.length)) {
      return Reply.err("wrong number of arguments for '" + spec.name() + "' command");
    }
    ConsoleCall call = new ConsoleCall(argv, spec);
    Plan plan = spec.plan(call);
    // Without a connection nothing can wait.
    new PlanExecutor(faults, frontMetrics, key -> {}, call.ledger(), GATHERED_BYTES)
        .run(plan instanceof Plan.Waiting waiting ? waiting.atOnce() : plan, call);
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(REPLY_SECONDS);
    while (call.reply == null) {
      if (System.nanoTime() > deadline) {
        throw new AssertionError("no reply to " + spec.name());
      }
      if (flushes != null) {
        flushTime.advanceMillis(1_000);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
    return call.reply;
  }

  /** What the handler of a {@link #line} plans; nothing is run. */
  public Plan plan(String line) {
    byte[][] argv =
        Stream.of(line.split(" ", -1))
            .map(word -> word.getBytes(ISO_8859_1))
            .toArray(byte[][]::new);
    CommandSpec spec = commands.resolve(argv);
    return spec.plan(new ConsoleCall(argv, spec));
  }

  /** The call of a {@link #line}, which is not planned or run. */
  public Call call(String line) {
    byte[][] argv =
        Stream.of(line.split(" ")).map(word -> word.getBytes(ISO_8859_1)).toArray(byte[][]::new);
    return new ConsoleCall(argv, commands.resolve(argv));
  }

  /** The token in the array that GET key CONTEXT answers. */
  public String token(String key) {
    Reply.Array array =
        (Reply.Array)
            reply(
                "GET".getBytes(ISO_8859_1),
                key.getBytes(ISO_8859_1),
                "CONTEXT".getBytes(ISO_8859_1));
    return new String(((Reply.Bulk) array.items().get(0)).bytes(), ISO_8859_1);
  }

  /** Makes a key with two live values, one and two. */
  public void conflict(String key) {
    String token = token(key);
    line("SET " + key + " one CONTEXT " + token);
    line("SET " + key + " two CONTEXT " + token);
  }

  private final class ConsoleCall implements Call, Recipient {
    private final byte[][] argv;
    private final CommandSpec spec;
    private final List<Key> keys;
    private volatile Reply reply;

    ConsoleCall(byte[][] argv, CommandSpec spec) {
      this.argv = argv;
      this.spec = spec;
      this.keys = spec.keysOf(argv, database);
    }

    @Override
    public int database() {
      return database;
    }

    @Override
    public int clusterVersion() {
      return coordinator.clusterVersion;
    }

    @Override
    public byte[][] argv() {
      return argv;
    }

    @Override
    public List<Key> keys() {
      return keys;
    }

    @Override
    public Account account() {
      return Account.NODE;
    }

    @Override
    public Client client() {
      throw new UnsupportedOperationException("there is no connection");
    }

    @Override
    public int protocolVersion() {
      return version;
    }

    @Override
    public WriteLedger ledger() {
      return new WriteLedger(faults);
    }

    @Override
    public Services services() {
      return Console.this;
    }

    @Override
    public void accept(Reply answer) {
      if (reply != null) {
        throw new AssertionError("a second reply to " + spec.name());
      }
      reply = answer;
    }

    @Override
    public void acceptArray(List<? extends Plan> items) {
      throw new UnsupportedOperationException("there is no connection");
    }

    @Override
    public void acceptPages(Plan.Pages pages) {
      PlanExecutor executor =
          new PlanExecutor(faults, frontMetrics, key -> {}, ledger(), GATHERED_BYTES);
      List<Reply> items = new ArrayList<>();
      while (items.size() < pages.count()) {
        ConsoleCall page = new ConsoleCall(argv, spec);
        executor.run(pages.page().apply(items.size()), page);
        items.addAll(((Reply.Array) page.reply).items());
      }
      executor.release(pages);
      accept(
          pages.empty() instanceof Reply.Map
              ? new Reply.Map(items)
              : pages.empty() instanceof Reply.Set ? new Reply.Set(items) : new Reply.Array(items));
    }

    @Override
    public String name() {
      return spec.name();
    }

    @Override
    public void onLongWait() {}
  }

  @Override
  public Coordinator coordinator() {
    return faults;
  }

  @Override
  public ManualClock clock() {
    return clock;
  }

  @Override
  public ClusterChannels clusterChannels() {
    return new ClusterChannels(switchboard(), ring().usage(), flushTime.newLoop(), clock);
  }

  @Override
  public PushRouter switchboard() {
    return new PushRouter(
        new LocalNotices(),
        () -> System.currentTimeMillis() * 1_000,
        config()::keyspaceEvents,
        new Trackers(
            new Trackers.Limits(() -> 0, () -> 0),
            Unbounded.memory().newAccount(MemoryUse.TRACKING)),
        id -> null,
        new MessageBudget(new ClientBudget(config()::clientsMaxMemoryBytes, Unbounded.memory())));
  }

  private final LocalSystemDatabase system = new LocalSystemDatabase();
  private final ScriptCache scripts = ScriptCache.of(system, clock);
  private final FunctionStore functions = new FunctionStore(system);

  @Override
  public LocalSystemDatabase system() {
    return system;
  }

  @Override
  public FunctionStore functions() {
    return functions;
  }

  private final SimulatedTime flushTime = new SimulatedTime(1);
  private Flushes flushes;

  @Override
  public Flushes flushes() {
    if (flushes == null) {
      flushes =
          new Flushes(
              faults,
              ring.flushes()::readKeyspaces,
              ring.flushes()::takeCutoff,
              flushTime.newLoop(),
              flushTime,
              frontMetrics);
    }
    return flushes;
  }

  private final SentinelRole sentinelRole = new SentinelRole();

  @Override
  public SentinelRole sentinelRole() {
    return sentinelRole;
  }

  @Override
  public ScriptCache scripts() {
    return scripts;
  }

  @Override
  public AccessControl acl() {
    return new AccessControl(
        new AccessControl.Ports(
            new LocalSystemDatabase(),
            () -> true,
            false,
            new PeerProtection(DataFormat.SUPPORTED::newest, () -> false),
            clock,
            metrics),
        Rights.catalogOf(commands),
        () -> AclSettings.DEFAULT);
  }

  @Override
  public RingView ring() {
    return ring;
  }

  /** Whether this is the port for clients of Redis Cluster. */
  public boolean clusterFace;

  @Override
  public PartitionSet scope() {
    return clusterFace ? ring.headed() : PartitionSet.ALL;
  }

  @Override
  public Databases databases() {
    return new Databases(config().databases(), clusterFace);
  }

  @Override
  public Clients clients() {
    return new Clients() {
      @Override
      public int count() {
        return 1;
      }

      @Override
      public int blocked() {
        return 0;
      }

      @Override
      public void pause(long millis, boolean all) {
        throw new UnsupportedOperationException("there is no connection");
      }

      @Override
      public boolean unblock(long id, boolean withError) {
        return false;
      }

      @Override
      public void unpause() {
        throw new UnsupportedOperationException("there is no connection");
      }

      @Override
      public long recentInputBytes() {
        return 0;
      }

      @Override
      public long recentOutputBytes() {
        return 0;
      }

      @Override
      public long memoryBytes() {
        return 0;
      }

      @Override
      public List<String> infoLines(ClientFilter filter) {
        return List.of();
      }

      @Override
      public void kill(ClientFilter filter, Client caller, IntConsumer done) {
        done.accept(0);
      }
    };
  }

  @Override
  public ServerConfig config() {
    FakeConfig config =
        new FakeConfig() {
          @Override
          public Map<String, String> all() {
            return new TreeMap<>(settings);
          }
        };
    config.maxValueSizeBytes = maxValueBytes;
    config.encodingLimits = encodingLimits;
    config.protoMaxBulkLenBytes = 512 << 20;
    return config;
  }

  @Override
  public MetricRegistry metrics() {
    return metrics;
  }

  @Override
  public FrontMetrics frontMetrics() {
    return frontMetrics;
  }

  public CommandTable commands() {
    return commands;
  }

  public final FakeProcess process = new FakeProcess();

  @Override
  public NodeProcess process() {
    return process;
  }

  public ServerMode mode = ServerMode.CLUSTER;

  @Override
  public ServerFacts facts() {
    return new ServerFacts(
        "0.1.0",
        "0123abcd",
        System.nanoTime(),
        7000,
        "0".repeat(40),
        "/data",
        "memory",
        "",
        1,
        "epoll",
        1,
        mode);
  }

  @Override
  public @Nullable ClusterClients clientListScope() {
    return null;
  }

  @Override
  public boolean clusterFace() {
    return false;
  }

  @Override
  public boolean disownsSlots() {
    return false;
  }

  @Override
  public ServerMode mode() {
    return facts().mode();
  }

  @Override
  public @Nullable ClusterChannels pubSubScope() {
    return null;
  }
}
