package io.cartwheel.resp.simulate;

import org.jspecify.annotations.NullMarked;

/**
 * The refusals that a client may get although at most one member is impaired, each with the
 * sentence that admits it.
 */
@NullMarked
enum AdmittedRefusal {
  QUORUM_OF_ALL_OWNERS("reference/failures.md", "It assumes N = 3, R = 2, W = 2"),

  TRIM_AT_LINKED_SITES("using/limits.md", "That does not apply with linked sites"),

  PARTS_OF_A_LINEARIZABLE_KEY(
      "reference/transactions.md",
      "That never happens in a `MULTI` or script, or on `linearizable` keys: there the command is"
          + " refused.");

  /** Relative to the directory of the manual. */
  final String page;

  final String sentence;

  AdmittedRefusal(String page, String sentence) {
    this.page = page;
    this.sentence = sentence;
  }
}
