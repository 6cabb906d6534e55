package io.cartwheel.cluster.coordinate.read.bulk;

import io.cartwheel.cluster.coordinate.read.bulk.Outcome.Missed;
import io.cartwheel.cluster.message.BulkReadMessages;
import io.cartwheel.cluster.message.BulkReadMessages.Answer;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorum;
import org.jspecify.annotations.Nullable;

/**
 * Whom to ask about one key, and what the answers say together. Pure. Sets of owners are bit masks
 * over their places in {@link Owners#committed}.
 */
final class KeyTally {
  /** Sends a question. */
  interface Asker {
    void ask(int place, boolean wantsContent);
  }

  private final Owners owners;
  private final Quorum quorum;
  private final boolean needsContent;

  /** The owners that may be asked, and have not failed. */
  private long candidates;

  private long asked;
  private long askedForContent;
  private long agreeing;
  private long digest;
  private long removals;
  private boolean isUnchanged = true;
  private @Nullable Answer content;
  private @Nullable Missed miss;

  KeyTally(Owners owners, Quorum quorum, boolean needsContent) {
    this.owners = owners;
    this.quorum = quorum;
    this.needsContent = needsContent;
  }

  static boolean isMet(Owners owners, Quorum quorum, long places) {
    return quorum.isMetBy(owners.committed(), place -> has(places, place));
  }

  private static boolean has(long places, int place) {
    return (places & 1L << place) != 0;
  }

  /**
   * Asks a quorum of the owners that are believed to be in sync, or else all prompt ones. This node
   * comes first, and then the preference list, so that each key's content is cached at few owners.
   *
   * @param preferred no others are asked if these suffice
   */
  void start(long prompt, long inSync, long preferred, Asker asker) {
    candidates = prompt;
    checkCandidates();
    boolean asksAll = !isMet(owners, quorum, prompt & inSync);
    long chosen = miss != null ? 0 : asksAll ? prompt : prompt & inSync;
    if (!asksAll && isMet(owners, quorum, chosen & preferred)) {
      chosen &= preferred;
    }
    for (int i = -1; i < owners.copies() && (asksAll || !isMet(owners, quorum, asked)); i++) {
      int place = i < 0 ? owners.ownPlace() : i;
      if (place >= 0 && has(chosen & ~asked, place)) {
        ask(place, needsContent && asked == 0, asker);
      }
    }
  }

  /** An owner is slow or has failed: asks all others for what is still missing. */
  void hedge(Asker asker) {
    boolean lacksContent = needsContent && content == null;
    long left = candidates & ~(lacksContent ? askedForContent : asked);
    for (int place = 0; place < owners.copies(); place++) {
      if (has(left, place)) {
        ask(place, lacksContent, asker);
      }
    }
  }

  private void ask(int place, boolean wantsContent, Asker asker) {
    asked |= 1L << place;
    askedForContent |= wantsContent ? 1L << place : 0;
    asker.ask(place, wantsContent);
  }

  /** An answer may come twice. After one that is out of sync, the caller has to hedge. */
  void onAnswer(int place, Answer answer, boolean hasContent) {
    switch (answer.status()) {
      case FOUND, UNCHANGED -> onFound(place, answer, hasContent);
      case OUT_OF_SYNC -> onFailed(place);
      case TOO_LARGE -> miss = Missed.TOO_LARGE;
      case REFUSED -> miss = Missed.UNCONFIRMED;
    }
  }

  private void onFound(int place, Answer answer, boolean hasContent) {
    if (agreeing != 0 && answer.digest() != digest) {
      miss = Missed.DIFFERENT;
      return;
    }
    removals += has(agreeing, place) ? 0 : answer.removals();
    isUnchanged &= answer.status() == BulkReadMessages.Status.UNCHANGED;
    agreeing |= 1L << place;
    digest = answer.digest();
    content = hasContent ? answer : content;
  }

  /** The owner gives no further answer. */
  void onFailed(int place) {
    candidates &= ~(1L << place);
    checkCandidates();
  }

  private void checkCandidates() {
    if (candidates == 0 || !isMet(owners, quorum, candidates | agreeing)) {
      miss = Missed.UNCONFIRMED;
    }
  }

  /** Null while the read may still succeed. */
  @Nullable Missed miss() {
    return miss;
  }

  boolean isConfirmed() {
    return miss == null && (content != null || !needsContent) && isMet(owners, quorum, agreeing);
  }

  /** Null unless it was needed and has come. */
  @Nullable Answer content() {
    return content;
  }

  /** The last writer has locked a quorum, and so one of the owners that agree. */
  boolean isUnchanged() {
    return isUnchanged;
  }

  /** A missing key has the same version again only if the same owners have answered. */
  long version() {
    return digest + removals;
  }
}
