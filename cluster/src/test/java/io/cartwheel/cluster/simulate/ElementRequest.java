package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.List;

/** One request of a client to collections. */
final class ElementRequest {
  /** What is asked. */
  enum Kind {
    READ,
    /** Sets names, pushes or appends. */
    ADD,
    /** Removes names, pops or trims. */
    REMOVE,
    /** Pops from the first list, and pushes to the second. */
    MOVE,
    /** Deletes the key and adds, as the commands that store a result do. */
    REPLACE,
    EXPIRE,
    PERSIST,
    DEL,
    SET;

    /** Whether it can do with the key's own row. */
    boolean isOfTheHead() {
      return compareTo(EXPIRE) >= 0;
    }

    boolean overwrites() {
      return this == DEL || this == SET;
    }
  }

  /**
   * Where and when it began.
   *
   * @param owners of its keys
   */
  record Begun(int node, long nanos, long hybridMillis, List<Integer> owners) {}

  final int number;
  final Kind kind;
  final ElementKind elements;
  final List<String> keys;
  final Begun begun;

  /** Of all its executions that ran to their end. */
  final List<Visit> visits = new ArrayList<>(1);

  /** The head that a disk has stored for it; or null. */
  Sibling storedHead;

  /** Its head, or its tombstone if it has emptied the collection; null until a disk has either. */
  Sibling storedKeyVersion;

  Request.Outcome outcome = Request.Outcome.PENDING;

  ElementRequest(int number, Kind kind, ElementKind elements, List<String> keys, Begun begun) {
    this.number = number;
    this.kind = kind;
    this.elements = elements;
    this.keys = keys;
    this.begun = begun;
  }

  /** Whether any current owner may answer it, and so miss a write that is under way. */
  boolean runsAnywhere() {
    return kind == Kind.READ && number % 3 > 0;
  }

  /** Whether it sets elements by name, as HSET does, and so may be executed more than once. */
  boolean overwritesElements() {
    return kind == Kind.ADD && !isInOrder() && number % 3 > 0;
  }

  /** Whether its elements are those of a list or a stream. */
  boolean isInOrder() {
    return elements == ElementKind.ITEM || elements == ElementKind.ENTRY;
  }

  /** Whether disks have stored the elements of more than one execution. */
  boolean isStoredTwice() {
    return visits.stream()
            .filter(visit -> visit.put.stream().anyMatch(value -> value.stored != null))
            .count()
        > 1;
  }

  @Override
  public String toString() {
    return "#" + number + " " + kind + " " + keys + " by n" + begun.node;
  }
}
