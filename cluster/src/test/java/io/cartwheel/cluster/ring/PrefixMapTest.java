package io.cartwheel.cluster.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class PrefixMapTest {
  private static final List<String> PREFIXES = List.of("", "a", "ab", "abc", "b");

  private static Keyspace keyspace(int database, String prefix, int n) {
    return new Keyspace(prefix, n, 1, 1, Keyspace.Conflicts.NEWEST, 0, Keyspace.Fsync.NO)
        .forKeys(database, prefix);
  }

  private static Keyspaces draw(SplittableRandom random) {
    Keyspaces all = new Keyspaces(List.of(keyspace(Database.ALL, "", 1)));
    for (int left = random.nextInt(6); left > 0; left--) {
      all =
          all.with(
              keyspace(
                  random.nextInt(Database.ALL, 2),
                  PREFIXES.get(random.nextInt(PREFIXES.size())),
                  random.nextInt(1, 4)));
    }
    return all;
  }

  @Test
  void combinedMaps_resolveKeysAsKeyspacesDo() {
    for (int seed = 0; seed < 300; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Keyspaces one = draw(random);
      Keyspaces other = draw(random);
      PrefixMap<Integer> second = PrefixMap.from(other, Keyspace::n);
      PrefixMap<Integer> sum = PrefixMap.from(one, Keyspace::n).combine(second, Integer::sum);
      Set<Integer> withinA = new TreeSet<>();
      for (int database = 0; database < 3; database++) {
        for (String key : PREFIXES) {
          int expected = one.at(database, key).n() + other.at(database, key).n();
          assertEquals(
              expected, sum.get(database, key.getBytes(StandardCharsets.UTF_8)), "seed " + seed);
          if (key.startsWith("a")) {
            withinA.add(expected);
          }
        }
      }
      assertEquals(
          withinA,
          sum.within(Database.ALL, new byte[] {'a'}).stream()
              .map(PrefixMap.Rule::value)
              .collect(Collectors.toSet()),
          "seed " + seed);
      assertEquals(
          PrefixMap.from(one, Keyspace::n), sum.combine(second, (a, b) -> a - b), "seed " + seed);
    }
  }
}
