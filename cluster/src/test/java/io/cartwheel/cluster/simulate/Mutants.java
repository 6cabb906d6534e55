package io.cartwheel.cluster.simulate;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs seeds against {@link Mutant}s of the production's sources, each in a process of its own,
 * until one fails: a mutant that passes them all shows what the simulator cannot see. The seed that
 * {@link MutantSeeds} has recorded is tried first.
 */
public final class Mutants {
  /** How many seeds are searched unless a command names others. */
  static final long DEFAULT_SEEDS = 5_000;

  /** So many are over before the optimizing compiler pays, and they catch most mutants. */
  private static final long FEW_SEEDS = 200;

  private static final Pattern FAILED_SEED =
      Pattern.compile("^seed (-?\\d+) nodes .*?" + Report.FAIL + "(.*)$", Pattern.MULTILINE);

  private final Path root;
  private final long from;
  private final long to;
  private final MutantSeeds recorded;

  /**
   * What catches a mutant, and the first line of its reason.
   *
   * @param seed null for the test that the mutant names
   */
  public record Failure(@Nullable Long seed, String reason) {
    @Override
    public String toString() {
      return (seed == null ? "its test" : "seed " + seed) + ": " + reason;
    }
  }

  /**
   * @param root of the checkout
   * @param from first seed of a search
   * @param to last seed of a search
   */
  Mutants(Path root, long from, long to) {
    this.root = root;
    this.from = from;
    this.to = to;
    this.recorded = new MutantSeeds(directory(root));
  }

  /** Searches the default seeds. */
  public Mutants(Path root) {
    this(root, 0, DEFAULT_SEEDS - 1);
  }

  static Path directory(Path root) {
    return root.resolve("cluster/src/test/mutants");
  }

  /**
   * Prints a line for each.
   *
   * @param names of those to be run; empty for all
   * @param records whether the seeds that catch them are recorded for the next run
   * @return whether all were caught
   */
  boolean run(List<String> names, boolean records) throws InterruptedException {
    List<Mutant> mutants = new ArrayList<>(Mutant.all(directory(root)));
    List<String> known = mutants.stream().map(Mutant::name).toList();
    for (String name : names) {
      if (!known.contains(name)) {
        throw new IllegalArgumentException("mutant '" + name + "': one of " + known);
      }
    }
    mutants.removeIf(mutant -> !names.isEmpty() && !names.contains(mutant.name()));
    boolean allCaught = true;
    for (Mutant mutant : mutants) {
      Optional<Failure> failure = Optional.empty();
      String outcome;
      try {
        failure = search(mutant);
        outcome = failure.map(Failure::toString).orElse("NOT CAUGHT: " + mutant.breaks());
      } catch (IllegalStateException broken) {
        outcome = "BROKEN: " + broken.getMessage();
      }
      System.out.printf("%-42s %s%n", mutant.name(), outcome);
      if (records && failure.isPresent()) {
        recorded.put(mutant.name(), mutant.checksum(root), failure.get().seed());
      }
      allCaught &= failure.isPresent();
    }
    return allCaught;
  }

  /** Whether its {@link Mutant#checksum} has changed since its catch was recorded. */
  boolean hasChanged(Mutant mutant) {
    return !recorded.wasCaught(mutant.name(), mutant.checksum(root));
  }

  /**
   * Looks for a seed that fails with the mutant and passes without it.
   *
   * @throws IllegalStateException if the mutant does not apply or compile, or if the seed fails
   *     without it, too
   */
  public Optional<Failure> search(Mutant mutant) throws InterruptedException {
    try {
      Path classes = Files.createTempDirectory("cartwheel-mutant");
      try (MutantCompiler compiler = new MutantCompiler(root, classes)) {
        compiler.compile(mutant);
        String mutated = classes + File.pathSeparator + classPath();
        return mutant.test() == null ? search(mutant, mutated) : test(mutant.test(), mutated);
      } finally {
        delete(classes);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private Optional<Failure> search(Mutant mutant, String mutatedClassPath)
      throws IOException, InterruptedException {
    Long hint = recorded.get(mutant.name());
    Optional<Failure> failure =
        hint == null ? Optional.empty() : simulate(mutatedClassPath, mutant, hint, hint);
    if (failure.isEmpty()) {
      failure = simulate(mutatedClassPath, mutant, from, Math.min(to, from + FEW_SEEDS - 1));
    }
    if (failure.isEmpty() && from + FEW_SEEDS <= to) {
      failure = simulate(mutatedClassPath, mutant, from + FEW_SEEDS, to);
    }
    if (failure.isPresent()) {
      long seed = failure.get().seed();
      Optional<Failure> unmutated = simulate(classPath(), mutant, seed, seed);
      if (unmutated.isPresent()) {
        throw new IllegalStateException(
            "the unchanged sources fail, too, with " + mutant.options() + ": " + unmutated.get());
      }
    }
    return failure;
  }

  /** Runs a test that the module's own suite runs without the mutant. */
  private static Optional<Failure> test(String test, String mutatedClassPath)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                java(),
                "-XX:TieredStopAtLevel=1",
                "-Xmx1g",
                "-cp",
                mutatedClassPath,
                TestRunner.class.getName(),
                test)
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    int code = process.waitFor();
    Optional<String> reason =
        output.lines().filter(line -> line.startsWith(Report.FAIL)).findFirst();
    if (code != 0 && (code != 1 || reason.isEmpty())) {
      throw new IllegalStateException(test + " ended with " + code + ": " + output);
    }
    return reason.map(line -> new Failure(null, line.substring(Report.FAIL.length())));
  }

  private static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  private static String classPath() {
    return System.getProperty("java.class.path");
  }

  /** Runs seeds with the mutant's options until one fails. */
  private static Optional<Failure> simulate(String classPath, Mutant mutant, long first, long last)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(java());
    if (last - first < FEW_SEEDS) {
      command.add("-XX:TieredStopAtLevel=1");
    }
    command.addAll(
        List.of(
            first == last ? "-XX:+UseSerialGC" : "-XX:+UseParallelGC",
            "-XX:FreqInlineSize=70",
            "-Xmx1g",
            "-cp",
            classPath));
    command.addAll(
        List.of(Simulate.class.getName(), "--once", "--first", "--seeds", first + ".." + last));
    command.addAll(mutant.options());
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    int code = process.waitFor();
    if (code == 0) {
      return Optional.empty();
    }
    Matcher failed = FAILED_SEED.matcher(output);
    if (!failed.find()) {
      String end = output.substring(Math.max(0, output.length() - 2_000));
      throw new IllegalStateException("the simulator ended with " + code + ": " + end);
    }
    return Optional.of(new Failure(Long.parseLong(failed.group(1)), failed.group(2)));
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
