package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.Arguments.Seconds;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What {@code deploy/bin/bench load} is asked for. Immutable. */
record LoadOptions(
    List<Integer> connections,
    List<Integer> pipelines,
    List<String> commands,
    List<Integer> rates,
    long millis,
    long requests,
    int nodes,
    List<Integer> running,
    boolean spread,
    int keys,
    boolean zipf,
    int valueBytes,
    boolean burn,
    boolean redis,
    boolean help) {

  @Command(
      sortOptions = false,
      synopsisHeading = "usage: ",
      customSynopsis = "deploy/bin/bench load [OPTION ...]",
      description =
          "%nStarts a cluster on this machine, and a redis-server that keeps nothing on the disk;"
              + " lets closed loops of connections run against each, prints what they can do, and stops"
              + " both. Ends with 1 if a command was answered with an error, or not at all.%n")
  static final class CommandLine {
    @Option(
        names = "--connections",
        paramLabel = "N",
        split = ",",
        description = "connections at once (50)")
    private List<Integer> connections = List.of(50);

    @Option(
        names = "--pipeline",
        paramLabel = "P",
        split = ",",
        description = "commands that each sends at once (1,16)")
    private List<Integer> pipelines = List.of(1, 16);

    @Option(
        names = "--commands",
        paramLabel = "C",
        split = ",",
        description = "of SET, GET, INCR (SET,GET)")
    private List<String> commands;

    @Option(
        names = "--rate",
        paramLabel = "R",
        split = ",",
        description =
            "instead sends R commands per second, as many GETs as SETs, whatever the servers"
                + " do; a command's time counts from when it was due")
    private List<Integer> rates = List.of();

    @Option(
        names = "--seconds",
        paramLabel = "S",
        converter = Seconds.class,
        description = "of each measurement (10); there is one to warm up before the first")
    private long millis = 10_000;

    @Option(
        names = "--requests",
        paramLabel = "R",
        description = "ends each measurement after about this many commands")
    private int requests = Integer.MAX_VALUE;

    @Option(
        names = "--keys",
        paramLabel = "K",
        description = "keys that are drawn from (100000); 1 makes it a hot key")
    private int keys = 100_000;

    @Option(
        names = "--zipf",
        description = "draws the Nth key a Nth as often as the first, else all alike")
    private boolean zipf;

    @Option(names = "--value-bytes", paramLabel = "B", description = "of a value (100)")
    private int valueBytes = 100;

    @Option(names = "--nodes", paramLabel = "N", description = "of the cluster (3)")
    private int nodes = 3;

    @Option(
        names = "--running",
        paramLabel = "P",
        split = ",",
        description = "starts nothing, and measures what listens on these ports")
    private List<Integer> running = List.of();

    @Option(names = "--spread", description = "connections to all nodes, else to the first")
    private boolean spread;

    @Option(names = "--burn", description = "burns all cores with other processes meanwhile")
    private boolean burn;

    @Option(names = "--no-redis", description = "without redis-server and the ratio to it")
    private boolean noRedis;

    @Option(
        names = {"-h", "--help"},
        description = "prints this")
    private boolean help;
  }

  static LoadOptions parse(List<String> words) {
    CommandLine given = Arguments.parse(new CommandLine(), words);
    return new LoadOptions(
        given.connections,
        given.pipelines,
        Arguments.choices(
            "--commands", given.commands, List.of("SET", "GET", "INCR"), List.of("SET", "GET")),
        given.rates,
        given.millis,
        given.requests,
        given.nodes,
        given.running,
        given.spread,
        given.keys,
        given.zipf,
        given.valueBytes,
        given.burn,
        !given.noRedis && given.running.isEmpty(),
        given.help);
  }
}
