package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.MemberState.Status;
import io.cartwheel.cluster.ring.Ownership;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Changes that each leave three members for three copies, but would not together. */
@NullMarked
@Tag("slow")
class ConcurrentLeavesTest extends ScalingFixture {
  private static final int COPIES = 3;

  /** Without automatic joins, which would bring a member back that has wrongly left. */
  private void start(long seed, int members) {
    prepareSix(seed, members, false);
    startNodes(0, members);
    awaitMembers(0, members);
    writeKeys();
  }

  /** Plans and commits in one turn, before the member can hear of another change. */
  private static void commitAt(SimulatedNode console, Status status, SimulatedNode... nodes) {
    RingAdmin admin = console.admin();
    for (MemberState seat : admin.seats()) {
      if (Arrays.stream(nodes).anyMatch(node -> node.name.equals(seat.name().value()))) {
        admin.say(seat.plan(status, seat.plannedWeight()), () -> {});
      }
    }
    admin.commit(() -> {});
  }

  /** From now on, no running node may know a partition with fewer owners. */
  private void demandAllCopies() {
    for (SimulatedNode node : simulation.nodes) {
      Ownership ownership = node.isRunning() ? ringOf(node).ownership() : null;
      assertTrue(
          ownership == null || ownership.all().allMatch(it -> it.committed().size() >= COPIES),
          () -> node + " knows a partition with too few owners");
    }
    simulation.time.afterMillis(20, this::demandAllCopies);
  }

  @Test
  void ofTwoThatRetireAtOnce_oneIsToldThatItStays() {
    start(1, 4);
    demandAllCopies();
    List<@Nullable String> answers = new ArrayList<>(List.of("none", "none"));

    member(2).admin().retire(refusal -> answers.set(0, refusal));
    member(3).admin().retire(refusal -> answers.set(1, refusal));

    awaitMembers(0, 3);
    simulation.await("the answers", () -> !answers.contains("none"));
    assertEquals(
        Arrays.asList(
            "this member stays: with a change made at the same time, too few would remain", null),
        answers);
    assertKeysAt(member(2));
  }

  @Test
  void removalOfADeadMember_stands_andTheMemberThatRetiresBesideItStays() {
    start(1, 4);
    member(3).kill();
    pass(2_000);
    demandAllCopies();

    member(2).admin().retire(refusal -> {});
    commitAt(member(0), Status.GONE, member(3));

    pass(1_000);
    awaitMembers(0, 3);
    assertKeysAt(member(2));
  }

  @Test
  void planThatGoesBelowNByItself_isCarriedOut() {
    start(1, 4);
    worsenNetwork();

    commitAt(member(0), Status.LEAVING, member(2), member(3));

    awaitMembers(0, 2);
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("cartwheel.runs", 10));
  }

  /**
   * Each member but two leaves, by itself or by a plan at some other member. The changes are made
   * over a bad network, and perhaps beside a cut. Some member loses power while they merge.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  void leavesUnderFaults_keepEveryCopy(long seed) {
    int count = 4 + (int) (seed % 3);
    start(seed, count);
    List<SimulatedNode> members = range(0, count);
    demandAllCopies();
    worsenNetwork();
    if (simulation.random.nextBoolean()) {
      SimulatedNode alone = simulation.any(members);
      members.stream()
          .filter(other -> other != alone)
          .forEach(other -> simulation.network.cut(alone.address, other.address));
    }

    List<SimulatedNode> shuffled = simulation.some(count, members);
    for (int i = 2; i < count; i++) {
      SimulatedNode leaving = shuffled.get(i);
      if (i < 4 && simulation.random.nextBoolean()) {
        commitAt(shuffled.get(i - 2), Status.LEAVING, leaving);
      } else {
        leaving.admin().retire(refusal -> {});
      }
    }
    pass(simulation.random.nextInt(1_500));
    SimulatedNode victim = simulation.any(members);
    losePower(victim);
    pass(simulation.random.nextInt(3_000));
    victim.start();
    pass(3_000);
    simulation.network.heal();

    simulation.await(() -> "end of all moves", () -> hasSettled(members), 120_000);
    pass(3_000);
    List<SimulatedNode> staying =
        members.stream().filter(node -> statusAt(node, node) == Status.MEMBER).toList();
    assertTrue(staying.size() >= COPIES, () -> "only " + staying + " stay");
    members.stream().filter(node -> !staying.contains(node)).forEach(SimulatedNode::kill);
    assertKeysAt(staying.getFirst());
  }

  private static boolean hasSettled(List<SimulatedNode> nodes) {
    return nodes.stream()
        .allMatch(node ->
            ringOf(node).ownership() != null
                && ringOf(node)
                    .ownership()
                    .all()
                    .allMatch(owners -> owners.committed().equals(owners.wanted()))
                && membersAt(node).equals(membersAt(nodes.getFirst()))
                && node.admin().seats().stream().noneMatch(it -> it.status() == Status.LEAVING));
  }
}
