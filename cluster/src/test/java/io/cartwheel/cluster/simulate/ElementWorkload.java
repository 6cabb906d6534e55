package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.simulate.ElementRequest.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * What clients ask in a run with collections. It has few keys, and not all that can be done is done
 * to each: a DEL would explain any loss before it.
 */
final class ElementWorkload {
  private static final long LOOK_NANOS = 1_000_000_000;
  private static final long HURRIED_NANOS = 200_000_000;
  private static final List<String> KEYSPACES = List.of("", "", "q:", "q:", "w:");
  private static final List<ElementKind> TYPES =
      List.of(
          ElementKind.MEMBER,
          ElementKind.FIELD,
          ElementKind.SCORE,
          ElementKind.ITEM,
          ElementKind.ENTRY);

  /** A key, or two lists of one slot; a kind stands here as often as it is likely. */
  private record Target(List<String> keys, List<ElementKind> types, List<Kind> kinds) {}

  private final Run run;
  private final SimulatedTime time;
  private final ElementOracle oracle;
  private final SplittableRandom random;
  private final List<Target> targets = new ArrayList<>();

  ElementWorkload(Run run, SimulatedTime time, ElementOracle oracle) {
    this.run = run;
    this.time = time;
    this.oracle = oracle;
    this.random = new SplittableRandom(run.plan().seed() ^ 0x7137_4491_23ef_65cdL);
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      targets.add(target(any(KEYSPACES) + "{" + left + "}"));
    }
  }

  private Target target(String key) {
    List<Kind> kinds = new ArrayList<>(Collections.nCopies(8, Kind.ADD));
    kinds.addAll(Collections.nCopies(random.nextInt(3, 10), Kind.REMOVE));
    kinds.addAll(Collections.nCopies(5, Kind.READ));
    if (random.nextInt(3) == 0) {
      kinds.addAll(List.of(Kind.EXPIRE, Kind.EXPIRE, Kind.PERSIST));
    }
    if (random.nextInt(5) == 0) {
      kinds.addAll(List.of(Kind.DEL, Kind.DEL, Kind.SET, Kind.SET, Kind.REPLACE));
      return new Target(List.of(key), List.of(any(TYPES), any(TYPES)), kinds);
    }
    if (random.nextInt(3) == 0) {
      kinds.addAll(List.of(Kind.DEL, Kind.REPLACE));
    }
    ElementKind type = any(TYPES);
    if (type != ElementKind.ITEM) {
      return new Target(List.of(key), List.of(type), kinds);
    }
    kinds.addAll(Collections.nCopies(4, Kind.MOVE));
    return new Target(List.of(key + "a", key + "b"), List.of(type), kinds);
  }

  private <T> T any(List<T> of) {
    return of.get(random.nextInt(of.size()));
  }

  /** Clients hurry while nodes are apart: what they do then is most likely to go wrong. */
  long thinkNanos(long usualNanos) {
    return run.ring().allSeeEachOther() ? usualNanos : usualNanos % HURRIED_NANOS;
  }

  /** Asks a node for something; {@code next} runs when it has answered, or is gone. */
  void one(Machine at, Runnable next) {
    Target target = any(targets);
    Kind kind = any(target.kinds);
    List<String> keys = new ArrayList<>(target.keys);
    Collections.rotate(keys, random.nextInt(2));
    ask(at, kind, any(target.types), kind == Kind.MOVE ? keys : keys.subList(0, 1), next);
  }

  /** Reads all keys of a cluster that is well, and has them judged. */
  void judge() {
    for (String key : oracle.history.keys()) {
      ElementRequest read =
          ask(any(run.ring().members()), Kind.READ, ElementKind.FIELD, List.of(key), () -> {});
      run.await(() -> read.outcome != Request.Outcome.PENDING, "answer to " + read);
      oracle.checkNothingIsLost(
          read.visits.stream()
              .filter(visit -> visit.isAcknowledged)
              .findAny()
              .orElseThrow(() -> new Violation(read + " fails, though all is well")));
      if (run.plan().isUntroubled()) {
        ElementSequence.check(oracle.history.visitsOf(key));
      }
    }
  }

  private ElementRequest ask(
      Machine at, Kind kind, ElementKind type, List<String> names, Runnable next) {
    ElementRequest request =
        new ElementRequest(
            oracle.history.requests.size(),
            kind,
            type,
            names,
            new ElementRequest.Begun(
                at.index,
                time.monotonicNanos(),
                NodeProbe.hybridMillis(at.node),
                run.ownersOf(names.get(0))));
    oracle.history.requests.add(request);
    run.oracle().log(() -> request + ", owners " + request.begun.owners());
    List<Key> keys = names.stream().map(name -> new Key(History.bytes(name))).toList();
    TestUpdate update =
        new ElementUpdate(
            request, new Decision.Place(at.index, at.starts()), oracle, run.plan().seed());
    Consumer<Result<byte[]>> done =
        result -> {
          onAnswered(request, result);
          next.run();
        };
    if (kind == Kind.READ) {
      int place = request.runsAnywhere() ? QueryRequest.ANY_OWNER : QueryRequest.COORDINATOR;
      at.node.coordinator().query(new QueryRequest<>(keys, update, place), done);
    } else if (request.overwritesElements()) {
      at.node.coordinator().write(WriteRequest.elementOverwrite(keys, update, 0), done);
    } else {
      at.node
          .coordinator()
          .write(
              kind.overwrites()
                  ? WriteRequest.plain(keys, update, 0)
                  : WriteRequest.readModifyWrite(keys, update, 0),
              done);
    }
    whenOrphaned(at, at.starts(), request, next);
    return request;
  }

  private void onAnswered(ElementRequest request, Result<byte[]> result) {
    run.oracle().log(() -> request + " is answered, failure: " + result.failure());
    if (request.outcome != Request.Outcome.PENDING) {
      throw new Violation(request + " is answered again, after " + request.outcome);
    }
    if (result.failure() instanceof Failure.Defect) {
      throw new Violation(request + " has thrown at its coordinator");
    }
    if (result.failure() == null) {
      request.outcome = Request.Outcome.OK;
      oracle.onAcknowledged(request, Integer.parseInt(History.text(result.value())));
    } else if (run.plan().isUntroubled()) {
      throw new Violation(
          request + " ends with " + result.failure() + ", though nothing ever failed");
    } else if (result.failure() instanceof Failure.NoQuorum failure && failure.mayTakeEffect()) {
      request.outcome = Request.Outcome.UNCERTAIN;
    } else {
      request.outcome = Request.Outcome.REFUSED;
      request.visits.forEach(oracle.history::cancel);
    }
  }

  private void whenOrphaned(Machine at, long process, ElementRequest request, Runnable next) {
    if (request.outcome != Request.Outcome.PENDING) {
      return;
    }
    if (at.isRunning() && at.starts() == process) {
      time.after(LOOK_NANOS, () -> whenOrphaned(at, process, request, next));
    } else {
      request.outcome = Request.Outcome.ORPHANED;
      next.run();
    }
  }
}
