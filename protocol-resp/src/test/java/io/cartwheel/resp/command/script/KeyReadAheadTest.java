package io.cartwheel.resp.command.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.protocol.Reply;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyReadAheadTest {
  private final KeyReadAhead readAhead = new KeyReadAhead(List.of());
  private final Set<Key> locked = new HashSet<>();
  private final Set<Key> used = new HashSet<>();
  private int rounds;

  @Test
  void loopOverAReply_takesFewRounds_andLocksNothingInVain() {
    SplittableRandom random = new SplittableRandom(1);
    List<String> ids = random.longs(1_000).mapToObj(Long::toHexString).toList();
    readAhead.onReply(
        new Reply.Array(
            ids.stream().flatMap(id -> Stream.of(id, "1.5")).map(Reply::bulk).toList()));

    for (String id : ids) {
      use("job:" + id);
      readAhead.onReply(new Reply.Array(Collections.nCopies(4, Reply.bulk("a field"))));
      use("job:" + id + ":logs");
    }

    assertTrue(rounds < 30, rounds + " rounds");
    assertEquals(used, locked);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, -1, 3})
  void loopOverNumbers_takesFewRounds(int step) {
    for (int i = 0; i < 1_000; i++) {
      use("q2:" + (5_000 + i * step) + ":x");
    }

    assertTrue(rounds < 15, rounds + " rounds");
    assertTrue(locked.size() <= used.size() + 256);
  }

  @Test
  void scriptsThatEachTakeTheNextNumber_lockAsManyKeysAsScriptsFollow() {
    for (int left = 31; left >= 0; left--) {
      readAhead.onScript(List.of(), left);
      use("job:" + (100 - left));
    }

    assertEquals(2, rounds);
    assertEquals(used, locked);
  }

  @Test
  void loopsThatShareAPattern_areFollowedSeparately() {
    for (int left = 19; left >= 0; left--) {
      readAhead.onScript(List.of(), left);
      use("job:" + (100 - left));
      use("job:" + (900 - left));
    }

    assertEquals(4, rounds);
    assertEquals(used, locked);
  }

  @Test
  void unrelatedKeys_causeNoGuesses() {
    readAhead.onReply(new Reply.Array(Collections.nCopies(10, Reply.bulk("a"))));

    Stream.of("user:17", "user:950", "user:3", "b", "", "user:" + "9".repeat(30))
        .forEach(this::use);

    assertEquals(used, locked);
  }

  private void use(String name) {
    Key key = new Key(name.getBytes(ISO_8859_1));
    used.add(key);
    rounds += locked.add(key) ? 1 : 0;
    locked.addAll(readAhead.onKey(key));
  }
}
