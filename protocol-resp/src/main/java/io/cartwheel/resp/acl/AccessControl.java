package io.cartwheel.resp.acl;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.request.SystemDatabase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The users of a node, and the logs of what they do. Safe for use by all threads. */
public final class AccessControl {
  /** The counters of denials have this prefix, and then the word of their reason. */
  public static final String DENIED = "acl.denied.";

  private static final Logger LOG = LoggerFactory.getLogger(AccessControl.class);
  private static final Logger AUDIT = LoggerFactory.getLogger("audit");

  private final Ports ports;
  private final CommandCatalog catalog;
  private final Supplier<AclSettings> settings;
  private final Users users;
  private final UserStore store;
  private final @Nullable GatewayLogins gateway;
  private final UserChanges changes;
  private final AclLog log = new AclLog();
  private final AuditLog audit = new AuditLog(AUDIT::info);

  /**
   * @param servesData whether the node is in a ring
   */
  public record Ports(
      SystemDatabase system,
      BooleanSupplier servesData,
      boolean isGateway,
      PeerProtection protection,
      Clock clock,
      MetricRegistry metrics) {}

  /** Knows only the default user with {@code requirepass}, until it is started. */
  public AccessControl(Ports ports, CommandCatalog catalog, Supplier<AclSettings> settings) {
    this.ports = ports;
    this.catalog = catalog;
    this.settings = settings;
    this.users = new Users(settings, catalog);
    this.store = new UserStore(users, catalog, ports.clock, ports.servesData);
    this.gateway =
        ports.isGateway ? new GatewayLogins(users, store, settings, ports.protection) : null;
    this.changes =
        new UserChanges(
            ports.system, store, this::context, ports.clock, gateway, this::refusalToClose);
    for (Denial.Reason reason : Denial.Reason.values()) {
      ports.metrics.counter(DENIED + reason.word());
    }
  }

  /**
   * Reads the ACL file, if there is one, and follows the cluster's users from now on.
   *
   * @param onChanged run on a loop after they have changed, before the change is acknowledged
   * @throws IllegalStateException if the file is wrong
   */
  public void start(Runnable onChanged) {
    Path file = settings().file();
    try {
      store.follow(
          ports.system, file == null ? Map.of() : AclFile.read(file, context()), onChanged);
    } catch (RuleException e) {
      throw new IllegalStateException("cannot use aclfile: " + e.getMessage(), e);
    }
    if (gateway != null) {
      ports.system.listen(gateway::onUsersChanged);
    }
    if (file != null && gateway == null && !store.stored().isUnused()) {
      LOG.info("the users are the cluster's; ACL LOAD replaces them with those of {}", file);
    }
    Passwords requirepass = settings().requirepass();
    if (!requirepass.acceptAny()
        && !users.defaultAccount().user().at(settings()).passwords().equals(requirepass)) {
      LOG.warn("requirepass is ignored, because ACL rules set the default user's passwords");
    }
  }

  /**
   * Reads an ACL file as {@link #start} does, without using it.
   *
   * @throws RuleException if the file is wrong
   */
  public static void checkFile(Path file, CommandCatalog catalog, AclSettings settings)
      throws RuleException {
    AclFile.read(file, new RuleContext(catalog, settings));
  }

  private RuleContext context() {
    return new RuleContext(catalog, settings());
  }

  public AclSettings settings() {
    return settings.get();
  }

  /** The time of the logs. */
  public long nowMillis() {
    return ports.clock.wallMillis();
  }

  public CommandCatalog catalog() {
    return catalog;
  }

  public Users users() {
    return users;
  }

  public UserStore store() {
    return store;
  }

  /** Whether the users are as recent as a majority's, and a gateway knows its members' logins. */
  boolean areLoginsLoaded() {
    return store.isLoaded() && (gateway == null || gateway.areKnown());
  }

  public UserChanges changes() {
    return changes;
  }

  public PeerProtection protection() {
    return ports.protection;
  }

  /** Why clients must not be made to log in; null if they may, or have to already. */
  public @Nullable String refusalToClose() {
    return users.isOpen() ? ports.protection.refusalOfFirstPassword() : null;
  }

  /** Null at a member. */
  public @Nullable GatewayLogins gateway() {
    return gateway;
  }

  /** This member's password and ACL file, for {@link GatewayLogins#inherit}. */
  public byte[] encodeLogins() {
    Passwords requirepass = settings().requirepass();
    byte[] encoded =
        new Logins(requirepass, store.hasStoredUsers() ? null : store.initial()).encode();
    if (encoded.length <= Logins.MAX_BYTES) {
      return encoded;
    }
    LOG.info("aclfile is too large to be sent to gateways; ACL LOAD gives its users to all nodes");
    // A gateway that does not learn the rules of the default user must admit nobody as that user.
    boolean hasRules = !store.initial().getOrDefault(User.DEFAULT_NAME, User.DEFAULT).isBuiltIn();
    return new Logins(hasRules ? Logins.UNKNOWN_PASSWORD : requirepass, null).encode();
  }

  public AclLog log() {
    return log;
  }

  public AuditLog audit() {
    return audit;
  }

  /** The account of a name and password; or null, and then the attempt has been logged. */
  public @Nullable Account authenticate(String name, byte[] password, Origin origin) {
    Account account = users.authenticate(name, password);
    if (account == null) {
      add(new AclLog.Event(Denial.Reason.AUTH, Denial.Context.TOPLEVEL, "AUTH", name), origin);
      audit.onLoginFailed(name, origin);
    } else if (account == Account.RECOVERY) {
      audit.onRecoveryLogin(origin);
    }
    return account;
  }

  public void onDenied(Denial denial, Denial.Context context, Account account, Origin origin) {
    add(new AclLog.Event(denial.reason(), context, denial.object(), account.name()), origin);
  }

  private void add(AclLog.Event event, Origin origin) {
    ports.metrics.counter(DENIED + event.reason().word()).inc();
    log.add(event, origin.infoLine(), nowMillis(), settings().logLength());
  }

  /** ACL LIST. */
  public List<String> lines() {
    AclSettings now = settings();
    return users.all().stream().map(one -> one.user().at(now).line(one.name())).toList();
  }

  /** ACL LOAD. Waits for the disk. */
  public void load(Path file, Consumer<UserChanges.Outcome> done) {
    try {
      changes.replaceAll(AclFile.read(file, context()), done);
    } catch (RuleException e) {
      done.accept(UserChanges.Outcome.refused(e.getMessage() + "; no user was changed"));
    }
  }

  /** ACL SAVE. Waits for the disk. */
  public UserChanges.Outcome save(Path file) {
    try {
      AclFile.write(file, lines());
      return new UserChanges.Outcome(0, null, null);
    } catch (IOException e) {
      return UserChanges.Outcome.refused(
          "There was an error trying to save the ACLs to '" + file + "': " + AclFile.reasonOf(e));
    }
  }
}
