package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.simulate.GrowthTrial.Mode;
import io.cartwheel.resp.simulate.GrowthTrial.Route;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * The exceptions of {@link CostGrowthTest}: costs that may be linear although Redis's are not. Each
 * is a row of the table in {@code limits.md}.
 */
enum Cliff {
  RENAME(
      "`RENAME`, `RENAMENX`, `MOVE`",
      "the key's size",
      "A key's name decides which nodes store it, and is a part of each of its rows.",
      matching(".*/(RENAME|RENAMENX|MOVE) .*")),

  TRANSACTION(
      "a command on a large string, document or element in a transaction, other than `STRLEN`,"
          + " `TTL`, `EXISTS`, `SET`, `DEL`, [edits of `transactional` strings](#large-strings)"
          + " and the like",
      "the value's length",
      "The client's node executes it on whole values, and its commit record holds them whole.",
      (subject, route) ->
          subject.section().hasLargeValue()
              && isTransaction(subject, route)
              && !leavesLargeValueAlone(subject)
              && !usesSingleBlocks(subject, route)),

  JSON_EDIT(
      "an edit of a JSON document",
      "the document's size",
      "A document is one value, which each change stores and replicates whole.",
      (subject, route) -> subject.section().name().equals("document") && subject.spec().isWrite()),

  FIELD_EXPIRY(
      "a change of a field's expiry",
      "the length of the field's value",
      "The expiry is a part of the value, so that concurrent writes merge both together.",
      matching("long-field/HEXPIRE .*")),

  LONG_NAME(
      "a write beside a very long member or field name",
      "the length of that name",
      "Neighbouring names share a page of the key's index, which is stored whole.",
      (subject, route) ->
          subject.section().name().equals("long-member") && subject.spec().isWrite());

  private final String what;
  private final String growsWith;
  private final String reason;

  @SuppressWarnings("ImmutableEnumChecker") // The predicates have no state.
  private final BiPredicate<GrowthCase, Route> scope;

  Cliff(String what, String growsWith, String reason, BiPredicate<GrowthCase, Route> scope) {
    this.what = what;
    this.growsWith = growsWith;
    this.reason = reason;
    this.scope = scope;
  }

  /** Whether the case is linear in Redis, or an exception. */
  static boolean mayBeLinear(GrowthCase subject, Route route) {
    return subject.isLinear()
        || Stream.of(values()).anyMatch(one -> one.scope.test(subject, route));
  }

  String row() {
    return "| " + what + " | " + growsWith + " | " + reason + " |";
  }

  private static boolean isTransaction(GrowthCase subject, Route route) {
    return route.mode() == Mode.ACROSS_SLOTS
        || (route.level().isTransactional()
            && (route.mode() != Mode.ALONE
                || subject.spec().isWrite()
                || subject.spec().name().equals("eval")
                || subject.spec().name().equals("json.mget")));
  }

  /** Whether the case needs only a string's metadata, or only the elements beside a large one. */
  private static boolean leavesLargeValueAlone(GrowthCase subject) {
    return Stream.of(
            "(string|long-text)/(STRLEN|P?TTL|P?EXPIRETIME|EXISTS|TOUCH|TYPE|TXN) .*",
            "string/([MP]?SET(NX|EX)?|DEL|UNLINK) .*",
            "long-field/H[GS]ET k short.*",
            "long-item/(LLEN|LINDEX|LPOP) .*",
            "long-entry/X(LEN|PENDING|CLAIM|AUTOCLAIM|INFO|ADD) .*")
        .anyMatch(subject.toString()::matches);
  }

  /** Whether the transaction fetches only the blocks that it touches, and commits a patch. */
  static boolean usesSingleBlocks(GrowthCase subject, Route route) {
    return route.level() == Consistency.TRANSACTIONAL
        && subject
            .toString()
            .matches("string/([GS]ET(BIT|RANGE)|SUBSTR|BIT\\w+|APPEND|P?EXPIRE(AT)?|PERSIST) .*");
  }

  private static BiPredicate<GrowthCase, Route> matching(String regex) {
    return (subject, route) -> subject.toString().matches(regex);
  }
}
