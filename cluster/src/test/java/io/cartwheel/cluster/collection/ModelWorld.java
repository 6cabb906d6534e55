package io.cartwheel.cluster.collection;

import static io.cartwheel.cluster.collection.ModelReplica.KEY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.ModelReplica.Tagged;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.kit.MillisClock;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.version.DotAllocator;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Replicas of one hash without any protocol: each writes on what it has, and rows go anywhere,
 * alone, late, twice or never. Every step returns whether it has changed anything. At most 63
 * writes.
 */
final class ModelWorld implements MillisClock {
  private static final long NEVER = Long.MAX_VALUE;
  private static final int NO_FIELD = -1;

  enum Command {
    PUT,
    REMOVE,
    DEL,
    SET,
    EXPIRE,
    PERSIST,
    SETTLE
  }

  /**
   * @param saw the writes that the row of its field stood for
   * @param heard all writes that have happened before it
   * @param expiryMillis of the collection that it leaves; 0 if it leaves none
   * @param settings the writes that have chosen a deadline for its head, or for those before it
   * @param chosenOver the same, with all that the key's row stood for when they did
   */
  private record Write(
      Command command,
      long saw,
      long heard,
      long atMillis,
      long expiryMillis,
      long settings,
      long chosenOver,
      List<Tagged> rows) {
    boolean overwrites() {
      return command == Command.DEL || command == Command.SET;
    }
  }

  private final Keyspace keyspace;
  private final int fields;
  private final ModelReplica[] replicas;
  private final DotAllocator[] minters;
  private final Map<Integer, List<Tagged>> synced = new HashMap<>();
  private final List<Write> writes = new ArrayList<>();
  private final SplittableRandom random = new SplittableRandom(1);
  private long nowMillis = 1_000;
  private boolean hasLostWrites;
  private Completeness completeness = Completeness.FULL;

  /** The puts that a DEL or a SET has seen. */
  private long allDeleted;

  private final HybridClock clock = new HybridClock(this);

  ModelWorld(int nodes, int fields, Keyspace.Conflicts conflicts) {
    this.keyspace = new Keyspace("", nodes, 1, 1, conflicts, 0, Keyspace.Fsync.NO);
    this.fields = fields;
    this.replicas = new ModelReplica[nodes];
    this.minters = new DotAllocator[nodes];
    IntStream.range(0, nodes).forEach(this::crash);
  }

  @Override
  public long wallMillis() {
    return nowMillis;
  }

  @Override
  public long monotonicNanos() {
    return nowMillis * 1_000_000;
  }

  /** From now on replicas know that rows may be in transit, and delete only what they hold. */
  boolean beginCatchUp() {
    completeness = Completeness.upTo(0);
    return true;
  }

  private boolean isCatchingUp() {
    return !completeness.equals(Completeness.FULL);
  }

  private static byte[] name(int field) {
    return new byte[] {(byte) field};
  }

  private static EntryId id(int field) {
    return field == NO_FIELD ? KEY : ElementId.of(KEY, ElementKind.FIELD.stored(name(field)));
  }

  private Draft draft(int node) {
    ExecutionContext.Coordinator at =
        new ExecutionContext.Coordinator(
            minters[node],
            clock,
            node,
            Integer.MAX_VALUE,
            DataFormat.SUPPORTED.newest(),
            ExecutionContext.Coordinator.NO_SITE,
            completeness);
    return new Draft(
        replicas[node],
        keyspace,
        new ExecutionContext(at, new RequestId(1, writes.size()), nowMillis));
  }

  private static long shown(Draft draft, int field) {
    long puts = 0;
    for (Element value : draft.elements(ElementKind.FIELD).siblings(name(field))) {
      puts |= 1L << value.value()[0];
    }
    return puts;
  }

  private long shown(Draft draft) {
    return IntStream.range(0, fields).mapToLong(field -> shown(draft, field)).sum();
  }

  /**
   * @param argument a field, or by how many ticks after the next the key expires
   */
  boolean run(int node, Command command, int argument) {
    Draft draft = draft(node);
    boolean isOfField = command == Command.PUT || command == Command.REMOVE;
    boolean isOfExpiry = command == Command.EXPIRE || command == Command.PERSIST;
    if ((isOfField && draft.type() == Sibling.STRING)
        || (isOfExpiry && draft.type() != Sibling.HASH)) {
      return false;
    }
    long saw = isOfField ? replicas[node].standing(id(argument)).written() : 0;
    long deleted = command == Command.DEL || command == Command.SET ? shown(draft) : 0;
    allDeleted |= deleted;
    if (isCatchingUp() && (command == Command.DEL || command == Command.SET)) {
      saw =
          IntStream.range(0, fields)
              .mapToLong(field -> replicas[node].standing(id(field)).written())
              .reduce(0, (a, b) -> a | b);
    }
    byte[] value = {(byte) writes.size()};
    boolean hadHead = draft.original().live().stream().anyMatch(Sibling::isCollection);
    switch (command) {
      case PUT -> draft.elements(ElementKind.FIELD).put(new Element(name(argument), value));
      case REMOVE -> draft.elements(ElementKind.FIELD).remove(name(argument));
      case DEL -> draft.delete();
      case SET -> draft.set(value, Sibling.STRING, Sibling.NO_EXPIRY);
      case EXPIRE -> draft.expireAt(nowMillis + 1 + argument);
      case PERSIST -> draft.expireAt(Sibling.NO_EXPIRY);
      case SETTLE -> draft.settle();
    }
    draft.endCommand();
    ModelReplica replica = replicas[node];
    long self = 1L << writes.size();
    long past = replica.row(KEY).written();
    boolean sets = isOfExpiry || (!hadHead && past != 0);
    long settings = sets ? self : 0;
    long chosenOver = sets ? self | past : 0;
    for (Write head : heads(node)) {
      settings |= head.settings;
      chosenOver |= head.chosenOver;
    }
    List<Tagged> rows = new ArrayList<>();
    for (Draft.Made made : draft.finish()) {
      // While catching up, the rows of a delete take effect one by one.
      long ended =
          made.id() instanceof Key
              ? (isCatchingUp() ? 0 : deleted)
              : saw & replica.row(made.id()).written();
      replica.store(
          made.after(),
          new Tagged(
              made.id(),
              made.after(),
              self,
              ended,
              replica.row(made.id()).written(),
              replica.heard() | self));
      rows.add(replica.row(made.id()));
    }

    assertEquals(0, shown(draft(node)) & deleted, "a delete has left what it saw");
    return !rows.isEmpty()
        && writes.add(
            new Write(
                command,
                saw,
                replica.heard(),
                nowMillis,
                expiryOf(draft),
                settings,
                chosenOver,
                rows));
  }

  private List<Write> heads(int node) {
    Tagged head = replicas[node].row(KEY);
    return of(head.written() & ~head.replaced()).filter(write -> write.expiryMillis != 0).toList();
  }

  /**
   * The latest deadline of the heads beside which none knows more; once that has passed, of those
   * that were written after it. 0 without a head.
   */
  private static long deadlineOf(List<Write> heads, ToLongFunction<Write> knows) {
    long millis =
        heads.stream()
            .filter(one ->
                heads.stream()
                    .mapToLong(knows)
                    .noneMatch(other -> isLess(knows.applyAsLong(one), other)))
            .mapToLong(Write::expiryMillis)
            .max()
            .orElse(0);
    return heads.stream()
        .filter(one -> one.atMillis >= millis)
        .mapToLong(Write::expiryMillis)
        .max()
        .orElse(millis);
  }

  private static boolean isLess(long set, long other) {
    return set != other && (set & ~other) == 0;
  }

  private static long expiryOf(Draft draft) {
    if (draft.type() != Sibling.HASH) {
      return 0;
    }
    long millis = draft.reading().live().get(0).expiryMillis();
    return millis == Sibling.NO_EXPIRY ? NEVER : millis;
  }

  /** A message with all rows of a write arrives; 0 for the last write. */
  boolean deliver(int node, int writesAgo) {
    return writesAgo < writes.size() && merge(node, writes.get(writes.size() - 1 - writesAgo).rows);
  }

  /** One row travels, as with hints and repair; field -1 is the head. */
  boolean copy(int from, int to, int field) {
    return replicas[to].merge(replicas[from].row(id(field)));
  }

  boolean copyAll(int from, int to) {
    return merge(to, replicas[from].rows());
  }

  private boolean merge(int node, List<Tagged> rows) {
    boolean isNews = false;
    for (Tagged row : rows) {
      isNews |= replicas[node].merge(row);
    }
    return isNews;
  }

  boolean tick() {
    nowMillis++;
    return writes.stream()
        .anyMatch(write -> write.expiryMillis != NEVER && write.expiryMillis >= nowMillis);
  }

  boolean sync(int node) {
    return !replicas[node].rows().equals(synced.put(node, replicas[node].rows()));
  }

  boolean pack(int node) {
    return replicas[node].reopenPacked();
  }

  /** A new process begins on what was synced. */
  boolean crash(int node) {
    minters[node] = new DotAllocator(random.split(), random.nextLong());
    replicas[node] = new ModelReplica();
    synced.getOrDefault(node, List.of()).forEach(row -> replicas[node].store(row.stored(), row));
    hasLostWrites = !writes.isEmpty();
    return hasLostWrites;
  }

  /** Each replica shows what follows from the writes that its rows stand for. */
  void check() {
    for (int node = 0; node < replicas.length; node++) {
      Draft draft = draft(node);
      long shown = shown(draft);
      Tagged head = replicas[node].row(KEY);
      // A head need not remember the settings of collections that have ended.
      long byAll = deadlineOf(heads(node), Write::chosenOver);
      long expiryMillis =
          byAll == expiryOf(draft) || (byAll <= nowMillis && draft.hasExpired())
              ? byAll
              : deadlineOf(heads(node), Write::settings);
      boolean hasExpired = expiryMillis != 0 && expiryMillis <= nowMillis;
      assertTrue(!hasExpired || shown == 0, "shown after the latest deadline");
      assertTrue(
          shown == 0 || expiryMillis == 0 || expiryMillis == expiryOf(draft),
          "not the latest deadline");
      int size = 0;
      for (int field = 0; field < fields; field++) {
        Tagged row = replicas[node].row(id(field));
        size += shown(draft, field) == 0 ? 0 : 1;
        assertEquals(0, shown & (row.ended() | head.ended()), "what was removed is back");
        assertTrue(
            hasExpired || numbers(row.written()).allMatch(put -> isAccountedFor(put, shown)),
            "a put is lost");
      }
      assertEquals(size, draft.elements(ElementKind.FIELD).size());
      assertEquals(size, draft.elements(ElementKind.FIELD).byName().range(0, fields).size());
      boolean isSet =
          of(head.written())
              .filter(Write::overwrites)
              .reduce((a, b) -> b)
              .filter(last -> last.command == Command.SET)
              .isPresent();
      assertTrue(!isSet || draft.type() != Draft.NONE, "the last SET is lost");
    }
  }

  private IntStream numbers(long set) {
    return IntStream.range(0, writes.size()).filter(number -> has(set, number));
  }

  private Stream<Write> of(long set) {
    return numbers(set).mapToObj(writes::get);
  }

  private static boolean has(long set, int number) {
    return (set >>> number & 1) != 0;
  }

  private boolean isAccountedFor(int put, long shown) {
    if (writes.get(put).command != Command.PUT || has(shown, put)) {
      return true;
    }
    // It is also under the deadlines that it has not heard of, unless it came after them.
    long dueMillis =
        of(((1L << put) - 1) & ~writes.get(put).chosenOver)
            .filter(write -> write.command == Command.EXPIRE)
            .mapToLong(Write::expiryMillis)
            .filter(millis -> millis > writes.get(put).atMillis)
            .min()
            .orElse(NEVER);
    for (int number = put; number < writes.size(); number++) {
      Write write = writes.get(number);
      // A deadline that was set or kept after the put deletes it, once somebody writes after that
      // time.
      boolean deletes =
          has(write.heard, put)
              && ((write.overwrites() && !isCatchingUp()) || dueMillis <= write.atMillis);
      if (deletes || (has(write.saw, put) && isAccountedFor(number, shown))) {
        return true;
      }
      dueMillis = write.expiryMillis == 0 ? dueMillis : Math.min(dueMillis, write.expiryMillis);
    }
    return false;
  }

  /** All rows reach all replicas, and one settles the key: then they are equal. */
  void healAndCheck() {
    exchange();
    check();
    // The first may bring up what an expired head hid, or delete what a live one showed.
    run(0, Command.SETTLE, 0);
    run(0, Command.SETTLE, 0);
    exchange();
    for (int node = 1; node < replicas.length && hasLostWrites; node++) {
      // A crash can lose a head whose element's tombstone has travelled. Only a replica that has
      // indexed that tombstone beside a live value knows its writer, and must write the next head.
      ModelReplica replica = replicas[node];
      if (!replica.row(KEY).stored().row().elements().covers(replica.index().context())) {
        run(node, Command.SETTLE, 0);
        exchange();
      }
    }
    check();
    for (int node = 0; node < replicas.length; node++) {
      assertTrue(draft(node).isSettled(), "head and elements are at odds");
      assertEquals(shown(draft(0)), shown(draft(node)));
      assertTrue(hasLostWrites || (shown(draft(node)) & allDeleted) == 0, "a delete is undone");
      assertEquals(replicas[0].index().tree().digest(), replicas[node].index().tree().digest());
    }
  }

  private void exchange() {
    IntStream.range(1, replicas.length).forEach(node -> copyAll(node, 0));
    IntStream.range(1, replicas.length).forEach(node -> copyAll(0, node));
  }
}
