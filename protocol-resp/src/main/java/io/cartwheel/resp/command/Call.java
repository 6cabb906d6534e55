package io.cartwheel.resp.command;

import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.resp.acl.Account;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.WriteLedger;
import io.cartwheel.resp.command.session.Client;
import io.cartwheel.resp.command.session.Transaction;
import io.cartwheel.resp.command.update.ScriptReport;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.TentativeReads;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One command as a client has sent it. */
public interface Call {
  /** The command's full name in lower case; a subcommand's is {@code client|list}. */
  String name();

  /** The words as sent, the command's name first; not to be changed. */
  byte[][] argv();

  default int argc() {
    return argv().length;
  }

  default byte[] arg(int index) {
    return argv()[index];
  }

  /**
   * The keys among the words, in their order and possibly with repeats. They have been hashed when
   * the command arrived: whatever is done with a key begins with one of these, not with its word.
   */
  List<Key> keys();

  /** The first of them; only if there are any. */
  default Key key() {
    return keys().get(0);
  }

  /**
   * The database that was selected when the command was read; of a SELECT, the one that it selects.
   */
  int database();

  /** A key of that database which is not among {@link #keys}, such as one made from a pattern. */
  default Key keyNamed(byte[] name) {
    return new Key(database(), name);
  }

  /** What EXEC and WATCH have taken along when they were read; for no other command. */
  default Transaction.Block block() {
    throw new IllegalStateException(name() + " is no part of a transaction");
  }

  /** The connection that sent it. */
  Client client();

  /** Whose rights it has: the connection's user when it was read, whatever a later AUTH says. */
  default Account account() {
    return client().login().account();
  }

  /** In which it is answered: 2 or 3. */
  int protocolVersion();

  /**
   * Whether the connection has sent neither HELLO 3 nor CLIENT SETINFO. Some older libraries, which
   * send neither, cannot follow MOVED to a node that their slot map lacks.
   */
  default boolean lacksHandshake() {
    return false;
  }

  /** Where a {@code Plan.Task} notes what it writes. */
  default WriteLedger ledger() {
    return client().ledger();
  }

  /**
   * What commands may use of the node. One that has keys may be called by a script, far from its
   * client: until its plan is carried out it uses neither this nor the client, only what follows.
   */
  Services services();

  /** Notes a use of these keys for OBJECT IDLETIME; from any thread. */
  default void touch(List<Key> used, Touch touch) {}

  /** Whether a script has called it. */
  default boolean isInScript() {
    return false;
  }

  /** A cluster version whose formats may be sent to other nodes. */
  default int clusterVersion() {
    return services().ring().admin().upgrade().active();
  }

  /** As {@link Services#databases}. */
  default Databases databases() {
    return services().databases();
  }

  /** As {@link ServerConfig#maxValueSizeBytes}. */
  default long maxValueSizeBytes() {
    return services().config().maxValueSizeBytes();
  }

  /** As {@link ServerConfig#maxStringBytes}. */
  default long maxStringBytes() {
    return services().config().maxStringBytes();
  }

  /** As {@link ServerConfig#encodingLimits}. */
  default EncodingLimits encodingLimits() {
    return services().config().encodingLimits();
  }

  /** As {@link Coordinator#scan}. In a script it also shows what that has written. */
  default void scan(Coordinator.ScanRequest request, Consumer<Result<Coordinator.ScanPage>> done) {
    services().coordinator().scan(request, done);
  }

  /** As {@link Coordinator#count}, for the database and the partitions of a scan. */
  default void count(Coordinator.ScanRequest request, Consumer<Result<Long>> done) {
    services().coordinator().count(request.database(), request.partitions(), done);
  }

  /** As {@link Coordinator#randomKey}, likewise. */
  default void randomKey(
      Coordinator.ScanRequest request, Consumer<Result<byte @Nullable []>> done) {
    services().coordinator().randomKey(request.database(), request.partitions(), done);
  }

  /**
   * Counts a further part of a reply that the command collects, until the command is answered. From
   * any thread.
   *
   * @param proceed run once there is memory for collecting more
   * @param refuse gets the command's error instead, if the reply can never fit
   */
  default void onCollected(long bytes, Runnable proceed, Consumer<Reply> refuse) {
    proceed.run();
  }

  /**
   * The blocking command has only read, so its reply may be dropped if memory is short. This plan
   * then makes the reply again. On the connection's loop, before the reply.
   */
  default void onRepeatable(Plan plan) {}

  /**
   * The command has begun, and goes on as a transaction on a script thread or as a flush, which may
   * take long. It no longer counts against its loop's concurrency limit. On the connection's loop.
   * It does nothing for a command within EXEC, because only the EXEC counts.
   */
  default void detach() {}

  /** As {@link Coordinator#nowMillis}. */
  default long nowMillis() {
    return services().coordinator().nowMillis();
  }

  /** As {@link Coordinator#keyspaceOf}. */
  default Keyspace keyspaceOf(Key key) {
    return services().coordinator().keyspaceOf(key);
  }

  /** As {@link Coordinator#copiesOf}. */
  default int copiesOf(Key key) {
    return services().coordinator().copiesOf(key);
  }

  /**
   * The listener for this call's script; null if nobody needs its commands. A script with a
   * listener runs as a transaction at this node.
   */
  default @Nullable ScriptListener newScriptListener() {
    return null;
  }

  /** What tracks the reads of this call's script for its client's cache; null if nothing does. */
  default @Nullable TentativeReads tentativeReads() {
    return null;
  }

  /** This call's script has ended, and its writes are stored. Called before its reply is made. */
  default void onScriptEnded(ScriptReport report) {}

  /** Collects the commands that a script calls. Called on any thread. */
  interface ScriptListener {
    /** The script is about to run the command. */
    void onCommand(Call command);

    /** A run begins, so the commands of any earlier run have had no effect. */
    void discard();

    /** The last run has ended. */
    void flush();
  }
}
