package io.cartwheel.conformance.history;

import static io.cartwheel.conformance.history.Judge.violation;

import io.cartwheel.conformance.history.Operation.Kind;
import io.cartwheel.conformance.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counters lose nothing and count nothing twice. A reply or a read lies between the number of
 * increments acknowledged before it began, and that of those begun when it ended: the first holds
 * them all, the second has those of unknown outcome too. Of two replies, the later is greater. (A
 * regular counter: {@link Registers}, with sets of increments in place of values.)
 *
 * <p>While the cluster was broken two increments may have been carried out on two sides, and have
 * answered the same number; while it is whole none is given twice. They add up: there are never
 * siblings.
 */
final class Counters {
  private final History history;
  private final List<Operation> increments;
  private final List<String> violations = new ArrayList<>();

  private Counters(History history, List<Operation> increments) {
    this.history = history;
    this.increments = increments;
  }

  static List<String> violations(History history, List<Operation> operations) {
    List<Operation> increments =
        operations.stream()
            .filter(o -> o.kind() == Kind.INCR && o.outcome() != Outcome.REFUSED)
            .toList();
    Counters counters = new Counters(history, increments);
    increments.stream().filter(Operation::isOk).forEach(counters::checkIncrement);
    operations.stream().filter(o -> o.kind() == Kind.GET && o.isOk()).forEach(counters::checkRead);
    counters.checkTwice();
    operations.stream()
        .filter(o -> o.result().contains("-CONFLICT"))
        .forEach(refused -> counters.violations.add(violation("has siblings", refused)));
    return counters.violations;
  }

  private static long answer(Operation operation) {
    return Long.parseLong(operation.result().get(0));
  }

  private long acknowledgedBefore(Operation operation) {
    return increments.stream().filter(other -> other.precedes(operation)).count();
  }

  private long begunWhenOver(Operation operation) {
    return increments.stream().filter(other -> !operation.precedes(other)).count();
  }

  private void checkIncrement(Operation increment) {
    expectBetween(
        answer(increment), acknowledgedBefore(increment) + 1, begunWhenOver(increment), increment);
    for (Operation later : increments) {
      if (later.isOk()
          && increment.precedes(later)
          && answer(later) <= answer(increment)
          && !history.mayMissWrites(later)) {
        violations.add(violation("went back", increment, later));
        return;
      }
    }
  }

  private void checkRead(Operation read) {
    if (read.result().size() > 1) {
      violations.add(violation("has siblings", read));
    } else {
      expectBetween(
          read.result().isEmpty() ? 0 : answer(read),
          acknowledgedBefore(read),
          begunWhenOver(read),
          read);
    }
  }

  private void expectBetween(long number, long least, long most, Operation shownBy) {
    if (number < least && !history.mayMissWrites(shownBy)) {
      violations.add(violation("lost some: not less than " + least + " was due", shownBy));
    } else if (number > most) {
      violations.add(violation("counted twice: at most " + most + " was due", shownBy));
    }
  }

  private void checkTwice() {
    Map<Long, Operation> byAnswer = new HashMap<>();
    for (Operation increment : increments) {
      Operation other = increment.isOk() ? byAnswer.put(answer(increment), increment) : null;
      if (other != null
          && history.isWhole(
              other.beginMicros(), Math.max(other.endMicros(), increment.endMicros()))) {
        violations.add(violation("gave a number twice", other, increment));
      }
    }
  }
}
