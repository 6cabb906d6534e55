package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.ring.Consistency;

/** The anomalies that oracles may accept, each with the sentence that admits it. */
enum Excuse {
  TWO_COORDINATORS(
      "reference/transactions.md",
      "A key has two coordinators in the following cases. Two transactions that watched the same"
          + " version, or two `SETNX` commands, can then both succeed and leave siblings."),

  FALLBACKS(
      "reference/failures.md",
      "A read or a write can miss a value that fallbacks have stored until they have handed it to"
          + " the owners."),

  PUSH_ORDER(
      "concepts/conflicts.md",
      "A push that did not see an earlier one, for example because only fallbacks answered, can end"
          + " up on either side of it."),

  SIBLINGS(
      "reference/failures.md",
      "While nodes fail, are suspended or lose contact, plain writes of one key can become siblings, because they may not all pass through one coordinator."),

  RETRIED_COUNT(
      "reference/failures.md",
      "The count in the reply can then be too low, because the retry finds the elements that the"
          + " first attempt has added."),

  IN_DOUBT(
      "reference/transactions.md",
      "It can also take effect later, concurrently with commands that did not see it: strings then"
          + " get siblings, and an item can be moved twice."),

  PARTIAL_RESULT(
      "reference/transactions.md",
      "A partial result is visible only if no node with the whole transaction answers."),

  PARTIAL_ARRIVAL(
      "operating/sites.md",
      "A transaction is atomic only at its own site. Readers at another site can see a part of it"
          + " while it arrives"),

  SEVERAL_FAULTS(
      "reference/transactions.md",
      "A committed transaction reaches all its keys, perhaps late and in parts, and merges like any"
          + " concurrent write."),
  CONCURRENT_DOCUMENTS(
      "using/json.md",
      "While nodes fail or lose contact, two writes of a document can be concurrent. The latest document is then shown, without the changes of the other."),
  MESSAGE_ORDER(
      "using/pubsub.md",
      "This order holds within one site, while no node fails or is suspended and the key keeps its coordinator."),
  UNREPORTED_GAP("using/pubsub.md", "If several failures overlap, a gap can go unreported."),
  MISSING_EVENT("using/pubsub.md", "While nodes fail, an event can be missing or arrive twice."),
  SENT_WRITE(
      "reference/failures.md",
      "A write that its node had already sent off when it failed can still take effect later."),
  CLOSED_WITHOUT_PAUSE(
      "reference/failures.md",
      "Otherwise a node runs the commands of a client that sends and then closes."),
  POPPED_TWICE("reference/failures.md", "An item can be popped once on each side."),

  STALE_WAITER(
      "using/collections.md",
      "The same delay occurs once if a client has stopped waiting and its node could not tell the"
          + " coordinator."),

  POP_IN_DOUBT(
      "using/collections.md",
      "As in Redis, an item is lost if its client disconnects while the reply is on its way. It can"
          + " also be lost if the pop ends in `-NOQUORUM`.");

  /** Relative to the directory of the manual. */
  final String page;

  final String sentence;

  Excuse(String page, String sentence) {

    this.page = page;
    this.sentence = sentence;
  }

  /** Whether the faults that have touched a key can cause the anomaly. */
  boolean appliesTo(Exposure exposure) {
    Setup setup = exposure.faults();
    return switch (this) {
      case TWO_COORDINATORS, POPPED_TWICE -> setup.losesContact();
      case SIBLINGS,
          RETRIED_COUNT,
          CONCURRENT_DOCUMENTS,
          IN_DOUBT,
          PARTIAL_RESULT,
          PARTIAL_ARRIVAL,
          STALE_WAITER ->
          setup.losesNodes();
      case MESSAGE_ORDER -> setup.losesNodes() || setup.hasAny(Fault.LOW_DISK);
      case UNREPORTED_GAP, MISSING_EVENT, SENT_WRITE, CLOSED_WITHOUT_PAUSE -> setup.losesNodes();
      case SEVERAL_FAULTS -> exposure.hasSeveralFaults();
      // While two owners are well, they store every write and answer every read.
      case FALLBACKS, PUSH_ORDER ->
          setup.losesNodes() && setup.nodes() > Setup.N && exposure.faultyOwners() > 1;
      case POP_IN_DOUBT -> setup.losesNodes() || setup.hasAny(Fault.DISCONNECT);
    };
  }

  /** Whether a consistency level leaves the anomaly possible. */
  boolean appliesAt(Consistency level) {
    return this == STALE_WAITER
        || this == POP_IN_DOUBT
        || this == MESSAGE_ORDER
        || this == UNREPORTED_GAP
        || this == MISSING_EVENT
        || this == SENT_WRITE
        || this == CLOSED_WITHOUT_PAUSE
        || level == Consistency.EVENTUAL;
  }
}
