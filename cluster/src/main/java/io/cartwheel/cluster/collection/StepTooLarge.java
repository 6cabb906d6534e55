package io.cartwheel.cluster.collection;

/** A command reads or changes more elements than a loop has time or memory for in one step. */
public final class StepTooLarge extends RuntimeException {
  private static final long serialVersionUID = 1;

  public StepTooLarge() {
    super(null, null, false, false);
  }
}
