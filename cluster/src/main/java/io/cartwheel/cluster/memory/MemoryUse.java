package io.cartwheel.cluster.memory;

/** What a node's budgets are for, in the order in which a request needs them. */
public enum MemoryUse {
  /** Clients' requests, replies and pub/sub messages. */
  CLIENTS(Stage.ADMISSION),
  /** The keys that are tracked for clients' caches, at their nodes and at the owners. */
  TRACKING(Stage.ADMISSION),
  /** The index of the rows that other nodes have missed. */
  HINTS(Stage.ADMISSION),
  /** The rows, results and Lua values of the transactions that this node executes. */
  TRANSACTIONS(Stage.ADMISSION),
  /** The locks of all nodes' transactions. */
  LOCKS(Stage.COMMIT),
  /** The commit records that this node keeps as a witness. */
  RECORDS(Stage.COMMIT),
  /** Writes at their coordinator. */
  WRITES(Stage.TRANSFER),
  /** Writes that are answered, and still wait for their last owners. */
  LINGERING(Stage.TRANSFER),
  /** Answers that are kept for duplicate messages. */
  ANSWERS(Stage.TRANSFER),
  /** Replies to peers' writes. */
  REPLIES(Stage.TRANSFER),
  /** Values that wait for the rest of a read quorum. */
  READS(Stage.TRANSFER),
  /** Keyspace events and invalidations on their way to a node. */
  EVENTS(Stage.TRANSFER),
  /** Messages that wait to leave for a peer. */
  SENT(Stage.TRANSFER),
  /** Messages from peers that wait for their event loop. */
  RECEIVED(Stage.TRANSFER),
  /** Peers' rows that wait for their commit. */
  MERGES(Stage.TRANSFER),
  /** Elements that commands have read from disk, and snapshots of collections. */
  ELEMENTS(Stage.TRANSFER),
  /** Rows from the disk that wait for their event loop. */
  LOADED(Stage.TRANSFER);

  /** Earlier stages stop at a lower watermark, which leaves memory for finishing admitted work. */
  enum Stage {
    ADMISSION(80),
    COMMIT(90),
    TRANSFER(100);

    private final int percent;

    Stage(int percent) {
      this.percent = percent;
    }

    long watermarkBytes(long totalBytes) {
      return totalBytes / 100 * percent;
    }
  }

  final Stage stage;

  MemoryUse(Stage stage) {
    this.stage = stage;
  }
}
