package io.cartwheel.resp.json;

/**
 * Bounds one command, which runs on an event loop. It counts steps instead of time, so that every
 * node gives the same answer. A step is about the work of scanning one byte. For one thread.
 */
public final class WorkBudget {
  /** How many values a command may hold in memory, as matches or as items of its reply. */
  static final int MAX_VALUES = 1 << 18;

  private static final long BASE_STEPS = 1 << 25;

  /** Enough to visit every value of the densest document twice. */
  private static final int STEPS_PER_INPUT_BYTE = 16;

  private static final int STEPS_PER_VISIT = 12;

  private long stepsLeft = BASE_STEPS;
  private int values;

  /** Raises the budget for a document or an argument, so that simple paths work at any size. */
  public void allowFor(byte[] input) {
    stepsLeft += (long) STEPS_PER_INPUT_BYTE * input.length;
  }

  /**
   * @throws JsonException if the budget is used up
   */
  public void spend(long steps) {
    stepsLeft -= steps;
    if (stepsLeft < 0) {
      throw new JsonException("the JSON command needs too much work; use fewer or narrower paths");
    }
  }

  long stepsLeft() {
    return stepsLeft;
  }

  /** Counts a visit to a value, or one test of it. */
  public void visit() {
    spend(STEPS_PER_VISIT);
  }

  /** Counts the visits to values that a search has passed, and their bytes. */
  void pass(int passedValues, int bytes) {
    spend((long) STEPS_PER_VISIT * passedValues + bytes);
  }

  /** Counts a value that stays in memory. */
  public void hold() {
    if (++values > MAX_VALUES) {
      throw new JsonException("the JSON command selects more than " + MAX_VALUES + " values");
    }
  }
}
