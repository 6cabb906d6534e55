package io.cartwheel.resp.command.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScriptHistoryTest {
  private final ScriptHistory history = new ScriptHistory();

  @Test
  void suffixOfADeclaredKey_isPredictedAfterTwoRuns() {
    run(keys("q:", "q:1"), "q:1", "q:1:lock", "q:2");
    assertEquals(List.of(), history.predict(keys("q:", "q:2")));

    run(keys("q:", "q:2"), "q:2", "q:2:lock", "q:3");

    assertEquals(keys("q:7:lock"), history.predict(keys("q:", "q:7")));
    assertEquals(List.of(), history.predict(keys("q:")));
  }

  @Test
  void suffixOfAFoundKey_isPredictedWhenSuchAKeyIsFound() {
    run(keys("wait"), "job:1", "job:1:lock");
    run(keys("wait"), "job:2", "job:2:lock");
    run(keys("wait"), "wait");

    assertEquals(keys("job:3:lock"), run(keys("wait"), "wait", "job:3", "job:3:lock"));
  }

  @Test
  void suffixThatIsNoLongerUsed_isForgotten() {
    run(keys("a"), "a:x");
    run(keys("b"), "b:x");
    run(keys("c"), "c:y");

    assertEquals(List.of(), history.predict(keys("d")));
  }

  /** Returns the keys that were predicted on the way. */
  private List<Key> run(List<Key> declared, String... used) {
    ScriptHistory.Recorder recorder = history.new Recorder(declared);
    List<Key> predicted = new ArrayList<>();
    keys(used).forEach(key -> predicted.addAll(recorder.onKey(key)));
    recorder.end(0);
    return predicted;
  }

  private static List<Key> keys(String... names) {
    return Stream.of(names).map(name -> new Key(name.getBytes(ISO_8859_1))).toList();
  }
}
