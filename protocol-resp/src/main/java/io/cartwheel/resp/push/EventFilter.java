package io.cartwheel.resp.push;

import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Redis's notify-keyspace-events: which classes of events are published, and on which channels.
 * Immutable.
 */
public final class EventFilter {

  /** What {@code A} stands for. */
  private static final String ALL = "g$lshzxetd";

  /** In the order in which Redis shows them. */
  private static final String LETTERS = ALL + "nKEm";

  private final String letters;
  private final @Nullable KeyEvent[] byNumber = new KeyEvent[2 * Long.SIZE];
  private final long events;

  /**
   * @throws IllegalArgumentException if the text has other letters than Redis's; the message is
   *     Redis's
   */
  public EventFilter(String text) {
    String given = text.replace("A", ALL);
    if (!given.chars().allMatch(letter -> LETTERS.indexOf(letter) >= 0)) {
      throw new IllegalArgumentException("Invalid event class character. Use 'Ag$lshzxeKEtmdn'.");
    }
    this.letters =
        LETTERS
            .chars()
            .mapToObj(Character::toString)
            .filter(given::contains)
            .collect(Collectors.joining());
    long bits = 0;
    for (KeyEvent event : KeyEvent.values()) {
      if (has(event.letter()) && (isByKey() || isByEvent())) {
        byNumber[event.number()] = event;
        bits |= 1L << event.number();
      }
    }
    this.events = bits;
  }

  /** Whether this filter publishes all that the other does. */
  public boolean covers(EventFilter other) {
    return other.events == 0 || other.letters.chars().allMatch(letter -> has((char) letter));
  }

  private boolean has(char letter) {
    return letters.indexOf(letter) >= 0;
  }

  /** Whether each key has a channel. */
  boolean isByKey() {
    return has('K');
  }

  /** Whether each event has a channel. */
  boolean isByEvent() {
    return has('E');
  }

  /** A bit for the number of each event that is published. */
  long events() {
    return events;
  }

  /** The event of this number if it is published, else null. */
  @Nullable KeyEvent published(int number) {
    return number < byNumber.length ? byNumber[number] : null;
  }

  /** As CONFIG GET shows it. */
  @Override
  public String toString() {
    return letters.replace(ALL, "A");
  }
}
