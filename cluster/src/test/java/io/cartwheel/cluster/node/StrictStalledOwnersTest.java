package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.Consistency;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With strict quorums, commands outwait the same stalls. Only a longer outage ends otherwise. */
@Tag("slow")
class StrictStalledOwnersTest extends StalledOwnersTest {
  @Override
  void chooseQuorums(SimulatedCluster unstarted) {}

  /** No fallback serves a transactional key. */
  @Override
  @ParameterizedTest
  @CsvSource({"EVENTUAL, 1600"})
  void longerOutage_isServedByFallbacks_withoutAnError(Consistency level, int limitMillis) {
    super.longerOutage_isServedByFallbacks_withoutAnError(level, limitMillis);
  }

  @Test
  void longerOutage_isRefusedOnceItIsNoStall_andFromThenOnAtOnce() {
    start(5, Consistency.TRANSACTIONAL);
    nodes.get(0).kill();
    nodes.get(1).pause();
    assertAllAreRefusedWithin(4_000);
    assertAllAreRefusedWithin(10);
  }

  private void assertAllAreRefusedWithin(long millis) {
    long begunMillis = cluster.time.wallMillis();
    var string = beginGet(at(3), "{a}text");
    var list = beginQuery(at(3), read("{a}other"));
    var taken = begin(at(4), multi(move("a", "{a}taken")));

    assertInstanceOf(Failure.NoQuorum.class, await(string).failure());
    assertInstanceOf(Failure.NoQuorum.class, await(list).failure());
    assertInstanceOf(Failure.NoQuorum.class, await(taken).failure());
    long tookMillis = cluster.time.wallMillis() - begunMillis;
    assertTrue(tookMillis < millis, tookMillis + " ms");
  }
}
