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
 * For each mutant, the seed that caught it last, and a checksum of its sources at that time. A seed
 * is only a hint that saves a search: any change to the nodes or to the simulator can change what
 * it does.
 */
final class MutantSeeds {
  private static final String HEADER =
      "# The checksum of each mutant's sources when it was last caught, and the seed to try first.\n"
          + "# Written by: deploy/bin/simulate mutants --record";

  /** Without a seed if a test catches the mutant. */
  private record Catch(String checksum, @Nullable Long seed) {
    static Catch parse(String text) {
      String[] words = text.split(" ", -1);
      return new Catch(words[0], words.length > 1 ? Long.valueOf(words[1]) : null);
    }

    @Override
    public String toString() {
      return seed == null ? checksum : checksum + " " + seed;
    }
  }

  private final Path file;
  private final SortedMap<String, Catch> seeds = new TreeMap<>();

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
    read.forEach((name, seed) -> seeds.put((String) name, Catch.parse((String) seed)));
    seeds.keySet().retainAll(Mutant.all(directory).stream().map(Mutant::name).toList());
  }

  @Nullable Long get(String mutant) {
    return seeds.containsKey(mutant) ? seeds.get(mutant).seed : null;
  }

  /** Whether the mutant was caught when its sources had this {@link Mutant#checksum}. */
  boolean wasCaught(String mutant, String checksum) {
    return seeds.containsKey(mutant) && seeds.get(mutant).checksum.equals(checksum);
  }

  /** Writes the file at once, so that a search that is interrupted keeps what it has found. */
  void put(String mutant, String checksum, @Nullable Long seed) {
    seeds.put(mutant, new Catch(checksum, seed));
    List<String> lines = new ArrayList<>(List.of(HEADER));
    seeds.forEach((name, itsSeed) -> lines.add(name + "=" + itsSeed));
    try {
      Files.write(file, lines);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
