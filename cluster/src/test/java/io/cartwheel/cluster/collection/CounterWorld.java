package io.cartwheel.cluster.collection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.tree.CountedTree;
import io.cartwheel.cluster.collection.tree.Page;
import io.cartwheel.cluster.collection.tree.Pages;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.kit.MillisClock;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.version.DotAllocator;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Replicas of one counter, a string or the field of a hash, which are changed by real drafts and
 * exchange their rows as bytes. Increment k adds 4^k, and the nth value that is set is n times a
 * greater power: so a number's digits tell what it was set to, and how often it has each increment.
 */
final class CounterWorld implements MillisClock {
  private static final Key KEY = new Key(new byte[] {'k'});
  private static final byte[] NAME = {'f'};
  private static final Keyspace KEYSPACE =
      new Keyspace("", 3, 2, 2, Keyspace.Conflicts.SIBLINGS, 0, Keyspace.Fsync.EVERYSEC);
  private static final int INCREMENT_BITS = 512;

  enum Subject {
    STRING,
    FIELD
  }

  enum Action {
    INCREMENT,
    SET,
    REMOVE,
    DELETE_KEY,
    RESTART,
    EXPIRE
  }

  /**
   * What a replica holds, or has held, or has sent.
   *
   * @param heard the increments that have come here, kept by the test alone
   */
  record State(StoredRow head, StoredRow field, BigInteger heard) implements StoredKey {
    static final State EMPTY = new State(StoredRow.ABSENT, StoredRow.ABSENT, BigInteger.ZERO);

    State merge(State other) {
      return new State(
          head.merge(sent(other.head)), field.merge(sent(other.field)), heard.or(other.heard));
    }

    private static Row sent(StoredRow stored) {
      return RowCodec.decode(RowCodec.encode(stored)).row();
    }

    @Override
    public Key key() {
      return KEY;
    }

    @Override
    public StoredRow find(EntryId id, Use use) {
      return id instanceof Key ? head : field;
    }

    @Override
    public Page page(long number) {
      throw new AssertionError("one element needs no page but the root");
    }

    @Override
    public ElementIndex index() {
      ElementIndex index = new ElementIndex(new CountedTree(Pages.over(this::page)));
      index.onHead(head.row().elements());
      index.tryFollow(
          List.of(new RowChange(ElementKind.FIELD.stored(NAME), Row.EMPTY, field.row())));
      return index;
    }

    @Override
    public long snapshot(StoredRow of) {
      throw new UnsupportedOperationException();
    }

    @Override
    public StoredKey snapshot(long name) {
      return null;
    }

    @Override
    public void dropSnapshot(long name) {}
  }

  private final Subject subject;
  private final State[] states;
  private final ExecutionContext.Coordinator[] processes;
  private final SplittableRandom random = new SplittableRandom(1);

  /** For each value that was set, the increments that its writer was shown; 0 is never set. */
  private final List<BigInteger> seenBySet = new ArrayList<>(List.of(BigInteger.ZERO));

  private BigInteger overwritten = BigInteger.ZERO;
  private int increments;
  private long nowMillis = 1_700_000_000_000L;
  private boolean wasLongApart;

  CounterWorld(Subject subject, int replicas) {
    this.subject = subject;
    this.states = new State[replicas];
    this.processes = new ExecutionContext.Coordinator[replicas];
    for (int at = 0; at < replicas; at++) {
      restart(at, State.EMPTY);
    }
  }

  @Override
  public long wallMillis() {
    return nowMillis;
  }

  @Override
  public long monotonicNanos() {
    return nowMillis * 1_000_000;
  }

  State state(int at) {
    return states[at];
  }

  void restart(int at, State disk) {
    states[at] = disk;
    processes[at] =
        new ExecutionContext.Coordinator(
            new DotAllocator(random.split(), random.nextLong()),
            new HybridClock(this),
            at,
            1 << 20,
            DataFormat.SUPPORTED.newest());
  }

  void deliver(int to, State message) {
    states[to] = states[to].merge(message);
  }

  void heal() {
    State all = Arrays.stream(states).reduce(State.EMPTY, State::merge);
    Arrays.setAll(states, at -> states[at].merge(all));
  }

  /** Days go by. */
  void age(int days, boolean isApart) {
    if (!isApart) {
      heal();
    }
    wasLongApart |= isApart;
    nowMillis += days * 86_400_000L;
  }

  void act(int at, Action action) {
    // Some writes share their time.
    nowMillis += random.nextInt(2);
    Draft draft = draft(at);
    List<BigInteger> shown = shown(draft);
    BigInteger amount =
        action == Action.INCREMENT && shown.size() <= 1
            ? BigInteger.ONE.shiftLeft(2 * increments++)
            : BigInteger.ZERO;
    switch (action) {
      case INCREMENT, EXPIRE -> {
        if (shown.size() == 1 || amount.signum() != 0) {
          increment(draft, shown.stream().reduce(amount, BigInteger::add));
        }
      }
      case SET, REMOVE, DELETE_KEY -> overwrite(draft, action, incrementsIn(shown));
      case RESTART -> restart(at, states[at]);
    }
    List<Draft.Made> made = draft.finish();
    if (!made.isEmpty()) {
      StoredRow field = made.size() > 1 ? made.get(1).after() : states[at].field;
      StoredRow head = made.get(0).after();
      Row swept = ElementSieve.sift(field.row(), head.row().elements());
      states[at] = new State(head, new StoredRow(swept, null), states[at].heard.or(amount));
    }
  }

  private void increment(Draft draft, BigInteger sum) {
    if (subject == Subject.STRING) {
      draft.increment(digits(sum), Sibling.NO_EXPIRY);
    } else {
      draft.elements(ElementKind.FIELD).increment(new Element(NAME, digits(sum)));
    }
  }

  private void overwrite(Draft draft, Action action, BigInteger seen) {
    overwritten = overwritten.or(seen);
    if (action == Action.SET) {
      byte[] value = digits(BigInteger.valueOf(seenBySet.size()).shiftLeft(INCREMENT_BITS));
      seenBySet.add(seen);
      if (subject == Subject.STRING) {
        draft.set(value, Sibling.STRING, Sibling.NO_EXPIRY);
      } else {
        draft.elements(ElementKind.FIELD).put(new Element(NAME, value));
      }
    } else if (action == Action.REMOVE && subject == Subject.FIELD) {
      draft.elements(ElementKind.FIELD).remove(NAME);
    } else {
      draft.delete();
    }
  }

  /** Checks the promises at each replica, and that all show the same once they have met. */
  void check() {
    for (int at = 0; at < states.length; at++) {
      checkNothingIsLost(at);
    }
    heal();
    checkNothingIsLost(0);
    for (int at = 1; at < states.length; at++) {
      assertEquals(shown(draft(0)), shown(draft(at)));
    }
  }

  private void checkNothingIsLost(int at) {
    BigInteger lost = states[at].heard.andNot(overwritten).andNot(incrementsIn(shown(draft(at))));
    assertTrue(
        lost.signum() == 0 || (wasLongApart && subject == Subject.FIELD),
        () -> "lost: " + lost.toString(4));
  }

  private Draft draft(int at) {
    return new Draft(
        states[at],
        KEYSPACE,
        new ExecutionContext(processes[at], new RequestId(random.nextLong(), 1), nowMillis));
  }

  /** What a reader gets, checked. */
  private List<BigInteger> shown(Draft draft) {
    Stream<byte[]> values =
        subject == Subject.STRING
            ? draft.reading().live().stream().map(Sibling::value)
            : Stream.ofNullable(draft.elements(ElementKind.FIELD).get(NAME)).map(Element::value);
    List<BigInteger> numbers =
        values.map(value -> new BigInteger(new String(value, ISO_8859_1))).toList();
    assertTrue(numbers.size() <= 1 || seenBySet.size() > 1 || wasLongApart, "a conflict");
    BigInteger eachOnce = BigInteger.ONE.shiftLeft(2 * increments).divide(BigInteger.valueOf(3));
    for (BigInteger number : numbers) {
      BigInteger counted = incrementsIn(List.of(number));
      assertEquals(0, counted.andNot(eachOnce).signum(), () -> "not once: " + counted.toString(4));
      BigInteger seen = seenBySet.get(number.shiftRight(INCREMENT_BITS).intValueExact());
      assertEquals(0, counted.and(seen).signum(), "added to the value that has overwritten it");
    }
    return numbers;
  }

  private static BigInteger incrementsIn(List<BigInteger> numbers) {
    return numbers.stream()
        .reduce(BigInteger.ZERO, BigInteger::or)
        .mod(BigInteger.ONE.shiftLeft(INCREMENT_BITS));
  }

  private static byte[] digits(BigInteger number) {
    return number.toString().getBytes(ISO_8859_1);
  }
}
