package io.cartwheel.resp.command.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.plan.AtomicStep;
import io.cartwheel.resp.command.session.KeyVersion;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.fake.Console;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients see of counters after a cut. Commands joined by "&amp;" are a transaction. */
class CountersTest {
  private final Console one = new Console();
  private final Console other = new Console();

  @BeforeEach
  void twoSides() {
    other.coordinator.restartAs(2);
  }

  /** Before the cut; one side; the other, later; a question after the cut; its answer. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          | INCR k | INCR k | GET k | 2
          INCRBY k 5 | INCR k, INCR k | DECRBY k 3, DECR k | INCR k | 4
          INCREX k | INCREX k BYINT 9 UBOUND 3 SATURATE | INCREX k UBOUND 3 EX 9 ENX | GET k | 4
          | INCREX k BYFLOAT 0.5 | INCREX k BYFLOAT 0.25 PERSIST | GET k | 0.75
          SET k 100 | INCR k | INCR k | APPEND k x, GET k | 102x
          SET k 1e2 | INCRBYFLOAT k 0.1 | INCRBYFLOAT k 0.2 | GET k | 100.3
          | INCRBYFLOAT k 9.5 | INCRBYFLOAT k 0.5 | INCR k | 11
          SET k 9223372036854775806 | INCR k | INCR k | GET k | 9223372036854775808
          SET k 9223372036854775806 | INCR k | INCR k | DECR k | ERR value
          INCR k | INCR k, EXPIRE k 9, PERSIST k | INCR k, GETEX k EX 9, INCR k | GET k | 4
          SET k 7 | EXPIRE k 9, INCR k | INCR k | GET k | 9
          SET k 007 | EXPIRE k 9 | EXPIRE k 5 | GET k | 007
          INCR k | INCR k, EXPIRE k 90 | INCR k, EXPIRE k 50 | TTL k | 90
          INCR k | INCR k | EXPIRE k 50 | TTL k | -1
          INCR k | INCR k, PEXPIRE k 1 | INCRBY k 5 | GET k | 6
          INCR k | INCR k & INCR k & EXPIRE k 9 | INCR k & EXPIRE k 9 | GET k | 4
          INCR k | INCR k & HSET {k}h f v & INCR k & EXPIRE k 9 | INCR k | GET k | 4
          INCR k | SET k 50 & INCR k | INCR k | INCR k | CONFLICT key
          INCR k | SET k 50 & HSET {k}h f v & INCR k | INCR k | INCR k | CONFLICT key
          INCR k | SET k 50 | INCR k | INCR k | CONFLICT key
          INCR k | APPEND k 0 | INCR k | INCR k | CONFLICT key
          | INCR k | SET k 50 | INCR k | CONFLICT key
          | SET k word | INCR k | INCR k | CONFLICT key
          | SET k 50 | INCR k | GET k | 51
          INCRBY k 5 | DEL k | INCR k | GET k | 6
          INCRBY k 5 | DEL k, INCR k | INCR k | GET k | 7
          INCR newest:k | INCR newest:k | INCR newest:k | GET newest:k | 3
          INCR newest:k | INCR newest:k | SET newest:k 50 | GET newest:k | 50
          INCR newest:k | INCR newest:k | DEL newest:k | EXISTS newest:k | 0
          """)
  void strings_addUp(String before, String left, String right, String question, String answer) {
    cut(before, left, right);

    assertEquals(answer, run(one, question));
    assertEquals(answer, run(other, question));
  }

  /** As {@link #strings_addUp}. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          | HINCRBY h f 1 | HINCRBY h f 2 | HINCRBY h f 4 | 7
          HSET h f 5 | HINCRBYFLOAT h f 0.1 | HINCRBYFLOAT h f 0.2 | HVALS h | 5.3
          HINCRBY h f 5 | HINCRBY h f 1 & HINCRBY h f 1 | HINCRBY h f 1 | HGET h f | 8
          HINCRBY h f 5 | HINCRBY h f 1 | HSET h f 100 | HGET h f | 101
          HINCRBY h f 5 | HSET h f 100 | HINCRBY h f 1 | HGET h f | 101
          HINCRBY h f 5 | HSETEX h EX 9 FIELDS 1 f 100 | HSETEX h EX 9 FIELDS 1 f 200 | HGET h f | 200
          HINCRBY h f 5 | HSET h f word | HINCRBY h f 1 | HGET h f | word
          HINCRBY h f 5 | HINCRBY h f 1 | HDEL h f | HGET h f | 6
          HINCRBY h f 5 | HINCRBY h f 1 | DEL h, HINCRBY h f 2 | HGET h f | 8
          HINCRBY h f 5 | HINCRBY h f 1 | HEXPIRE h 9 FIELDS 1 f | HGET h f | 6
          HINCRBY h f 5 | HINCRBY h f 1 | HEXPIRE h 9 FIELDS 1 f | HTTL h FIELDS 1 f | 9
          HINCRBY h f 5 | HSET h f 100 | HEXPIRE h 9 FIELDS 1 f | HGET h f | 100
          | HINCRBY h f 1, HPEXPIRE h 1 FIELDS 1 f | HINCRBY h f 2 | HGET h f | 2
          ZADD z 5 m 7.5 n | ZINCRBY z 1 m | ZADD z INCR 2 m | ZRANK z m | 1
          ZINCRBY z 1000 m | ZUNIONSTORE z 1 z WEIGHTS 0.5 | ZINCRBY z 1 m | ZSCORE z m | 501
          ZINCRBY z 5 m | DEL z, ZADD z 100 m | ZINCRBY z 1 m | ZSCORE z m | 106
          ZINCRBY z 5 m | ZADD z 100 m | ZINCRBY z 0.5 m | ZSCORE z m | 100.5
          | ZINCRBY z 1e308 m | ZINCRBY z 1e308 m | ZSCORE z m | inf
          ZINCRBY z 5 m | ZINCRBY z inf m | ZINCRBY z 1 m | ZSCORE z m | inf
          ZINCRBY z 5 m | ZINCRBY z inf m | ZINCRBY z -inf m | ZSCORE z m | -inf
          """)
  void fieldsAndScores_addUp(
      String before, String left, String right, String question, String answer) {
    cut(before, left, right);

    assertEquals(answer, run(one, question));
    assertEquals(answer, run(other, question));
  }

  @Test
  void tokenOfASum_overwritesAllItsParts() {
    cut("INCR k", "INCR k", "INCR k");

    assertEquals("1", run(one, "SET k 0 CONTEXT " + one.token("k") + ", INCR k"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void watch_noticesAnIncrementOfEitherSide_andNothingElse(boolean isWatchedHere) {
    Console watcher = isWatchedHere ? one : other;
    Console counter = isWatchedHere ? other : one;
    run(one, "INCR k");
    run(other, "INCR k");
    Reading alone = reading(watcher);
    watcher.coordinator.learnFrom(counter.coordinator);
    Reading sum = reading(watcher);
    assertTrue(hasChanged(alone, sum));
    assertFalse(hasChanged(sum, reading(watcher)));

    run(counter, "INCR k");
    watcher.coordinator.learnFrom(counter.coordinator);

    assertTrue(hasChanged(sum, reading(watcher)));
  }

  private static Reading reading(Console side) {
    List<Reading> read = new ArrayList<>();
    side.coordinator.get(
        new Coordinator.GetRequest(new Key(new byte[] {'k'}), 0),
        result -> read.add(result.value()));
    return read.get(0);
  }

  private static boolean hasChanged(Reading watched, Reading now) {
    return !KeyVersion.of(watched).matches(now);
  }

  private void cut(String before, String left, String right) {
    if (before != null) {
      run(one, before);
    }
    other.coordinator.learnFrom(one.coordinator);
    run(one, left);
    run(other, right);
    one.coordinator.learnFrom(other.coordinator);
    other.coordinator.learnFrom(one.coordinator);
  }

  /** Returns the last value of the last reply, or the first two words of an error. */
  private String run(Console side, String commands) {
    String reply = "";
    for (String command : commands.split(", ", -1)) {
      one.clock.advance(2);
      other.clock.advance(2);
      if (command.contains("&")) {
        runTogether(side, command);
      } else {
        reply = side.line(command).strip();
      }
    }
    return reply.replaceFirst("(?s)^(.*\\n)?:?", "").replaceFirst("^-([A-Z]+ \\w+).*", "$1");
  }

  private static void runTogether(Console side, String commands) {
    Console scratch = new Console();
    List<Key> keys = new ArrayList<>();
    List<AtomicStep> steps = new ArrayList<>();
    for (String command : commands.split(" & ", -1)) {
      scratch.line(command);
      Coordinator.WriteRequest<?> write = scratch.coordinator.lastWrite;
      Key key = Key.of(write.entries().get(0));
      if (!keys.contains(key)) {
        keys.add(key);
      }
      steps.add(
          new AtomicStep.Write(new int[] {keys.indexOf(key)}, (CommandUpdate) write.update()));
    }
    side.coordinator.write(
        Coordinator.WriteRequest.readModifyWrite(keys, new TransactionUpdate(steps, 1_000), 0),
        result -> assertNull(result.failure()));
  }
}
