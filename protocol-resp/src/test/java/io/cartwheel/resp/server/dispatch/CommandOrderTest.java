package io.cartwheel.resp.server.dispatch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.CommandSpec.Order;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class CommandOrderTest {
  /** A command whose parts the oracle can see. */
  private static final class Command extends Ticket {
    private static long made;

    final Order order;
    final List<String> names;
    boolean begun;
    boolean finished;
    String name = "";
    boolean isPipelined;

    Command(Order order, boolean write, List<String> keys) {
      super(order, write, keys.stream().map(key -> new Key(key.getBytes(UTF_8))).toList());
      this.number = ++made;
      this.order = order;
      this.names = keys;
    }

    @Override
    boolean isPipelined() {
      return isPipelined;
    }

    @Override
    String runName() {
      return name;
    }
  }

  private static Command read(String... keys) {
    return new Command(Order.KEYS, false, List.of(keys));
  }

  private static Command write(String... keys) {
    return new Command(Order.KEYS, true, List.of(keys));
  }

  private final CommandOrder order = new CommandOrder();

  @Test
  void writesOfOneKey_runOneAfterTheOther() {
    Command first = write("a");
    Command second = write("a");
    order.arrive(first);
    order.arrive(second);
    assertSame(first, order.poll());
    assertNull(order.poll());
    order.finish(first);
    assertSame(second, order.poll());
    order.finish(second);
    assertTrue(order.isEmpty());
  }

  @Test
  void readsOfOneKey_overlap_andAWriteWaitsForThem() {
    Command one = read("a");
    Command two = read("a");
    Command three = write("a");
    order.arrive(one);
    order.arrive(two);
    order.arrive(three);
    assertSame(one, order.poll());
    assertSame(two, order.poll());
    assertNull(order.poll());
    order.finish(two);
    assertNull(order.poll());
    order.finish(one);
    assertSame(three, order.poll());
  }

  @Test
  void aCommandOfSeveralKeys_waitsForAllOfThem() {
    Command a = write("a");
    Command b = write("b");
    Command both = read("a", "b", "a");
    order.arrive(a);
    order.arrive(b);
    order.arrive(both);
    assertSame(a, order.poll());
    assertSame(b, order.poll());
    order.finish(a);
    assertNull(order.poll());
    order.finish(b);
    assertSame(both, order.poll());
    order.finish(both);
    assertTrue(order.isEmpty());
  }

  @Test
  void aWriteThatNamesAKeyTwice_doesNotWaitForItself() {
    Command twice = write("a", "a");
    order.arrive(twice);
    assertSame(twice, order.poll());
    order.finish(twice);
    assertTrue(order.isEmpty());
  }

  @Test
  void aRunOfHandovers_doesNotOvertakeTheWriteBeforeItsFirst() {
    List<Command> commands = List.of(write("data"), write("data"), write("ready"));
    for (Command push : commands.subList(1, 3)) {
      push.precedence = Precedence.HANDOVER;
      push.name = "sadd";
    }
    commands.forEach(command -> command.isPipelined = true);
    commands.forEach(order::arrive);

    assertSame(commands.get(0), order.poll());
    assertSame(commands.get(1), order.poll());
    assertNull(order.poll());
    order.finish(commands.get(0));
    order.finish(commands.get(1));
    assertSame(commands.get(2), order.poll());
  }

  @Test
  void anyRun_allowsExactlyWhatThePairwiseRuleAllows() {
    long seed = System.nanoTime();
    SplittableRandom random = new SplittableRandom(seed);
    for (int round = 0; round < 3000; round++) {
      walk(random.split(), "seed " + seed + ", round " + round);
    }
  }

  private static void walk(SplittableRandom random, String context) {
    CommandOrder order = new CommandOrder();
    List<Command> all = new ArrayList<>();
    Set<Command> offered = Collections.newSetFromMap(new java.util.IdentityHashMap<>());
    int steps = 40;
    boolean hasPrecedences = random.nextBoolean();
    while (true) {
      boolean arriving = all.size() < steps && random.nextBoolean();
      List<Command> running = all.stream().filter(c -> c.begun && !c.finished).toList();
      if (arriving) {
        Command command = any(random, hasPrecedences);
        all.add(command);
        order.arrive(command);
      } else if (!running.isEmpty()) {
        Command done = running.get(random.nextInt(running.size()));
        done.finished = true;
        order.finish(done);
        if (random.nextInt(4) == 0) {
          runBatch(order, all, random);
        }
      } else if (all.size() == steps) {
        break;
      }
      for (Command next = (Command) order.poll(); next != null; next = (Command) order.poll()) {
        assertTrue(mayBegin(next, all), context);
        assertTrue(offered.add(next), context);
        next.begun = true;
      }
      for (Command command : all) {
        assertEquals(false, !command.begun && mustBegin(command, all), context);
      }
    }
    assertTrue(all.stream().allMatch(command -> command.finished), context);
    assertTrue(order.isEmpty(), context);
  }

  private static Command any(SplittableRandom random, boolean hasPrecedences) {
    int kind = random.nextInt(12);
    if (kind == 0) {
      return new Command(Order.ALL, random.nextBoolean(), List.of());
    }
    if (kind == 1) {
      return new Command(Order.LOCAL, false, List.of());
    }
    List<String> keys = new ArrayList<>();
    for (int i = 1 + random.nextInt(3); i > 0; i--) {
      keys.add("k" + random.nextInt(4));
    }
    Command command = new Command(Order.KEYS, random.nextBoolean(), keys);
    if (hasPrecedences && kind < 4) {
      command.precedence = command.write ? Precedence.ORDERED_WRITE : Precedence.ORDERED_READ;
    } else if (hasPrecedences && kind < 10 && command.write) {
      command.precedence = Precedence.HANDOVER;
      command.name = random.nextBoolean() ? "rpush" : "sadd";
    }
    return command;
  }

  /** Takes some of the oldest commands, finishes the first of them, and gives the others back. */
  private static void runBatch(CommandOrder order, List<Command> all, SplittableRandom random) {
    List<Command> batch =
        all.stream()
            .filter(command -> !command.finished)
            .takeWhile(command -> !command.begun)
            .limit(random.nextInt(6))
            .toList();
    batch.forEach(order::enterBatch);
    int done = random.nextInt(batch.size() + 1);
    for (Command command : batch.subList(0, done)) {
      command.begun = true;
      command.finished = true;
      order.finish(command);
    }
    batch.subList(done, batch.size()).forEach(order::leaveBatch);
  }

  /** One that waits for a precedence may also wait until some earlier command has begun. */
  private static boolean mustBegin(Command command, List<Command> all) {
    List<Command> earlier = all.subList(0, all.indexOf(command));
    return mayBegin(command, all)
        && (earlier.stream().allMatch(one -> one.begun)
            || all.stream().allMatch(one -> one.precedence == Precedence.NONE));
  }

  private static boolean mustFollow(Command earlier, Command later, List<Command> all) {
    boolean isOneRun =
        all.subList(all.indexOf(earlier), all.indexOf(later)).stream()
            .allMatch(one -> one.name.equals(later.name));
    return earlier.precedence == Precedence.ORDERED_WRITE
        || (earlier.precedence == Precedence.ORDERED_READ && later.write)
        || switch (later.precedence) {
          case NONE -> false;
          case HANDOVER -> earlier.write && !isOneRun;
          case ORDERED_READ -> earlier.write;
          case ORDERED_WRITE -> true;
        };
  }

  private static boolean mayBegin(Command command, List<Command> all) {
    for (Command earlier : all) {
      if (earlier == command) {
        return true;
      }
      if (!earlier.finished && (conflict(earlier, command) || mustFollow(earlier, command, all))) {
        return false;
      }
      if (command.order == Order.LOCAL && !earlier.begun) {
        return false;
      }
    }
    throw new AssertionError();
  }

  private static boolean conflict(Command earlier, Command later) {
    if (earlier.order == Order.ALL || later.order == Order.ALL) {
      return true;
    }
    Set<String> common = new HashSet<>(earlier.names);
    common.retainAll(later.names);
    return !common.isEmpty() && (earlier.write || later.write);
  }
}
