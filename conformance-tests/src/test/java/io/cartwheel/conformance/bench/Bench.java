package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.Arguments.WrongUsageException;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.injection.DelayLine.Delay;
import io.cartwheel.conformance.injection.LinkProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** {@code deploy/bin/bench}: starts servers, measures them, and writes a report. */
public final class Bench {
  private static final int WRONG_USAGE = 2;
  private static final long ASK_MILLIS = TimeUnit.SECONDS.toMillis(20);

  /**
   * Where {@code deploy/bin/bench} has built the commit of {@code --against}; named by its hash.
   */
  private static final Path OTHER_BUILD = Path.of(System.getProperty("cartwheel-against", ""));

  private final BenchOptions options;
  private final Path home;
  private final Path out;
  private final Progress progress = new Progress(Boolean.getBoolean("cartwheel-terminal"));
  private final List<String> failures = new ArrayList<>();

  private Bench(BenchOptions options, Path home, Path out) {
    this.options = options;
    this.home = home;
    this.out = out;
  }

  /** As {@code deploy/bin/bench --help} says; the property cartwheel-home is the checkout. */
  public static void main(String... words) {
    Path home = Path.of(System.getProperty("cartwheel-home", "."));
    List<String> rest = Arrays.asList(words);
    int code;
    try {
      if (!rest.isEmpty() && rest.get(0).equals("load")) {
        code = LoadCommand.run(LoadOptions.parse(rest.subList(1, rest.size())), home);
      } else {
        code = run(BenchOptions.parse(rest), home);
      }
    } catch (WrongUsageException e) {
      System.err.println("cartwheel: " + e.getMessage());
      code = WRONG_USAGE;
    } catch (IOException e) {
      System.err.println("cartwheel: " + e.getMessage());
      code = 1;
    }
    System.exit(code);
  }

  private static int run(BenchOptions options, Path home) throws IOException {
    if (options.help()) {
      System.out.print(Arguments.help(new BenchCommandLine()));
      return 0;
    }
    Path out = options.out() == null ? freshFolder(home) : Path.of(options.out());
    String[] files = out.toFile().list();
    if (Files.exists(out) && (files == null || files.length > 0)) {
      throw new WrongUsageException(
          "option --out is '" + out + "'; allowed: an empty folder, or a new one");
    }
    return new Bench(options, home, out.toAbsolutePath().normalize()).run() ? 0 : 1;
  }

  private static Path freshFolder(Path home) {
    String now = now("yyyy-MM-dd-HHmmss");
    return home.resolve(".cartwheel").resolve("bench").resolve(now);
  }

  private static String now(String pattern) {
    return DateTimeFormatter.ofPattern(pattern).format(ZonedDateTime.now(ZoneId.systemDefault()));
  }

  /** Returns whether nothing went wrong. */
  private boolean run() throws IOException {
    try (Sandbox sandbox = new Sandbox(out.resolve("data"))) {
      Report report = new Report(out, title());
      report.text(machine(sandbox));
      if (options.delayMillis() > 0) {
        report.text(
            "Messages between nodes are delayed by "
                + options.delayMillis()
                + " ms in each direction, in proxies whose CPU time is not counted.");
      }
      Launcher launcher = launcher(sandbox, home);
      for (String part : options.parts()) {
        progress.begin(part, options.parts().indexOf(part) + 1, options.parts().size());
        run(part, experiment(part, sandbox, launcher), report);
        if (sandbox.isClosed()) {
          // Ctrl-C: the servers are being stopped, and this process ends with the last.
          return false;
        }
      }
      if (!failures.isEmpty()) {
        report.section("What went wrong");
        report.text("- " + String.join("\n- ", failures));
      }
      progress.end();
      System.out.println(report.page());
    }
    System.out.println("This report and its plots are in " + out);
    return failures.isEmpty();
  }

  private Launcher launcher(Sandbox sandbox, Path build) {
    return new Launcher(
        sandbox, build, progress, options.delayMillis() > 0 ? this::slowLink : null);
  }

  private Runnable slowLink(int from, int to) {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    LinkProxy proxy =
        new LinkProxy(new InetSocketAddress(loopback, from), new InetSocketAddress(loopback, to));
    Delay delay = new Delay(options.delayMillis(), 0, 0);
    proxy.outward(delay);
    proxy.inward(delay);
    return proxy::close;
  }

  private void run(String part, Experiment experiment, Report report) {
    try {
      experiment.run(report).forEach(failure -> failures.add(part + ": " + failure));
    } catch (IOException e) {
      failures.add(part + ": " + e.getMessage());
    }
  }

  private Experiment experiment(String part, Sandbox sandbox, Launcher launcher) {
    FixedRates loops = new FixedRates(options, progress);
    Launcher commit = launcher(sandbox, OTHER_BUILD);
    return switch (part) {
      case "throughput" -> new Throughput(options, sandbox, launcher, progress);
      case "latency" -> new TailLatency(options, sandbox, launcher, loops);
      case "coordination" -> new Coordination(options, launcher, loops);
      case "fsync" -> new Durability(options, launcher, loops);
      case "moves" -> new Moves(options, sandbox, launcher, loops);
      case "commands" ->
          options.against()
              ? new CommitComparison(options, sandbox, launcher, commit, progress)
              : new CommandCosts(options, sandbox, launcher, progress);
      case "collections" -> new CollectionCosts(options, sandbox, launcher, progress);
      case "transactions" -> new Transactions(options, launcher, progress);
      case "applications" ->
          options.against()
              ? new ApplicationComparison(options, launcher, commit, progress)
              : new Applications(options, launcher, progress);
      case "queues" ->
          new JobQueues(
              options,
              sandbox,
              options.against() ? List.of(launcher, commit) : List.of(launcher),
              progress,
              home);
      case "gateway" -> new RecommendedSetup(options, sandbox, launcher, commit, progress, home);
      case "uses" -> new UseComparison(options, launcher, progress);
      case "durability" -> new LikeForLike(options, launcher, progress);
      case "growth" -> new Growth(options, launcher, progress);
      case "consistency" -> new ConsistencyCosts(options, sandbox, launcher, progress);
      case "failover" -> new Failover(options, sandbox, home, progress);
      case "cache" -> new CacheCost(options, sandbox, launcher, progress);
      case "hitrates" -> new CacheHitRates(options, launcher, progress);
      case "json" -> new JsonCosts(options, sandbox, launcher, progress);
      case "production" -> new Production(options, launcher, progress);
      case "engines" -> new Engines(options, sandbox, launcher, loops, progress);
      case "versions" -> new Divergence(options, launcher, progress);
      case "footprint" -> new Footprint(options, sandbox, launcher, progress);
      case "large" -> new LargeData(options, sandbox, launcher, progress);
      case "maintenance" -> new Maintenance(options, sandbox, launcher, commit, progress);
      case "tls" -> new TlsCost(options, sandbox, launcher, progress);
      case "peers" -> new Throughput(options, sandbox, launcher, progress)::runPeers;

      default -> throw new IllegalArgumentException(part);
    };
  }

  private String title() {
    return options.against()
        ? "The checkout against commit " + OTHER_BUILD.getFileName()
        : "Cartwheel beside redis-server";
  }

  /** What the figures depend on. */
  private String machine(Sandbox sandbox) throws IOException {
    String redis = sandbox.run(List.of("redis-server", "--version"), ASK_MILLIS);
    return String.format(
        Locale.ROOT,
        "%s, Cartwheel %s on Java %s, redis-server %s, %d cores, %s %s. Servers and clients share"
            + " the machine. CPU time leaves out the JIT compilers; `JIT %%` is their share of all"
            + " CPU time.",
        now("yyyy-MM-dd HH:mm"),
        revision(sandbox),
        Runtime.version(),
        redis.replaceAll(".*v=(\\S+).*", "$1"),
        Runtime.getRuntime().availableProcessors(),
        System.getProperty("os.name"),
        System.getProperty("os.version"));
  }

  private String revision(Sandbox sandbox) {
    try {
      return sandbox.run(
          List.of("git", "-C", home.toString(), "describe", "--always", "--dirty"), ASK_MILLIS);
    } catch (IOException e) {
      return "of an unknown revision";
    }
  }
}
