package io.cartwheel.resp.simulate;

import org.jspecify.annotations.NullMarked;

/** How a copy may differ from its original, each with the sentence that admits it. */
@NullMarked
enum CopyExcuse {
  SIBLINGS_REFUSED(
      "concepts/conflicts.md",
      "| other commands that need a single value, and `GET` in a script | `-CONFLICT` |"),
  SIBLINGS_NOT_EXPORTED(
      "operating/export.md", "Redis cannot hold siblings, so a key with siblings is a problem."),
  DELIVERED_AGAIN(
      "concepts/conflicts.md",
      "An entry can be delivered twice, and can be pending again after its `XACK`."),
  PENDING_WITHOUT_ENTRY(
      "reference/import.md",
      "Pending IDs whose entries have been deleted are reported and left out."),
  /** Only for a repeated ID, and only if the problem names it. */
  ENTRY_REPORTED_MISSING(
      "reference/import.md",
      "Or something else is missing, such as the cut-off end of a log, or the idempotency keys of"
          + " `XADD IDMP`. | See the `detail`.");

  /** Relative to the directory of the manual. */
  final String page;

  final String sentence;

  CopyExcuse(String page, String sentence) {
    this.page = page;
    this.sentence = sentence;
  }
}
