package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.restore.UnsyncedPages;
import io.cartwheel.resp.acl.Login;
import io.cartwheel.resp.acl.Permissions;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Rights;
import io.cartwheel.resp.command.plan.WriteLedger;
import io.cartwheel.resp.command.session.Blocking;
import io.cartwheel.resp.command.session.Client;
import io.cartwheel.resp.command.session.Transaction;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.Broadcast;
import io.cartwheel.resp.push.Channels;
import io.cartwheel.resp.push.Receiver;
import io.cartwheel.resp.push.Subscriptions;
import io.cartwheel.resp.push.Tracker;
import io.cartwheel.resp.push.TrackingMode;
import io.cartwheel.resp.server.control.NodeServices;
import io.cartwheel.resp.server.flow.ClientMemory;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a connection has said about itself. Changed on its loop; {@link #infoLine} may be called
 * from any thread, and then shows each field as it was at some moment.
 */
public final class ClientState implements Client, Receiver {

  private final Connection connection;
  private final Transaction transaction;
  private final WriteLedger ledger;
  private final Blocking blocking;
  private final NodeServices services;
  private final Subscriptions subscriptions;
  private final Tracker tracker;
  private final Login login;
  public final Identity identity;
  private final long createdNanos;

  /** Like {@link #lastCommand} not volatile: others may see it late, and it is set all the time. */
  private long lastCommandNanos;

  private volatile int protocolVersion = 2;
  private volatile int database;
  private volatile String name = "";
  private volatile String libraryName = "";
  private volatile String libraryVersion = "";
  private String lastCommand = "NULL";
  private volatile boolean noTouch;
  private boolean isProfiled = true;
  private boolean wantsSnapshotOnly;
  private @Nullable UnsyncedPages unsyncedPages;
  private volatile boolean noEvict;
  private volatile boolean blocked;
  private volatile boolean monitoring;

  /**
   * Which connection it is.
   *
   * @param address {@code ip:port} of the client, or {@code path:0} of a Unix socket
   * @param localAddress {@code ip:port} of this end
   */
  public record Identity(long id, String address, String localAddress) {
    boolean isUnixSocket() {
      return address.startsWith("/");
    }

    /** The client as MONITOR shows it. */
    String source() {
      return isUnixSocket() ? "unix:" + address.substring(0, address.lastIndexOf(':')) : address;
    }
  }

  /**
   * @param transactionBytes how long a transaction may be
   */
  public ClientState(Connection connection, Identity identity, long transactionBytes) {
    this.connection = connection;
    this.transaction = new Transaction(transactionBytes, connection::reserveState);
    this.services = connection.services();
    this.identity = identity;
    this.ledger = new WriteLedger(services.coordinator());
    this.blocking = new Blocking(connection.loop(), services.clock(), connection::onBlocked);
    this.subscriptions = new Subscriptions(services.switchboard().channels(), this);
    this.tracker = new Tracker(services.switchboard(), this);
    this.login = new Login(services.acl(), this);
    this.createdNanos = services.clock().monotonicNanos();
    this.lastCommandNanos = createdNanos;
  }

  @Override
  public long id() {
    return identity.id;
  }

  @Override
  public int protocolVersion() {
    return protocolVersion;
  }

  @Override
  public void protocolVersion(int version) {
    protocolVersion = version;
  }

  @Override
  public void select(int selected) {
    database = selected;
  }

  /**
   * The database of the command that is read next. A SELECT that waits for EXEC holds for the
   * commands queued after it.
   */
  int nextDatabase() {
    List<Transaction.Command> queued = transaction.commands();
    return queued.isEmpty() ? database : queued.get(queued.size() - 1).database();
  }

  NodeServices services() {
    return connection.services();
  }

  @Override
  public Caller caller() {
    return connection.caller();
  }

  @Override
  public Login login() {
    return login;
  }

  @Override
  public String address() {
    return identity.address;
  }

  @Override
  public Transaction transaction() {
    return transaction;
  }

  @Override
  public WriteLedger ledger() {
    return ledger;
  }

  @Override
  public Blocking blocking() {
    return blocking;
  }

  @Override
  public Subscriptions subscriptions() {
    return subscriptions;
  }

  @Override
  public Tracker tracker() {
    return tracker;
  }

  @Override
  public UnsyncedPages unsyncedPages() {
    if (unsyncedPages == null) {
      unsyncedPages = new UnsyncedPages(services.ring().admin().restores());
    }
    return unsyncedPages;
  }

  /** The connection has closed. May be called again. */
  public void onClosed() {
    subscriptions.end();
    tracker.end();
    if (unsyncedPages != null) {
      unsyncedPages.onClosed();
    }
  }

  @Override
  public boolean isSubscribed() {
    return subscriptions.sizeBytes() > 0;
  }

  @Override
  public boolean isOnlyListening() {
    return isSubscribed() && protocolVersion == 2;
  }

  @Override
  public boolean mayKnowOf(byte[] key) {
    return login.account().permissions().coverKey(key);
  }

  /** Whether its user still has the rights to its subscriptions, and to MONITOR if it watches. */
  public boolean mayGoOnListening() {
    if (!isSubscribed() && !monitoring) {
      return true;
    } else if (!login.isAuthenticated()) {
      return false;
    }
    Permissions permissions = login.account().permissions();
    CommandSpec monitor = monitoring ? services.commands().find("monitor") : null;
    return (monitor == null || Rights.check(permissions, monitor, new byte[1][0]) == null)
        && subscriptions.allMatch(permissions::coverChannel);
  }

  @Override
  public boolean isClusterClient() {
    return services.clusterFace();
  }

  @Override
  public void push(long sizeBytes, Supplier<@Nullable Reply> push) {
    connection.push(sizeBytes, push);
  }

  @Override
  public void deliver(Broadcast message, Supplier<@Nullable Reply> push) {
    connection.deliver(message, push);
  }

  @Override
  public void disconnect() {
    run(() -> {
      subscriptions.end();
      connection.disconnect();
    });
  }

  @Override
  public void run(Runnable task) {
    if (connection.loop().inLoop()) {
      task.run();
    } else {
      connection.loop().execute(task);
    }
  }

  /** Runs a task on the connection's loop, after which its commands may go on. From any thread. */
  void resume(Runnable task) {
    connection
        .loop()
        .execute(() -> {
          task.run();
          connection.await();
        });
  }

  @Override
  public boolean reserveState(long bytes) {
    return connection.reserveState(bytes);
  }

  /** About how much it keeps between its commands. */
  public long stateBytes() {
    return subscriptions.sizeBytes()
        + tracker.sizeBytes()
        + ledger.extraBytes()
        + transaction.watchedBytes()
        + name.length()
        + libraryName.length()
        + libraryVersion.length();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void name(String value) {
    name = value;
  }

  /** Whether its commands can enter the slow log and the hot keys. */
  boolean isProfiled() {
    return isProfiled;
  }

  public void setProfiled(boolean value) {
    isProfiled = value;
  }

  boolean hasLibraryInfo() {
    return !libraryName.isEmpty() || !libraryVersion.isEmpty();
  }

  @Override
  public String libraryInfo(String attribute) {
    return attribute.equals("lib-name") ? libraryName : libraryVersion;
  }

  @Override
  public void libraryInfo(String attribute, String value) {
    switch (attribute) {
      case "lib-name" -> libraryName = value;
      case "lib-ver" -> libraryVersion = value;
      default -> throw new IllegalArgumentException(attribute);
    }
  }

  @Override
  public void replyMode(ReplyMode mode) {
    connection.onReplyMode(mode);
  }

  @Override
  public void noTouch(boolean on) {
    noTouch = on;
  }

  boolean isNoTouch() {
    return noTouch;
  }

  @Override
  public boolean wantsSnapshotOnly() {
    return wantsSnapshotOnly;
  }

  @Override
  public void wantsSnapshotOnly(boolean yes) {
    wantsSnapshotOnly = yes;
  }

  @Override
  public void noEvict(boolean on) {
    noEvict = on;
  }

  @Override
  public void monitor(boolean on) {
    monitoring = on;
    connection.onMonitor(on);
  }

  @Override
  public void closeAfterReplies() {
    connection.closeAfterReplies();
  }

  public boolean isNoEvict() {
    return noEvict;
  }

  /** Whether a command of it blocks, or waits for the end of CLIENT PAUSE. */
  public boolean isBlocked() {
    return blocked || blocking.isOn();
  }

  void blocked(boolean on) {
    blocked = on;
  }

  void onCommand(String fullName, long nowNanos) {
    lastCommand = fullName;
    lastCommandNanos = nowNanos;
  }

  public long ageSeconds() {
    return secondsSince(createdNanos);
  }

  private long secondsSince(long nanos) {
    return TimeUnit.NANOSECONDS.toSeconds(services.clock().monotonicNanos() - nanos);
  }

  private String flags() {
    TrackingMode tracking = tracker.mode();
    String flags =
        (monitoring ? "O" : "")
            + (isSubscribed() ? "P" : "")
            + (transaction.isOpen() ? "x" : "")
            + (isBlocked() ? "b" : "")
            + (tracking != null ? "t" : "")
            + (tracker.isRedirectBroken() ? "R" : "")
            + (tracking != null && tracking.choice() == TrackingMode.Choice.BCAST ? "B" : "")
            + (identity.isUnixSocket() ? "U" : "")
            + (noEvict ? "e" : "")
            + (noTouch ? "T" : "");
    return flags.isEmpty() ? "N" : flags;
  }

  @Override
  public String infoLine() {
    return infoLine(identity.id);
  }

  /** The same line under the ID by which other nodes know the client. */
  public String infoLine(long shownId) {
    ClientMemory memory = connection.memory();
    return "id="
        + shownId
        + " addr="
        + identity.address
        + " laddr="
        + identity.localAddress
        + " fd="
        + (identity.id & Integer.MAX_VALUE)
        + " name="
        + name
        + " age="
        + ageSeconds()
        + " idle="
        + secondsSince(lastCommandNanos)
        + " flags="
        + flags()
        + " db="
        + database
        + " sub="
        + subscriptions.count(Channels.Kind.CHANNEL)
        + " psub="
        + subscriptions.count(Channels.Kind.PATTERN)
        + " ssub="
        + subscriptions.count(Channels.Kind.SHARD)
        + " multi="
        + transaction.count()
        + " watch="
        + transaction.watchedCount()
        + " qbuf="
        + memory.query()
        + " qbuf-free="
        + memory.queryFree()
        + " argv-mem="
        + memory.words()
        + " multi-mem="
        + transaction.sizeBytes()
        + " rbs=0 rbp=0 obl="
        + memory.output()
        + " oll=0 omem="
        + (memory.output() + memory.waitingReplies())
        + " tot-mem="
        + memory.total()
        + " events=r cmd="
        + lastCommand
        + " user="
        + login.account().name()
        + " redir="
        + tracker.redirect()
        + " resp="
        + protocolVersion
        + " lib-name="
        + libraryName
        + " lib-ver="
        + libraryVersion;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other;
  }

  /** By the id, so that a channel's subscribers are served in an order that a seed can repeat. */
  @Override
  public int hashCode() {
    return Long.hashCode(identity.id);
  }
}
