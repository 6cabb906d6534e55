package io.cartwheel.cluster.collection;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.cartwheel.cluster.collection.CounterWorld.Action;
import io.cartwheel.cluster.collection.CounterWorld.State;
import io.cartwheel.cluster.collection.CounterWorld.Subject;
import io.cartwheel.cluster.kit.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No increment counts twice, and none is lost unless a writer has seen and overwritten it. */
@Tag("simulation")
@Tag("slow")
class CounterWorldTest {
  private static final List<Action> ACTIONS = List.of(Action.values());
  private static final int REPLICAS = 3;

  @ParameterizedTest
  @EnumSource
  void everyShortHistoryOfTwoReplicas_keepsThePromises(Subject subject) {
    int moves = 2 * (ACTIONS.size() + 1);
    int length = Tier.size(3, 4, 5);
    for (int history = 0; history < Math.pow(moves, length); history++) {
      for (Action common : List.of(Action.RESTART, Action.INCREMENT, Action.SET)) {
        CounterWorld world = new CounterWorld(subject, 2);
        world.act(0, common);
        world.heal();
        int number = history;
        assertDoesNotThrow(
            () -> play(world, number, moves, length), common + ", history " + number);
      }
    }
  }

  private static void play(CounterWorld world, int history, int moves, int length) {
    for (int step = 0, rest = history; step < length; step++, rest /= moves) {
      int at = rest % 2;
      int action = rest % moves / 2;
      if (action < ACTIONS.size()) {
        world.act(at, ACTIONS.get(action));
      } else {
        world.deliver(at, world.state(1 - at));
      }
    }
    world.check();
  }

  @ParameterizedTest
  @EnumSource
  void randomWalks_keepThePromises(Subject subject) {
    for (int seed = 0;
        seed < Integer.getInteger("cartwheel.walks", Tier.size(400, 5_000, 20_000));
        seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      assertDoesNotThrow(() -> walk(new CounterWorld(subject, REPLICAS), random), "seed " + seed);
    }
  }

  @ParameterizedTest
  @EnumSource
  void deletedCountThatComesBackInAnEarlierState_isNotContinued(Subject subject) {
    CounterWorld world = new CounterWorld(subject, REPLICAS);
    world.act(0, Action.INCREMENT);
    world.deliver(1, world.state(0));
    world.act(0, Action.INCREMENT);
    world.deliver(2, world.state(0));
    world.act(0, Action.DELETE_KEY);
    world.act(1, Action.INCREMENT);
    world.act(2, Action.SET);

    world.deliver(0, world.state(1));
    world.act(0, Action.INCREMENT);

    world.check();
  }

  @ParameterizedTest
  @EnumSource
  void idleWriterGoesOn_whileTheOtherSideFoldsWhatItHadCounted(Subject subject) {
    CounterWorld world = new CounterWorld(subject, 2);
    world.act(0, Action.INCREMENT);
    world.heal();
    for (int restarts = 0; restarts < 10; restarts++) {
      world.act(1, Action.INCREMENT);
      world.act(1, Action.RESTART);
    }
    world.age(15, false);

    world.act(0, Action.INCREMENT);
    world.act(1, Action.INCREMENT);

    world.check();
  }

  /** Messages are lost, doubled and late; disks lose their tails, or all. */
  private static void walk(CounterWorld world, SplittableRandom random) {
    // Where much is overwritten, no tally lives long enough to be folded.
    int anyPercent = 15 * random.nextInt(3);
    int restartPercent = random.nextBoolean() ? 1 : 20;
    boolean hasLongCuts = random.nextInt(4) == 0;
    List<State> past = new ArrayList<>(List.of(State.EMPTY));
    for (int steps = random.nextInt(6, 250); steps > 0; steps--) {
      int at = random.nextInt(REPLICAS);
      State earlier = past.get(random.nextInt(Math.max(0, past.size() - 12), past.size()));
      int draw = random.nextInt(100);
      if (draw < 2) {
        world.age(random.nextInt(20), hasLongCuts);
        past.subList(1, past.size()).clear();
      } else if (draw < 4) {
        world.restart(at, earlier);
      } else if (draw < 30) {
        world.deliver(at, earlier);
      } else if (draw < 30 + anyPercent) {
        world.act(at, ACTIONS.get(random.nextInt(ACTIONS.size())));
      } else {
        world.act(at, draw < 100 - restartPercent ? Action.INCREMENT : Action.RESTART);
      }
      past.add(world.state(at));
    }
    world.check();
  }
}
