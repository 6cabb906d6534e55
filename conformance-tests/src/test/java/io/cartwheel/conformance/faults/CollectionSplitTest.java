package io.cartwheel.conformance.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.Replicas;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Four nodes, cut into two and two: what users see of each type once both sides meet again. */
@Tag("long")
@Tag("faults")
@Timeout(180)
@Tag("engines")
class CollectionSplitTest {
  /** Takes a lock as Redisson does. */
  private static final String LOCK =
      "if(redis.call('exists',KEYS[1])==0)then\nredis.call('hincrby',KEYS[1],ARGV[1],1)end";

  /**
   * Before the cut | on the left | then on the right | asked in the end | its answer. K is the key.
   * After ~ the items may come in any order, but in the same at all nodes.
   */
  private static final List<String> CASES =
      """
      HSET K f 0 | HSET K f left | HSET K f right | HGET K f | right
      HSET K f 0 g 0 | HSET K f new | HDEL K f g | HGETALL K | f new
      HSET K old 0 | HSET K new 1 | DEL K | HGETALL K | new 1
      HSET K n 10 | HINCRBY K n 1; HINCRBY K n 1 | HINCRBY K n 5 | HGET K n | 17
      SADD K a b | SADD K a c | SREM K a b; SADD K d | SMEMBERS K | ~ a c d
      SADD K a b | SREM K a | SREM K b | EXISTS K | 0
      SADD K a; EXPIRE K 1000 | PERSIST K | EXPIRE K 2000 | TTL K | -1
      ZADD K 1 a 5 b | ZINCRBY K 3 a | ZINCRBY K 3 a | ZRANGE K 0 -1 WITHSCORES | b 5 a 7
      ZADD K 1 a | ZADD K 9 a 3 b | ZADD K 2 a | ZRANGE K 0 -1 | a b
      RPUSH K a | RPUSH K l1 l2 | RPUSH K r1 r2 | LRANGE K 0 -1 | ~ a l1 l2 r1 r2
      RPUSH K a b | LPOP K | LPOP K | LRANGE K 0 -1 | b
      RPUSH K a b | LSET K 0 new | LPOP K | LRANGE K 0 -1 | new b
      XADD K * f 0 | XADD K * f 1 | XADD K * f 2 | XLEN K | 3
      SET K 10 | INCR K; INCR K | INCRBY K 5 | GET K | 17
      SADD {K} a | SADD {K} b | RENAME {K} {K}:new | SUNION {K} {K}:new | ~ a b
      DEL K | EVAL LOCK 1 K left | EVAL LOCK 1 K right | HKEYS K | ~ left right
      DEL K | SADD K a | SET K string | TYPE K | set
      DEL K | RPUSH K a | SADD K b | TYPE K | list
      """
          .lines()
          .toList();

  @Test
  void bothSidesWrite_andEachTypeConvergesByItsRule() throws IOException {
    try (FaultyCluster faulty =
        FaultyCluster.start(
            4,
            TestCluster.EVENTUAL,
            // Each side has just its quorum, and a busy machine must make it slow, not wrong.
            "cartwheel.request-timeout=5s",
            "cartwheel.replica-timeout=1s",
            "cartwheel.attempt-timeout=2s",
            "cartwheel.heartbeat.timeout=4s")) {
      FaultyCluster.awaitCurrent(faulty.cluster());
      try (RawClient client = new RawClient(faulty.node(0).port(), 40_000)) {
        run(client, 0);
        assertEquals(":2", client.ask("WAIT", "2", "30000"));
      }
      faulty.links().split(2);
      faulty.awaitReachable(2);
      try (RawClient left = new RawClient(faulty.node(1).port());
          RawClient right = new RawClient(faulty.node(2).port())) {
        run(left, 1);
        run(right, 2);
      }

      faulty.links().heal();
      faulty.awaitReachable(4);
      FaultyCluster.awaitNone("hints", () -> Replicas.hints(faulty.cluster()));
      FaultyCluster.awaitNone("wrong", () -> wrong(faulty.cluster()));
    }
  }

  private static String column(int of, int column) {
    return CASES.get(of).split(" \\| ", -1)[column].replaceAll("\\bK\\b", "key:" + of);
  }

  private static void run(RawClient client, int column) throws IOException {
    for (int i = 0; i < CASES.size(); i++) {
      for (String command : column(i, column).split("; ", -1)) {
        String reply = client.call(command.replace("LOCK", LOCK).split(" "));
        assertFalse(reply.startsWith("-"), command + ": " + reply);
      }
    }
  }

  private static List<String> wrong(TestCluster cluster) throws IOException {
    List<String> wrong = new ArrayList<>();
    for (int i = 0; i < CASES.size(); i++) {
      Set<List<String>> answers = new HashSet<>();
      for (TestNode node : cluster.nodes()) {
        try (RawClient client = new RawClient(node.port())) {
          answers.add(items(client.call(column(i, 3).split(" "))));
        }
      }
      List<String> one = answers.iterator().next();
      String shown =
          column(i, 4).startsWith("~")
              ? "~ " + String.join(" ", one.stream().sorted().toList())
              : String.join(" ", one);
      if (answers.size() > 1 || !shown.equals(column(i, 4))) {
        wrong.add(CASES.get(i) + ", but " + answers);
      }
    }
    return wrong;
  }

  private static List<String> items(String reply) {
    return reply
        .lines()
        .filter(line -> !line.matches("[*$].*"))
        .map(line -> line.replaceAll("^[:+]", ""))
        .toList();
  }
}
