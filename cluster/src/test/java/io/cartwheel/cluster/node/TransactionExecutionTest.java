package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.cluster.kit.TestLists;
import io.cartwheel.cluster.kit.TestLists.Step;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.ValueNeed;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions in a cluster without faults. */
@Tag("slow")
class TransactionExecutionTest extends TransactionCluster {
  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5})
  void commands_seeThoseBeforeThem_andTakeEffectTogether(int nodes) {
    start(nodes);

    assertEquals(
        List.of("", "x", "y", "x"),
        run(0, push("a", "x", "y"), move("a", "b"), read("a"), read("b")));
    assertEquals("y", TestUpdates.text(valueOf(beginWrite(nodes - 1, move("a", "b")))));
    run(nodes / 2, set("c", "1"), set("d", "2"));

    assertEquals("", list(nodes - 1, "a"));
    assertEquals("x y", list(0, "b"));
    assertEquals(List.of("1"), cluster.values(0, "c"));
    assertEquals(List.of("2"), cluster.values(0, "d"));
    awaitQuiet();
    assertEquals(0, count("transaction.broken-locks") + count("transaction.recovered"));
  }

  @Test
  void ringKeyOfTheSystemDatabase_changesTogetherWithKeysOfClients() {
    start(5);
    Key position = new Key(Database.SYSTEM, TestUpdates.bytes("position"));
    Step advance =
        new Step(
            List.of(position),
            drafts -> {
              String before = String.join(" ", TestLists.all(drafts.get(0)));
              TestLists.push(drafts.get(0), List.of("p"));
              return before;
            });

    assertEquals(List.of("", ""), run(0, advance, push("a", "x")));

    assertEquals(List.of("p", "x", ""), run(4, advance, read("a"), read("position")));
  }

  @Test
  void queryOnSeveralSlots_storesNothing() {
    start(3);
    run(0, push("a", "x"));

    Result<byte[]> result = await(beginQuery(1, move("a", "b")));

    assertEquals("x", TestUpdates.text(result.value()));
    assertEquals(Result.NOT_WRITTEN, result.owners());
    assertEquals(List.of("x", ""), run(2, read("a"), read("b")));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5})
  void hotKeys_lockedInOppositeOrders_allWaitAndNoneFails(int nodes) {
    start(nodes);
    List<List<Result<List<String>>>> answers = new ArrayList<>();
    List<List<Result<byte[]>>> plain = new ArrayList<>();

    for (int i = 0; i < 90; i++) {
      List<Step> steps =
          i % 2 == 0
              ? List.of(push("a", "t" + i), push("b", "t" + i))
              : List.of(push("b", "t" + i), push("a", "t" + i));
      answers.add(begin(i % nodes, TestLists.transaction(steps.get(0).keys(), steps)));
      plain.add(beginWrite(i % nodes, push("a", "p")));
      cluster.time.advanceMillis(i % 3 / 2);
    }
    answers.forEach(this::valueOf);
    plain.forEach(this::valueOf);

    List<String> inA = new ArrayList<>(List.of(list(0, "a").split(" ")));
    assertEquals(180, inA.size());
    inA.removeIf("p"::equals);
    assertEquals(List.of(list(0, "b").split(" ")), inA, "both lists have one serial order");
    assertTrue(nodes == 1 || count("transaction.wounds") > 0);
    assertEquals(
        Math.min(nodes, 3),
        cluster.preferenceList("a").get(0).row("a").context().size(),
        "each owner continues its one actor");
    awaitQuiet();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void elementThatIsAddedAndRemovedInOneBatch_leavesNoTombstone(int storedItems) {
    start(3);
    run(0, push("a", Collections.nCopies(storedItems, "old").toArray(String[]::new)));
    List<Integer> recordBytes = new ArrayList<>();
    cluster.onMessage =
        message -> {
          if (message instanceof TransactionMessages.StoreRecord record) {
            recordBytes.add(record.chunk().length);
          }
        };
    Step pop = new Step(keys("a"), drafts -> TestLists.pop(drafts.get(0)));
    int passingItems = 5_000;

    Stream.of(
            multi(push("a", Collections.nCopies(passingItems, "new").toArray(String[]::new))),
            multi(Collections.nCopies(storedItems + passingItems - 1, pop).toArray(Step[]::new)))
        .map(request -> begin(0, request))
        .toList()
        .forEach(this::valueOf);

    assertTrue(Collections.max(recordBytes) < 4 * passingItems, recordBytes + " bytes");
    for (int node = 0; node < 3; node++) {
      assertEquals("new", list(node, "a"));
    }
  }

  @Test
  void transactionsOnOneKey_shareALockAndARecord() {
    start(3);
    List<Message> records = new ArrayList<>();
    cluster.onMessage =
        message -> {
          if (message instanceof TransactionMessages.StoreRecord) {
            records.add(message);
          }
        };

    IntStream.range(0, 64)
        .mapToObj(i -> begin(0, multi(push("a", "x"), push("b" + i, "x"))))
        .toList()
        .forEach(this::valueOf);

    assertEquals(2, records.size(), "one record for each witness");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5})
  void plainCommands_waitForALongTransaction_andThenSeeAllOfIt(int nodes) {
    start(nodes);
    List<TransactionRun<List<String>>> runs = new ArrayList<>();
    List<Result<List<String>>> held = beginAndHold(0, runs, push("a", "t"), set("s", "t"));
    List<List<Result<Reading>>> gets =
        IntStream.range(0, nodes).mapToObj(at -> beginGet(at, "s")).toList();
    List<List<Result<byte[]>>> queries =
        IntStream.range(0, nodes).mapToObj(at -> beginQuery(at, read("a"))).toList();
    List<Result<byte[]>> write = beginWrite(nodes - 1, push("a", "p"));

    cluster.time.advanceMillis(10_000);
    assertTrue(
        write.isEmpty()
            && gets.stream().allMatch(List::isEmpty)
            && queries.stream().allMatch(List::isEmpty));
    runs.get(0).commit(List.of());

    valueOf(held);
    valueOf(write);
    gets.forEach(get -> assertEquals("t", TestUpdates.text(valueOf(get).live().get(0).value())));
    queries.forEach(query -> assertTrue(TestUpdates.text(valueOf(query)).startsWith("t")));
    assertEquals("t p", list(0, "a"));
    assertEquals(1, runs.size());
  }

  @Test
  void writeOfSeveralKeys_letsTheTransactionPassThatItWaitsFor() {
    start(3);
    List<TransactionRun<List<String>>> runs = new ArrayList<>();
    List<Result<List<String>>> held = beginAndHold(0, runs, push("{slot}a", "t"));
    List<Result<byte[]>> write = beginWrite(1, move("{slot}b", "{slot}a"));
    cluster.time.advanceMillis(2);
    long beginMillis = cluster.time.wallMillis();

    TestLists.execute(
        runs.get(0), List.of(push("{slot}b", "u")), new ArrayList<>(), runs.get(0)::commit);

    valueOf(held);
    assertEquals("u", TestUpdates.text(valueOf(write)));
    assertTrue(
        cluster.time.wallMillis() - beginMillis < 20,
        "it has waited for the end of the write's poll");
  }

  @Test
  void commandOnMoreExpiredFieldsThanADraftRemoves_removesThemFirst() {
    start(3);
    long expiryMillis = cluster.time.wallMillis() + 500;
    List<TransactionRun<List<String>>> runs = new ArrayList<>();
    Step fill =
        new Step(
            keys("hash"),
            drafts -> {
              for (int i = 0; i < 600; i++) {
                drafts
                    .get(0)
                    .elements(ElementKind.FIELD)
                    .put(
                        new Element(
                            TestUpdates.bytes("f" + i),
                            new byte[1],
                            i == 0 ? Sibling.NO_EXPIRY : expiryMillis));
              }
              return "";
            });
    Step names =
        new Step(
            keys("hash"),
            drafts -> "" + drafts.get(0).elements(ElementKind.FIELD).byName().names(0, 600).size());
    // Its lock keeps the coordinator from removing them.
    beginAndHold(0, runs, fill);
    List<Result<List<String>>> next = begin(0, multi(names));
    cluster.time.advanceMillis(1_000);

    runs.get(0).commit(List.of());

    assertEquals(List.of("1"), valueOf(next));
  }

  @Test
  void rollback_leavesNothing_andTheRestOfItsBatchCommits() {
    start(3);
    List<Result<List<String>>> first = begin(0, multi(push("a", "1")));
    List<Result<List<String>>> second =
        begin(
            0,
            new TransactionRequest<>(
                keys("a"),
                0,
                run ->
                    TestLists.execute(
                        run,
                        List.of(push("a", "2"), push("b", "2")),
                        new ArrayList<>(),
                        results -> run.rollback(List.of("killed"))),
                ValueNeed.ALL));
    List<Result<List<String>>> third = begin(0, multi(push("a", "3")));

    valueOf(first);
    assertEquals(List.of("killed"), valueOf(second));
    valueOf(third);
    assertEquals(List.of("1 3", ""), run(1, read("a"), read("b")));
  }

  @Test
  void commandThatMissesARow_leavesNoTraceBeforeItRunsAgain() {
    start(5);
    valueOf(beginWrite(0, push("long", numbers(2_000))));

    List<String> results =
        run(
            cluster.preferenceList("long").get(4).index,
            new Step(
                keys("a", "long"),
                drafts -> {
                  TestLists.push(drafts.get(0), List.of("once"));
                  return TestUpdates.text(
                      drafts.get(1).elements(ElementKind.ITEM).byName().at(1_000).value());
                }));

    assertEquals(List.of("1000"), results);
    assertEquals("once", list(0, "a"));
    assertTrue(count("transaction.fetches") > 0);
  }

  @Test
  void drainingALongList_takesFewRoundTrips_andTravelsInChunks() {
    start(5);
    String[] items = numbers(3_000);
    valueOf(beginWrite(0, push("a", items)));
    List<Integer> chunks = new ArrayList<>();
    cluster.onMessage =
        message -> {
          if (message instanceof TransactionMessages.StoreRecord chunk) {
            chunks.add(chunk.index());
          }
        };

    assertEquals(
        List.of(items),
        run(1, Collections.nCopies(items.length, move("a", "b")).toArray(Step[]::new)));

    assertEquals("", list(2, "a"));
    assertEquals(String.join(" ", items), list(3, "b"));
    assertTrue(count("transaction.fetches") < 100, count("transaction.fetches") + " fetches");
    assertTrue(chunks.contains(1));
    awaitQuiet();
  }

  @Test
  void transactionBeyondTheMemoryLimit_isRefusedAlone() {
    SimulatedCluster small = new SimulatedCluster(directory, 1, 3, 1);
    small.limits =
        TestSettings.limits(1 << 20, 10, 100, 86_400_000L, 5_000, 1 << 20, 0, 64 << 20, 400_000);
    start(small);

    List<Result<List<String>>> before = begin(0, multi(push("a", "1")));
    List<Result<List<String>>> huge = begin(0, multi(push("a", "2"), push("b", numbers(1_000))));
    List<List<Result<List<String>>>> large =
        Stream.of("c", "d", "e").map(list -> begin(0, multi(push(list, numbers(400))))).toList();
    List<Result<List<String>>> after = begin(0, multi(push("a", "3")));

    assertEquals(new Failure.TransactionTooLarge(400_000), await(huge).failure());
    valueOf(before);
    valueOf(after);
    large.forEach(this::valueOf);
    assertEquals(List.of("1 3", ""), run(1, read("a"), read("b")));
    awaitQuiet();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void commandOnThousandsOfKeys_readsThemOffTheLoops(boolean areDeclared) {
    start(3);
    List<Key> many = IntStream.range(0, 3_000).mapToObj(i -> TestUpdates.key("k" + i)).toList();
    List<Boolean> wasOnLoop = new ArrayList<>();
    Consumer<Draft> reader =
        key -> wasOnLoop.add(cluster.machine(0).loops.stream().anyMatch(FakeEventLoop::inLoop));
    Update<Boolean> command =
        new LocalRead(keys -> {
          if (areDeclared) {
            keys.drafts().forEach(reader);
          } else {
            keys.readUndeclared(many, reader);
          }
        });
    List<Result<Boolean>> answer = new ArrayList<>();

    cluster
        .machine(0)
        .node
        .coordinator()
        .query(
            new QueryRequest<>(areDeclared ? many : keys("a"), command, QueryRequest.ANY_OWNER),
            answer::add);

    assertTrue(valueOf(answer));
    assertEquals(Collections.nCopies(many.size(), false), wasOnLoop);
    awaitQuiet();
  }

  /** A query that runs as a transaction. */
  private record LocalRead(Consumer<WorkingSet> body) implements Update<Boolean> {
    @Override
    public Boolean execute(WorkingSet keys) {
      body.accept(keys);
      return true;
    }

    @Override
    public Traits traits() {
      return Traits.QUERY.with(Trait.USES_ELEMENTS).with(Trait.USES_UNDECLARED_KEYS);
    }

    @Override
    public byte[] encode() {
      throw new AssertionError("it runs in a transaction");
    }

    @Override
    public Codec<Boolean> results() {
      throw new AssertionError("it runs in a transaction");
    }
  }

  @Test
  void queueThatOnlyTransactionsUse_leavesNoTombstonesBehind() {
    start(3);
    run(0, push("a", "0"));

    for (int i = 0; i < 30; i++) {
      run(i % 3, push("a", "x"), move("a", "b"));
      cluster.time.advanceMillis(50);
    }

    assertFalse(cluster.machine(0).row("a").elements().floor().isEmpty());
    assertEquals("x", list(0, "a"));
    assertEquals(30, list(0, "b").split(" ").length);
  }

  @Test
  void deletedAndRefilledInOneTransaction_hasOnlyTheNewItems() {
    start(3);
    valueOf(beginWrite(0, push("a", numbers(500))));
    Step delete =
        new Step(
            keys("a"),
            drafts -> {
              drafts.get(0).delete();
              return "";
            });

    assertEquals("new", run(1, push("a", "gone"), delete, push("a", "new"), read("a")).get(3));

    assertEquals("new", list(2, "a"));
  }

  @Test
  void transactionWithoutKeys_sendsNothing() {
    start(3);
    cluster.onMessage = message -> assertFalse(message instanceof Message.AboutAttempt);

    assertEquals(List.of(), run(0));
  }

  static String[] numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new);
  }
}
