package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.kit.TestUpdates.bytes;
import static io.cartwheel.cluster.kit.TestUpdates.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.kit.TestLists;
import io.cartwheel.cluster.kit.TestLists.Step;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.request.ValueNeed;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches whose commands share a thread and their drafts, as those of scripts do. */
@Tag("slow")
class SharedDraftTest extends TransactionCluster {
  private static final long FAR_FUTURE_MILLIS = 4_000_000_000_000L;

  private int threads;
  private int runs;

  @Test
  void batch_takesOneThread_andOneDraftForEachKey() {
    start(3);
    Set<Draft> drafts = new HashSet<>();
    Step note = new Step(keys("a", "b"), both -> String.valueOf(drafts.addAll(both)));

    runTogether(
        Collections.nCopies(
            20,
            onThread(run -> {
              Stream.of(push("a", "x"), move("a", "b"), note).forEach(step -> call(run, step));
              run.commit("");
            })));

    assertEquals(1, threads);
    assertEquals(2, drafts.size());
    assertEquals(" x".repeat(20).strip(), list(1, "b"));
  }

  @Test
  void memberThatRollsBack_leavesNothingInTheSharedDraft() {
    start(3);

    runTogether(
        List.of(
            onThread(run -> run.commit(call(run, push("a", "1")))),
            onThread(run -> run.rollback(call(run, push("a", "2")))),
            onThread(run -> run.commit(call(run, push("a", "3"))))));

    assertEquals("1 3", list(1, "a"));
    awaitQuiet();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void whatExpiresBetweenTwoMembers_isGoneForTheSecond(boolean isField) {
    start(3);
    Step lease =
        stepOn(
            "a",
            key -> {
              long endMillis = key.execution().nowMillis() + 5;
              if (isField) {
                key.elements(ElementKind.FIELD).put(new Element(bytes("f"), bytes("v"), endMillis));
              } else {
                key.set(bytes("v"), Sibling.STRING, endMillis);
              }
            });
    beginSlowly(lease);

    assertEquals(List.of("none"), valueOf(begin(0, shared(List.of(stepOn("a", key -> {}))))));
  }

  /** Readers and other executors tell by this time whether a write came after their instant. */
  @Test
  void head_isNoOlderThanTheInstantOfItsLastWriter() {
    start(3);
    beginSlowly(push("a", "1"));
    Step now = new Step(keys("a"), drafts -> Long.toString(drafts.get(0).execution().nowMillis()));

    String instant = valueOf(begin(0, shared(List.of(now, push("a", "2"))))).get(0);

    awaitQuiet();
    assertTrue(
        HybridClock.millisOf(owner("a", 0).row("a").latestTime()) >= Long.parseLong(instant));
  }

  /** Begins a transaction that holds up the next one of its batch for 10 ms. */
  private void beginSlowly(Step step) {
    begin(
        0,
        new TransactionRequest<String>(
            step.keys(),
            0,
            run -> {
              String result = call(run, step);
              cluster.time.after(10_000_000, () -> run.commit(result));
            },
            ValueNeed.ALL));
  }

  @Test
  void openDrafts_countInTheMemory_andAreClosedWhenTheyGrow() {
    start(3);
    int valueBytes = 10_000;
    Set<Draft> drafts = new HashSet<>();
    List<Long> sizes = new ArrayList<>();

    runTogether(
        List.of(
            onThread(run -> {
              for (int i = 0; i < 200; i++) {
                call(run, push("a", "x".repeat(valueBytes)));
                call(run, stepOn("a", drafts::add));
                sizes.add(run.sizeBytes());
              }
              run.commit("");
            })));

    for (int i = 0; i < sizes.size(); i++) {
      assertTrue(sizes.get(i) > (i + 1L) * valueBytes, "after command " + i);
    }
    assertTrue(drafts.size() > 1 && drafts.size() < 50, drafts.size() + " drafts");
  }

  /** Fresh drafts are the oracle. With five nodes, some executors do not own the key. */
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void commandThatMissesAfterItsChanges_isUndoneAlone(int nodes) {
    start(nodes);
    int rounds = 120;
    for (int seed = 0; seed < rounds; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      String freshKey = "fresh" + seed / 4;
      String sharedKey = "shared" + seed / 4;
      List<Step> fresh = new ArrayList<>();
      List<Step> shared = new ArrayList<>();
      for (int i = 0; i < 12; i++) {
        Consumer<Draft> change = randomChange(random);
        Consumer<Draft> undone = randomChange(random).andThen(randomChange(random));
        fresh.add(stepOn(freshKey, change));
        shared.add(
            stepOn(sharedKey, random.nextInt(4) == 0 ? missingOnce(undone, change) : change));
      }

      List<String> expected = run(seed % nodes, fresh.toArray(Step[]::new));

      assertEquals(expected, valueOf(begin(seed % nodes, shared(shared))), "seed " + seed);
      assertEquals(
          expected.get(expected.size() - 1),
          text(valueOf(beginQuery((seed + 1) % nodes, stepOn(sharedKey, key -> {})))),
          "seed " + seed);
    }
    assertEquals(rounds, runs, "no transaction runs twice");
  }

  private static Consumer<Draft> missingOnce(Consumer<Draft> first, Consumer<Draft> second) {
    AtomicBoolean hasMissed = new AtomicBoolean();
    return key -> {
      if (!hasMissed.getAndSet(true)) {
        first.accept(key);
        throw new CacheMiss();
      }
      second.accept(key);
    };
  }

  private static Consumer<Draft> randomChange(SplittableRandom random) {
    int choice = random.nextInt(12);
    int number = random.nextInt(1_000);
    byte[] field = bytes("f" + random.nextInt(3));
    return key -> {
      Elements fields = key.elements(ElementKind.FIELD);
      if (choice == 0 || (key.type() == Sibling.STRING && choice > 5)) {
        key.delete();
      } else if (choice == 1 || key.type() == Sibling.STRING) {
        key.set(bytes("s" + number), Sibling.STRING, Sibling.NO_EXPIRY);
      } else if (choice == 2 && key.type() == Sibling.HASH) {
        key.expireAt(FAR_FUTURE_MILLIS + number);
      } else if (choice < 6) {
        fields.remove(field);
      } else if (choice < 11) {
        fields.put(new Element(field, bytes("v" + number)));
      }
      key.endCommand();
    };
  }

  /** A command that changes a string or a hash, and answers all that the key holds then. */
  private static Step stepOn(String name, Consumer<Draft> change) {
    return new Step(
        keys(name),
        drafts -> {
          change.accept(drafts.get(0));
          return describe(drafts.get(0));
        });
  }

  private static String describe(Draft key) {
    if (key.type() == Draft.NONE) {
      return "none";
    }
    Sibling head = key.reading().live().get(0);
    Elements fields = key.elements(ElementKind.FIELD);
    return key.type() == Sibling.STRING
        ? text(head.value())
        : fields.byName().view(0, fields.size()).stream()
                .map(field -> text(field.name()) + "=" + text(field.value()))
                .toList()
            + " until "
            + head.expiryMillis();
  }

  private TransactionRequest<List<String>> shared(List<Step> steps) {
    return new TransactionRequest<>(
        steps.get(0).keys(),
        0,
        run -> {
          runs++;
          proceed(run, steps, new ArrayList<>());
        },
        ValueNeed.ALL);
  }

  private static void proceed(
      TransactionRun<List<String>> run, List<Step> steps, List<String> results) {
    while (results.size() < steps.size() && !run.isAborted()) {
      Step step = steps.get(results.size());
      Result<byte[]> result = run.tryExecuteShared(step.keys(), TestLists.update(step.command()));
      if (result == null) {
        run.fetch(() -> proceed(run, steps, results));
        return;
      }
      results.add(result.failure() == null ? text(result.value()) : result.failure().toString());
    }
    run.commit(results);
  }

  /** A transaction on the keys a and b, whose thread is a task outside the event loops. */
  private TransactionRequest<String> onThread(Consumer<TransactionRun<String>> body) {
    return new TransactionRequest<>(
        keys("a", "b"),
        0,
        body,
        ValueNeed.ALL,
        TransactionRequest.Permit.NONE,
        true,
        task -> {
          threads++;
          cluster.time.after(1_000, task);
        },
        Caller.NONE,
        false);
  }

  /** Executes a command that misses nothing. */
  private static String call(TransactionRun<?> run, Step step) {
    return text(run.tryExecuteShared(step.keys(), TestLists.update(step.command())).value());
  }

  private void runTogether(List<TransactionRequest<String>> requests) {
    requests.stream().map(request -> begin(0, request)).toList().forEach(this::valueOf);
  }
}
