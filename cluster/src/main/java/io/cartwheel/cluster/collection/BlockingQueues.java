package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.RequestId;
import java.util.List;

/**
 * Where clients wait for keys to get something, at the keys' coordinator. The clients of one node
 * that want the same of a key share one place in its line, ranked by the arrival of the oldest.
 *
 * <p>Nothing is taken on a client's behalf: its place is called, and it comes back with a request
 * of its own. So a line that is lost or wrong costs time and order, never an element.
 */
@FunctionalInterface
public interface BlockingQueues {
  /** Nobody waits. */
  BlockingQueues NONE = (claim, line, supply) -> true;

  /** A place is renewed about this often even if it is not called; else it is forgotten. */
  int RENEWAL_MILLIS = 5_000;

  /**
   * With so many more elements than waiting clients nobody need queue. A line would stay the
   * bottleneck if all who were served had to join it again.
   */
  int PLENTY = 32;

  /** With so many elements, the waiting clients are served together; with fewer, one by one. */
  int WAVE_MINIMUM = 16;

  /**
   * Whether a client may take from a key now. Changes nothing.
   *
   * @param supply how many elements there are
   */
  boolean isTurnOf(Claim claim, Line line, long supply);

  /** The oldest rank among the places at the key; the greatest time if there is none. */
  default long awaitedSinceMicros(Key key) {
    return Long.MAX_VALUE;
  }

  /**
   * Whether the place is new, and would take from the room that is kept for commands on few keys.
   */
  default boolean isShortOfRoomFor(Place place) {
    return false;
  }

  /** Runs the beginning of an admitted client's write, after those of the older clients. */
  default void inTurn(Turn turn, Runnable begin) {
    begin.run();
  }

  /** A request has run to its end; what it has changed is staged after this, in the same step. */
  default void onVisit(Visit visit, RequestId request) {}

  /** The elements that this request is about to stage concern no waiting client. */
  default void onQuietWrite(RequestId request) {}

  /**
   * A place in one line.
   *
   * @param ticket by which its node knows it
   */
  record Place(NodeName node, long ticket) {}

  /**
   * Those who want the same of a key: if the first finds nothing, neither would the others.
   *
   * @param type that the key must have for them to be called; 0 if every change concerns them
   * @param name tells apart lines of one key and type
   */
  record Line(Key key, byte type, String name) {}

  /**
   * A client's request for one key, and what its node knows of the others at that place.
   *
   * @param arrivalMicros when the client's command arrived, by its node's clock
   * @param isCalled whether it answers a call to the place, or renews it; if not, it is a newcomer
   * @param nextMicros the place's rank if a called client is served; or {@link #NOBODY}
   * @param othersWaiting how many other clients wait at the place; one on n keys counts as 1/n
   */
  record Claim(
      Place place, long arrivalMicros, boolean isCalled, long nextMicros, int othersWaiting) {
    /** No other client needs the place. */
    public static final long NOBODY = -1;
  }

  /**
   * Marks the write of a client that is served together with others.
   *
   * @param arrivalMicros as in its {@link Claim}
   * @param isLast whether the writes of all other such clients at its place were sent before it
   */
  record Turn(Place place, long arrivalMicros, boolean isLast) {}

  /** What a request has found in a key. */
  enum Finding {
    /** Nothing is there, or nothing is left. */
    EMPTY,
    /** There are elements, but an older client comes first, or many are served together. */
    PASSED,
    /** The client has been served, and elements are left. */
    MORE
  }

  /**
   * A claim and what has come of it.
   *
   * @param supply how many elements are left
   * @param needsTransaction whether the client would take its element in a transaction
   * @param expiresInMillis after which the line is to be called although nobody has written; or
   *     {@link #NEVER}
   */
  record Outcome(
      Claim claim,
      Line line,
      Finding finding,
      long supply,
      boolean needsTransaction,
      long expiresInMillis) {
    /** The key does not expire, or its expiry does not concern the line. */
    public static final long NEVER = Long.MAX_VALUE;
  }

  /**
   * What has come of a request.
   *
   * @param waits whether its client has got nothing, and goes on waiting
   * @param released places that no client needs any more
   */
  record Visit(List<Outcome> outcomes, boolean waits, List<Place> released) {
    public static Visit releasing(List<Place> places) {
      return new Visit(List.of(), false, places);
    }
  }
}
