package io.cartwheel.cluster.simulate;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A request in a run with transactions: a transaction, or a plain command on one key. */
final class LoggedRequest {
  final int number;
  final int node;
  final boolean isTransaction;
  final long begunNanos;

  /** The logs that it reads. */
  final List<String> logs;

  /** Whether it also appends its number to each of them. */
  final boolean appends;

  /** Whether it adds a job, named by its number, to a queue. */
  boolean addsJob;

  /** The numbers that each log showed to its last execution. */
  final Map<String, BitSet> seen = new TreeMap<>();

  /** Whether its last execution saw fields of the hash from different transactions. */
  boolean sawTornHash;

  /** How many owners had stored its write when it was acknowledged. */
  int owners;

  Request.Outcome outcome = Request.Outcome.PENDING;
  long endedNanos = Long.MAX_VALUE;

  LoggedRequest(
      int number,
      int node,
      boolean isTransaction,
      long begunNanos,
      List<String> logs,
      boolean appends) {
    this.number = number;
    this.node = node;
    this.isTransaction = isTransaction;
    this.begunNanos = begunNanos;
    this.logs = logs;
    this.appends = appends;
  }

  @Override
  public String toString() {
    return "#"
        + number
        + (isTransaction ? " transaction" : " plain")
        + (appends ? " appending to " : " reading ")
        + logs
        + " at n"
        + node;
  }
}
