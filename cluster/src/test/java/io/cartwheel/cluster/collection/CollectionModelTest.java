package io.cartwheel.cluster.collection;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.cartwheel.cluster.collection.ModelWorld.Command;
import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.cluster.ring.Keyspace.Conflicts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Drafts, rows, floors and indexes keep their promises in a {@link ModelWorld}, whatever happens
 * there.
 */
@Tag("simulation")
@Tag("slow")
class CollectionModelTest {
  private static final int DEPTH = Tier.size(4, 4, 5);
  private static final int WALKS = Tier.size(600, 5_000, 20_000);
  private static final int LONGEST_WALK = 60;

  private record Step(String name, Predicate<ModelWorld> changes) {
    @Override
    public String toString() {
      return name;
    }
  }

  private static Step run(int node, Command command, int argument) {
    return new Step(
        command + " " + argument + " at " + node, world -> world.run(node, command, argument));
  }

  private static Step copyAll(int from, int to) {
    return new Step("all from " + from + " to " + to, world -> world.copyAll(from, to));
  }

  private static List<Step> steps(int nodes, int fields, Command... ofKeys) {
    List<Step> steps = new ArrayList<>(List.of(new Step("tick", ModelWorld::tick)));
    for (int node : IntStream.range(0, nodes).toArray()) {
      int next = (node + 1) % nodes;
      Arrays.stream(ofKeys).forEach(command -> steps.add(run(node, command, node)));
      for (int field : IntStream.range(-1, fields).toArray()) {
        steps.add(
            new Step(
                "row " + field + " from " + node + " to " + next,
                world -> world.copy(node, next, field)));
        if (field >= 0) {
          steps.addAll(List.of(run(node, Command.PUT, field), run(node, Command.REMOVE, field)));
        }
      }
    }
    return steps;
  }

  @Test
  void addsRemovesAndDeletes_inEveryOrder_loseNothingAndBringNothingBack() {
    List<Step> steps = steps(2, 2, Command.DEL);
    steps.add(new Step("crash of 1", world -> world.crash(1)));
    explore(
        List.of(run(1, Command.PUT, 0), new Step("sync of 1", world -> world.sync(1))),
        steps,
        DEPTH);
  }

  @Test
  void deletesDuringCatchUp_inEveryOrder_takeExactlyWhatTheySaw() {
    explore(
        List.of(
            new Step("catch-up", ModelWorld::beginCatchUp),
            run(1, Command.PUT, 0),
            run(1, Command.PUT, 1)),
        steps(2, 2, Command.DEL),
        Tier.size(3, 4, 5));
  }

  @Test
  void walks_duringCatchUp_keepAllPromises() {
    walk(Conflicts.NEWEST, ModelWorld::beginCatchUp, Command.DEL, Command.SET, Command.SETTLE);
  }

  @Test
  void expiries_inEveryOrder_takeOnlyWhatWasWrittenBeforeThem() {
    explore(
        List.of(run(0, Command.PUT, 1), run(0, Command.EXPIRE, 0), copyAll(0, 1)),
        steps(2, 1, Command.EXPIRE, Command.PERSIST, Command.SETTLE),
        DEPTH);
  }

  private static void explore(List<Step> path, List<Step> steps, int depth) {
    ModelWorld world = new ModelWorld(2, 2, Conflicts.SIBLINGS);
    if (!path.stream().allMatch(step -> step.changes.test(world))) {
      return;
    }
    assertDoesNotThrow(world::check, path::toString);
    assertDoesNotThrow(world::healAndCheck, path::toString);
    for (int i = 0; i < steps.size() && depth > 0; i++) {
      explore(Stream.concat(path.stream(), Stream.of(steps.get(i))).toList(), steps, depth - 1);
    }
  }

  @Test
  void walks_withoutExpiry_keepAllPromises() {
    walk(Conflicts.SIBLINGS, Command.DEL, Command.SETTLE);
  }

  @Test
  void walks_withExpiry_keepAllPromises() {
    walk(Conflicts.SIBLINGS, Command.EXPIRE, Command.PERSIST, Command.SETTLE);
  }

  @ParameterizedTest
  @EnumSource(Conflicts.class)
  void walks_withStringsOverCollections_keepAllPromises(Conflicts conflicts) {
    walk(conflicts, Command.values());
  }

  private static void walk(Conflicts conflicts, Command... ofKeys) {
    walk(conflicts, world -> {}, ofKeys);
  }

  private static void walk(Conflicts conflicts, Consumer<ModelWorld> setUp, Command... ofKeys) {
    List<Step> steps = steps(3, 3, ofKeys);
    for (int node : new int[] {0, 1, 2}) {
      steps.add(new Step("tick", ModelWorld::tick));
      steps.add(copyAll((node + 1) % 3, node));
      steps.add(new Step("sync of " + node, world -> world.sync(node)));
      steps.add(new Step("packing at " + node, world -> world.pack(node)));
      IntStream.of(0, 1, 4)
          .forEach(ago ->
              steps.add(
                  new Step("write -" + ago + " to " + node, world -> world.deliver(node, ago))));
    }
    steps.add(new Step("crash of 1", world -> world.crash(1)));
    for (int seed : IntStream.range(0, WALKS).toArray()) {
      SplittableRandom random = new SplittableRandom(seed);
      ModelWorld world = new ModelWorld(3, 3, conflicts);
      setUp.accept(world);
      List<Step> path = new ArrayList<>();
      Supplier<String> told = () -> "seed " + seed + ": " + path;
      for (int left = random.nextInt(LONGEST_WALK); left >= 0; left--) {
        Step step = steps.get(random.nextInt(steps.size()));
        if (step.changes.test(world)) {
          path.add(step);
          assertDoesNotThrow(world::check, told);
        }
      }
      assertDoesNotThrow(world::healAndCheck, told);
    }
  }
}
