package io.cartwheel.resp.command.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Key;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FamilyReadAheadTest {
  private static final Caller CALLER = new Caller(2, 0, null, 0, 0, 0, null, null, null, null);

  private final KeyFamilies memory = new KeyFamilies();

  // Of the last transaction.
  private final Set<Key> locked = new HashSet<>();
  private final Set<Key> wanted = new HashSet<>();
  private final Set<Key> used = new HashSet<>();
  private int rounds;

  private boolean isAllInMemory;
  private int nextJob = 500;

  @Test
  void idsThatAreArgumentsOrCount_takeOneRound() {
    transact(List.of("7"), this::finishAndTake);
    assertEquals(4, rounds);
    transact(List.of("93"), this::finishAndTake);
    assertEquals(2, rounds);

    transact(List.of("41"), this::finishAndTake);

    assertEquals(1, rounds);
    assertEquals(used, locked);
  }

  @Test
  void pipeline_takesOneRound_withIdsThatAreNoNumbers() {
    transact(uuids(0, 3), this::finishAndTake);
    transact(uuids(3, 6), this::finishAndTake);

    transact(uuids(6, 30), this::finishAndTake);

    assertEquals(1, rounds);
    assertEquals(used, locked);
  }

  @Test
  void numbersThatOtherNodesTakeToo_areGuessedOnlyWithinATransaction() {
    for (int i = 0; i < 3; i++) {
      nextJob += 100;
      transact(uuids(10 * i, 10 * i + 10), this::finishAndTake);
    }

    assertEquals(2, rounds);
    assertEquals(used, locked);
  }

  @Test
  void familyThatIsNoLongerUsed_isGuessedOnce() {
    IntStream.range(0, 3).forEach(i -> transact(List.of("" + i), this::finishAndTake));
    transact(List.of("8"), this::finish);
    assertEquals(used.size() + 2, locked.size());

    transact(List.of("9"), this::finish);

    assertEquals(used, locked);
  }

  @Test
  void scriptThatFindsItsKeysInMemory_isForgotten() {
    transact(List.of("7"), this::finishAndTake);
    assertEquals(2, memory.get(KeyFamilies.nameOf(call("7"))).size());
    isAllInMemory = true;

    transact(List.of("8"), this::finishAndTake);

    assertEquals(List.of(), memory.get(KeyFamilies.nameOf(call("7"))));
  }

  @Test
  void scriptWithManyKeys_isRememberedWithinTheLimits() {
    transact(
        List.of("1"),
        (readAhead, id) -> {
          for (char c = 'a'; c <= 'z'; c++) {
            use(readAhead, "GET", "job:" + "9".repeat(30) + ":" + c);
            use(readAhead, "GET", c + ":1");
          }
        });

    List<KeyFamily> families = memory.get(KeyFamilies.nameOf(call("1")));
    assertEquals(KeyFamilies.MAX_FAMILIES, families.size());
    assertTrue(
        families.stream().allMatch(one -> one.suffixes().size() <= KeyFamilies.MAX_SUFFIXES));
  }

  private void finish(FamilyReadAhead readAhead, String id) {
    use(readAhead, "GET", "job:" + id + ":lock");
    use(readAhead, "SCARD", "job:" + id + ":children");
  }

  private void finishAndTake(FamilyReadAhead readAhead, String id) {
    finish(readAhead, id);
    use(readAhead, "SET", "job:" + ++nextJob + ":lock");
    use(readAhead, "HGETALL", "job:" + nextJob);
  }

  private void transact(List<String> ids, BiConsumer<FamilyReadAhead, String> script) {
    List.of(locked, wanted, used).forEach(Set::clear);
    rounds = 0;
    locked.add(key("queue"));
    used.add(key("queue"));
    FamilyReadAhead readAhead =
        new FamilyReadAhead(
            memory, ids.stream().map(FamilyReadAheadTest::call).toList(), this::expect);
    for (String id : ids) {
      readAhead.onScript();
      script.accept(readAhead, id);
      readAhead.onScriptEnded();
    }
  }

  private boolean expect(List<Key> keys) {
    wanted.addAll(keys);
    return isAllInMemory || locked.containsAll(keys);
  }

  private void use(FamilyReadAhead readAhead, String command, String name) {
    List<Key> keys = List.of(key(name));
    used.addAll(keys);
    boolean isMissing = !expect(keys);
    readAhead.onCommand(command, keys, isMissing);
    if (isMissing) {
      rounds++;
      locked.addAll(wanted);
    }
  }

  private static List<String> uuids(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> new UUID(-i, 31L * i).toString()).toList();
  }

  private static ScriptCall call(String id) {
    List<byte[]> words = List.of("queue".getBytes(ISO_8859_1), id.getBytes(ISO_8859_1));
    return new ScriptCall(new Source("sha", new byte[0]), words, 1, false, CALLER);
  }

  private static Key key(String name) {
    return new Key(name.getBytes(ISO_8859_1));
  }
}
