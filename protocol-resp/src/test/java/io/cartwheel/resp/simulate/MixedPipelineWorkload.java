package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.environment.Countdown;
import io.cartwheel.resp.simulate.MixedPipeline.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Clients pipeline reads and writes of every size over {@link BoundedSocket}s, and take the replies
 * in awkward ways. Each reply must be that of the {@link MixedPipeline}'s model, and {@link
 * ClientOracles} demands that it comes.
 */
@NullMarked
final class MixedPipelineWorkload implements Workload {
  /** What a client does with the replies to one pipeline. */
  enum Habit {
    /** It reads them as they come. */
    PROMPT,
    /** It rests after each read. */
    SLOW,
    /** It writes the whole pipeline before it reads, as Jedis and redis-py do. */
    WRITES_FIRST,
    /** It closes the connection after some of their bytes. */
    LEAVES
  }

  /**
   * The proportions of one client.
   *
   * @param socketBytes the least that its sockets hold
   * @param pipelineBytes of the commands and replies together, about
   * @param turns it sends a pipeline in one of so many of its turns
   */
  private record Scale(int socketBytes, int valueBytes, int pipelineBytes, int turns) {}

  /** The last one has long words and replies even at the thresholds of production. */
  private static final List<Scale> SCALES =
      List.of(
          new Scale(128, 256, 8 << 10, 1),
          new Scale(1 << 10, 4 << 10, 48 << 10, 2),
          new Scale(16 << 10, 96 << 10, 768 << 10, 4));

  /** A client that leaves must fill new keys afterwards, so it does that less often. */
  private static final List<Habit> HABITS =
      List.of(
          Habit.PROMPT,
          Habit.PROMPT,
          Habit.SLOW,
          Habit.WRITES_FIRST,
          Habit.WRITES_FIRST,
          Habit.LEAVES);

  static final String LEFT = "clients that left within their replies";

  private static final int MAX_COMMANDS = 32;
  private static final String CROWDED = "mixed:crowded";
  private static final int CROWD = 3;

  /** Longer than the tick at which a session looks whether its client reads. */
  private static final long LONG_REST_NANOS = 250_000_000;

  private static final long SHORT_REST_NANOS = 10_000_000;

  private final Simulation simulation;
  private final SplittableRandom random;
  private final List<Call> adds = new ArrayList<>();
  private final List<MixedPipeline> abandoned = new ArrayList<>();
  private int models;

  MixedPipelineWorkload(Simulation simulation) {
    this.simulation = simulation;
    this.random = simulation.random;
    SCALES.forEach(scale -> simulation.clients.add(1, new Client(scale)));
    simulation.clients.add(1, this::addTogether);
  }

  /** Writes of several connections queue up at one key, which those of a pipeline never do. */
  private void addTogether(Connection leader, Runnable done) {
    Countdown left = new Countdown();
    for (int i = 0; i < CROWD; i++) {
      Connection connection = leader.neighbour();
      Call add = new Call("SADD", CROWDED, adds.size() + ".".repeat(Sizes.upTo(200, random)));
      adds.add(add);
      Runnable ended = left.add();
      connection.send(
          add,
          () -> {
            if (connection != leader) {
              connection.reset();
            }
            ended.run();
          });
    }
    left.whenEnded(done);
  }

  /** The pipelines' replies were judged as they came. */
  @Override
  public void check() {
    // The later phases copy every key several times.
    LinkedSites.all(simulation, abandoned.stream().map(MixedPipeline::deletion).toList());
    Set<String> members = Set.copyOf(simulation.query("SMEMBERS", CROWDED).texts());
    for (Call add : adds) {
      if (members.contains(add.words.get(2)) ? add.isRefused() : add.isAcknowledged()) {
        throw new AssertionError(CROWDED + " contradicts " + add);
      }
    }
  }

  private final class Client implements Clients.Operation, BoundedSocket.Reader {
    private final Scale scale;
    private final List<Call> history = new ArrayList<>();
    private MixedPipeline model;
    private @Nullable Connection connection;
    private Habit habit = Habit.PROMPT;
    private long bytesToLeave;

    Client(Scale scale) {
      this.scale = scale;
      this.model = newModel();
    }

    private MixedPipeline newModel() {
      history.clear();
      return new MixedPipeline(simulation, "mixed" + models++, scale.valueBytes);
    }

    @Override
    public void run(Connection usual, Runnable done) {
      if (connection == null || !connection.isOpen()) {
        connection = usual.bounded(scale.socketBytes << random.nextInt(4), this);
      }
      if (connection == null || random.nextInt(scale.turns) > 0) {
        done.run();
        return;
      }
      List<Step> steps = model.next(random.nextInt(1, MAX_COMMANDS), scale.pipelineBytes);
      habit = simulation.any(HABITS);
      long replyBytes =
          steps.stream().flatMap(step -> step.expected().stream()).mapToLong(String::length).sum();
      bytesToLeave = random.nextLong(replyBytes + 1);
      connection.send(
          steps.stream().map(Step::call).toList(),
          () -> {
            judge(steps, usual);
            habit = Habit.PROMPT;
            done.run();
          });
    }

    @Override
    public boolean writesFirst() {
      return habit == Habit.WRITES_FIRST;
    }

    @Override
    public long restNanosAfter(int bytes) {
      bytesToLeave -= bytes;
      if (habit == Habit.LEAVES && bytesToLeave < 0 && connection != null) {
        simulation.count(LEFT);
        connection.leave();
      }
      return habit != Habit.SLOW
          ? 0
          : random.nextLong(random.nextInt(20) == 0 ? LONG_REST_NANOS : SHORT_REST_NANOS);
    }

    /** After a command that may not have had its effect, the client goes on with new keys. */
    private void judge(List<Step> steps, Connection usual) {
      for (Step step : steps) {
        Call call = step.call();
        history.add(call);
        if (!call.isAcknowledged() || call.hasFaultError() || isExcusedAnomaly(step)) {
          if (call.healthy) {
            // A snapshot that the node has failed to release takes memory once its key changes.
            usual.send(model.lastWrites(), () -> {});
          }
          abandoned.add(model);
          model = newModel();
          return;
        }
      }
      simulation.count("mixed pipelines, " + habit.name().toLowerCase(Locale.ROOT));
    }

    private boolean isExcusedAnomaly(Step step) {
      if (step.isMet()) {
        return false;
      }
      List<String> texts = step.call().texts();
      boolean hasSiblings =
          texts.containsAll(step.expected())
              || texts.stream().anyMatch(text -> text.startsWith("-CONFLICT"));
      if (simulation.excusesAny(history, Excuse.FALLBACKS)
          || (step.countsTooFewFields() && simulation.excuses(step.call(), Excuse.RETRIED_COUNT))
          || (hasSiblings && simulation.excusesAny(history, Excuse.SIBLINGS))) {
        return true;
      }
      throw new AssertionError(
          (step.call() + " at " + step.call().node + " instead of " + step.expected())
              .replaceAll("\\.{4,}", "..."));
    }
  }
}
