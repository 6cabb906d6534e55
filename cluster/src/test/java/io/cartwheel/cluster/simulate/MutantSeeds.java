package io.cartwheel.cluster.simulate;

import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * For each mutant, the seed that caught it last. These are only hints that save a search: any
 * change to the nodes or to the simulator can change what a seed does.
 */
final class MutantSeeds {
  private static final String HEADER =
      "# The seed to try first for each mutant. Written by: deploy/bin/simulate mutants --record";

  private final Path file;
  private final SortedMap<String, Long> seeds = new TreeMap<>();

  /** Reads the seeds of the mutants in a directory. */
  MutantSeeds(Path directory) {
    file = directory.resolve("seeds.properties");
    Properties read = new Properties();
    if (Files.exists(file)) {
      try (Reader reader = Files.newBufferedReader(file)) {
        read.load(reader);
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
    read.forEach((name, seed) -> seeds.put((String) name, Long.valueOf((String) seed)));
    seeds.keySet().retainAll(Mutant.all(directory).stream().map(Mutant::name).toList());
  }

  @Nullable Long get(String mutant) {
    return seeds.get(mutant);
  }

  /** Writes the file at once, so that a search that is interrupted keeps what it has found. */
  void put(String mutant, long seed) {
    seeds.put(mutant, seed);
    List<String> lines = new ArrayList<>(List.of(HEADER));
    seeds.forEach((name, itsSeed) -> lines.add(name + "=" + itsSeed));
    try {
      Files.write(file, lines);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
