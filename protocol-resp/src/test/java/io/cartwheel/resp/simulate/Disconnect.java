package io.cartwheel.resp.simulate;

import org.jspecify.annotations.NullMarked;

/** The reasons for which a node may close a connection, each with the sentence that admits it. */
@NullMarked
enum Disconnect {
  CUT_OFF("reference/without-a-gateway.md", "A node that is cut off sends its clients away."),
  MISSED_MESSAGES(
      "using/pubsub.md",
      "A subscriber gets all that is published after its `SUBSCRIBE` was answered, or is [disconnected]"),
  LOST_PAGES(
      "using/collections.md",
      "The connection is closed if the reply cannot be completed: the coordinator dies, the key"
          + " moves to another node"),
  LOST_VALUES(
      "reference/command-details.md",
      "If a key fails after part of the reply has been sent, the connection is closed and the log says why."),
  STALLED(
      "using/limits.md",
      "A client that reads nothing for `clients.stall-timeout` is disconnected."),
  OVERRUN(
      "using/limits.md",
      "If replies turn out far longer than their reservations, and take one and a half times the"
          + " limit, the node closes their connections at once."),
  OUT_OF_MEMORY(
      "using/limits.md",
      "If no request gets memory for two seconds, it closes connections that make no progress,"
          + " largest first.");

  /** Relative to the directory of the manual. */
  final String page;

  final String sentence;

  Disconnect(String page, String sentence) {
    this.page = page;
    this.sentence = sentence;
  }
}
