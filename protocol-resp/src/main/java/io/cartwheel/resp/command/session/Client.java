package io.cartwheel.resp.command.session;

import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.restore.UnsyncedPages;
import io.cartwheel.resp.acl.Login;
import io.cartwheel.resp.acl.Origin;
import io.cartwheel.resp.command.plan.WriteLedger;
import io.cartwheel.resp.push.Subscriptions;
import io.cartwheel.resp.push.Tracker;

/**
 * What commands may know and change of the connection they came by. On its loop only, except for
 * {@link #id} and {@link #run}.
 */
public interface Client extends Origin {
  long id();

  /** 2 or 3. */
  int protocolVersion();

  void protocolVersion(int version);

  /** SELECT: the commands that are read from now on use this database. */
  void select(int database);

  Login login();

  /** What it has sent since MULTI, and the keys that it watches. */
  Transaction transaction();

  /** Whether it has given its writes up. From any thread. */
  Caller caller();

  /** What it has written. */
  WriteLedger ledger();

  /** The command in which it waits. */
  Blocking blocking();

  Subscriptions subscriptions();

  Tracker tracker();

  /** What it has created as the tool of a restore. Only at a member. */
  UnsyncedPages unsyncedPages();

  /** Whether it has subscribed in RESP2, where replies cannot be told from messages. */
  boolean isOnlyListening();

  /** Runs a task on the connection's loop, at once if this is that loop. From any thread. */
  void run(Runnable task);

  /**
   * Asks the {@link io.cartwheel.resp.push.StateBudget} whether the connection may keep so many
   * more bytes. If so, the caller must add them to the connection at once.
   */
  boolean reserveState(long bytes);

  /** Empty for none. */
  String name();

  void name(String name);

  /** One of CLIENT SETINFO's attributes, {@code lib-name} or {@code lib-ver}; empty for none. */
  String libraryInfo(String attribute);

  void libraryInfo(String attribute, String value);

  /** CLIENT REPLY. */
  void replyMode(ReplyMode mode);

  /** CLIENT NO-TOUCH: whether the reads of this connection leave idle times unchanged. */
  void noTouch(boolean on);

  /** REPLCONF RDB-ONLY: whether its SYNC asks for a snapshot and for no commands after it. */
  boolean wantsSnapshotOnly();

  void wantsSnapshotOnly(boolean yes);

  /** CLIENT NO-EVICT: the connection is not closed when memory is short. */
  void noEvict(boolean on);

  /**
   * MONITOR: the client gets a line for each command that this node begins from now on, until this
   * is called with false. Called while MONITOR is carried out.
   */
  void monitor(boolean on);

  /** Closes the connection once all replies so far have left; no later command is read. */
  void closeAfterReplies();

  /** Which replies are sent. */
  enum ReplyMode {
    /** All. */
    ON,
    /** None. */
    OFF,
    /** All but that of the next command. */
    SKIP
  }
}
