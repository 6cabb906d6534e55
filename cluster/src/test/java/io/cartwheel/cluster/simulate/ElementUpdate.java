package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.ListPosition;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.simulate.Decision.Place;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;

/**
 * What an {@link ElementRequest} does, as one process executes it. It travels as the request's
 * number, from which its details are drawn, and replies with the number of its first visit.
 */
final class ElementUpdate implements TestUpdate {
  /** In one run of so many, collections are large and names long, so that indexes have pages. */
  private static final int LARGE_ONE_IN = 3;

  private static final int FEW_NAMES = 5;
  private static final int SOME_NAMES = 14;
  private static final int MANY_NAMES = 60;
  private static final String PADDING = "_".repeat(150);
  private static final int MAX_AT_ONCE = 24;
  private static final long LONGEST_LIFE_MILLIS = 4_000;
  private static final long BEYOND_THE_RUN_MILLIS = 3_600_000;

  private final ElementRequest request;
  private final Place place;
  private final ElementOracle oracle;
  private final long seed;
  private final boolean isLarge;

  ElementUpdate(ElementRequest request, Place place, ElementOracle oracle, long seed) {
    this.request = request;
    this.place = place;
    this.oracle = oracle;
    this.seed = seed;
    this.isLarge = seed % LARGE_ONE_IN == 0;
  }

  @Override
  public byte[] encode() {
    return History.bytes("" + request.number);
  }

  @Override
  public void onNamed(RequestId id) {
    oracle.history.onNamed(request, id);
  }

  @Override
  public Traits traits() {
    return Traits.READ_MODIFY_WRITE.with(Trait.USES_ELEMENTS, !request.kind.isOfTheHead());
  }

  /** The same in each execution. */
  private SplittableRandom details() {
    return new SplittableRandom(seed << 20 ^ request.number);
  }

  @Override
  public TestUpdate.Decision decide(List<Reading> current, long nowMillis) {
    Visit visit = oracle.history.begin(request, request.keys.get(0), place, nowMillis);
    visit.head = current.get(0);
    Sibling head = visit.collection();
    Change change = Change.NONE;
    if (request.kind.overwrites()) {
      visit.deletes = true;
      change =
          request.kind == ElementRequest.Kind.DEL
              ? Change.DELETE
              : new Change.Put(encode(), Sibling.STRING, Sibling.NO_EXPIRY);
    } else if (head != null) {
      long expiryMillis =
          request.kind == ElementRequest.Kind.PERSIST
              ? Sibling.NO_EXPIRY
              : nowMillis
                  + details().nextLong(1, LONGEST_LIFE_MILLIS)
                  + request.number % 2 * BEYOND_THE_RUN_MILLIS;
      visit.expiryMillis = Visit.deadline(expiryMillis);
      change = new Change.Put(head.value(), head.type(), expiryMillis);
    }
    visit.writes = !change.equals(Change.NONE);
    visit.endsExpiry = true;
    oracle.onVisited(visit);
    return new TestUpdate.Decision(List.of(change), History.bytes("" + visit.number));
  }

  @Override
  public byte[] run(List<Draft> drafts, List<Event> events) {

    SplittableRandom random = details();
    // The others find cold what they do not look at.
    boolean readsAll = random.nextInt(3) == 0 || request.kind == ElementRequest.Kind.READ;
    List<WatchedDraft> keys = new ArrayList<>();
    for (Draft draft : drafts) {
      Visit visit =
          oracle.history.begin(
              request, History.text(draft.key().bytes()), place, draft.execution().nowMillis());
      keys.add(new WatchedDraft(draft, visit, oracle.history));
    }
    if (readsAll) {
      keys.forEach(WatchedDraft::readAll);
    }
    WatchedDraft key = keys.get(0);
    if (request.kind == ElementRequest.Kind.REPLACE) {
      key.delete();
    }
    if (keys.stream().allMatch(one -> one.takes(request.elements))) {
      int count = 1 + random.nextInt(isLarge && random.nextInt(4) == 0 ? MAX_AT_ONCE : 3);
      switch (request.kind) {
        case ADD, REPLACE -> add(key, count, random);
        case REMOVE -> remove(key, count, random);
        case MOVE ->
            remove(key, 1, random)
                .forEach(item -> add(keys.get(1), 1, random).get(0).movedFrom = item);
        default -> {}
      }
    }
    keys.forEach(WatchedDraft::end);
    keys.forEach(one -> oracle.onVisited(one.visit));
    return History.bytes("" + key.visit.number);
  }

  /** Streams are queues; lists mostly. */
  private boolean isAtTheOtherEnd(SplittableRandom random) {
    return request.elements != ElementKind.ENTRY && random.nextInt(4) == 0;
  }

  private List<ElementValue> add(WatchedDraft key, int count, SplittableRandom random) {
    List<byte[]> names = request.isInOrder() ? positions(key, count, random) : names(count, random);
    key.read(request.elements, names);
    boolean expires =
        request.elements == ElementKind.FIELD && seed % 2 == 0 && random.nextInt(3) == 0;
    long expiryMillis =
        expires ? key.visit.nowMillis + random.nextLong(1, LONGEST_LIFE_MILLIS) : Sibling.NO_EXPIRY;
    return names.stream().map(name -> key.put(request.elements, name, expiryMillis)).toList();
  }

  /** New ones at an end; or, as with LSET, those of the first items. */
  private List<byte[]> positions(WatchedDraft key, int count, SplittableRandom random) {
    Ranking items = key.byName(request.elements);
    if (request.kind == ElementRequest.Kind.ADD && random.nextInt(5) == 0) {
      return items.names(0, count);
    }
    long rank = isAtTheOtherEnd(random) ? 0 : items.size();
    byte[] left = rank == 0 ? null : items.at(rank - 1).name();
    byte[] right = rank == items.size() ? null : items.at(rank).name();
    return ListPosition.between(left, right, key.execution().request(), 0, count);
  }

  private List<ElementValue> remove(WatchedDraft key, int count, SplittableRandom random) {
    List<byte[]> names = names(count, random);
    if (request.isInOrder() || random.nextBoolean()) {
      Ranking order =
          request.elements == ElementKind.SCORE ? key.byScore() : key.byName(request.elements);
      long from = isAtTheOtherEnd(random) ? order.size() - count : 0;
      names = order.names(from, from + count);
    }
    key.read(request.elements, names);
    return names.stream()
        .map(name -> key.remove(request.elements, name))
        .filter(Objects::nonNull)
        .toList();
  }

  private List<byte[]> names(int count, SplittableRandom random) {
    int names = isLarge ? MANY_NAMES : seed % LARGE_ONE_IN == 1 ? FEW_NAMES : SOME_NAMES;
    return random
        .ints(count, 0, names)
        .distinct()
        .mapToObj(name -> History.bytes(name + (isLarge ? PADDING : "")))
        .toList();
  }
}
