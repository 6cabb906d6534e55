package io.cartwheel.server.setup;

import static io.cartwheel.server.setup.SettingsText.IDENTITY_FILE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.setup.AuthorityFiles.Signer;
import io.cartwheel.server.setup.History.Topic;
import io.cartwheel.server.support.Fingerprint;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.CaBundle;
import io.cartwheel.server.tls.CertificateAuthority.Issued;
import io.cartwheel.server.tls.ClientTls;
import io.cartwheel.server.tls.PemFile;
import io.cartwheel.server.tls.TlsFileException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * A directory of {@code init}, locked for one command. A change takes effect when {@code
 * cluster.conf} is renamed into place. The other files follow; see {@link DerivedFiles}.
 */
public final class OpenDirectory implements Closeable {
  static final String PLAN_FILE = "cluster.conf";
  static final String LOCK_FILE = ".lock";

  private final Path root;
  private final Duration lifetime;
  private final FileChannel lock;
  private final AuthorityFiles authorities;
  private ClusterPlan plan;

  private OpenDirectory(Path root, Duration lifetime, FileChannel lock, ClusterPlan plan) {
    this.root = root;
    this.lifetime = lifetime;
    this.lock = lock;
    this.authorities = new AuthorityFiles(root);
    this.plan = plan;
  }

  static OpenDirectory open(Path root, Duration lifetime) throws IOException {
    if (Files.notExists(root.resolve(PLAN_FILE))) {
      throw UserError.usage(
          root + " has no " + PLAN_FILE + "; allowed: a directory that cartwheel init has written");
    }
    FileChannel lock =
        FileChannel.open(
            root.resolve(LOCK_FILE),
            Set.of(CREATE, WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    try {
      if (!tryLock(lock)) {
        throw new UserError(
            UserError.OTHER, root + " is in use by another command, or named twice");
      }
      ClusterPlan stored = PlanFile.read(root.resolve(PLAN_FILE));
      return new OpenDirectory(root, lifetime, lock, withHandChangedPassword(root, stored));
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private static boolean tryLock(FileChannel file) throws IOException {
    try {
      return file.tryLock() != null;
    } catch (OverlappingFileLockException heldByThisProcess) {
      return false;
    }
  }

  /**
   * Up to release 1.6.0, an operator wrote a new password into the plan and admin.env. The folders,
   * and so the machines, still have the one before.
   */
  private static ClusterPlan withHandChangedPassword(Path root, ClusterPlan plan)
      throws IOException {
    Path environment = root.resolve(AdminEnvironment.FILE);
    if (Files.notExists(environment)
        || !AdminEnvironment.password(Files.readString(environment))
            .equals(Optional.of(plan.password()))) {
      return plan;
    }
    Credentials credentials = plan.credentials();
    List<String> former =
        plan.members().stream()
            .map(member -> root.resolve(member.folder()).resolve(member.role().settingsFile))
            .filter(Files::exists)
            .map(file -> ManagedSettings.of(FileSettings.read(file, warning -> {})).password())
            .filter(password -> !password.equals(plan.password()))
            .map(Fingerprint::of)
            .toList();
    History history = credentials.history().plus(Topic.FORMER_PASSWORDS, former);
    return history.equals(credentials.history())
        ? plan
        : plan.with(credentials.with(history).revised());
  }

  public Path root() {
    return root;
  }

  public ClusterPlan plan() {
    return plan;
  }

  public Credentials credentials() {
    return plan.credentials();
  }

  /** What all nodes are to trust. */
  public CaBundle trusted() throws TlsFileException {
    return authorities.trusted(credentials());
  }

  /** The CA that is being rotated in. */
  public CaBundle nextAuthority() throws TlsFileException {
    return authorities.next();
  }

  /** The directory's CAs that have given way to the one which signs now. */
  public List<String> outgoingAuthorities() throws TlsFileException {
    List<String> outgoing = new ArrayList<>(credentials().history().list(Topic.OWN_CAS));
    Optional<Signer> signer = authorities.signer(credentials().ca());
    if (credentials().ca() == Stage.OFFERED || signer.isEmpty()) {
      return credentials().history().list(Topic.RETIRED_CAS);
    }
    outgoing.remove(signer.get().fingerprint());
    return outgoing;
  }

  /** Trusts the CAs, and has a member's certificate for members that ask their clients for one. */
  public SSLSocketFactory tls() throws TlsFileException {
    PemFile trusted = new PemFile("the CAs", trusted().pem());
    try {
      Path identity = root.resolve(plan.members().get(0).folder()).resolve(IDENTITY_FILE);
      return ClientTls.of(trusted, PemFile.read("a certificate", identity.toString()), null);
    } catch (TlsFileException missingOrExpired) {
      return ClientTls.of(trusted, null, null);
    }
  }

  /** Records a stage of the secret or the password. Equal credentials only complete the files. */
  public void save(Credentials next) throws IOException {
    save(plan.with(next.equals(credentials()) ? next : next.revised()), List.of(), false);
  }

  /** Makes a new CA, which the nodes are to trust beside the present one. */
  public void offerAuthority() throws IOException {
    // OpenSSL looks CAs up by name, so the two get different ones.
    Issued next =
        AuthorityFiles.newRoot(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + plan.name());
    List<String> own = new ArrayList<>(CaBundle.parse(next.certificate()).fingerprints());
    authorities.signer(Stage.SETTLED).ifPresent(present -> own.add(present.fingerprint()));
    // Until the plan has the stage, the file counts for nothing.
    write(AuthorityFiles.NEXT_FILE, next.certificate() + next.key());
    save(credentials().withCaAt(Stage.OFFERED).with(history().plus(Topic.OWN_CAS, own)));
  }

  /** Has the nodes trust the CAs of a linked site too. */
  public void trust(CaBundle others) throws IOException {
    CaBundle present = trusted();
    if (!present.plus(others).equals(present)) {
      write(SettingsText.CA_FILE, present.plus(others).pem());
      save(plan.with(credentials().revised()), List.of(), false);
    }
  }

  /** Empty unless a member's folder has a site port. */
  Optional<SitePlan> site() throws IOException {
    return SitePlan.inFolders(root, plan);
  }

  /** Gives the members that lack them the settings of a site, and trusts all sites' CAs. */
  void link(SitePlan site, CaBundle ofAllSites) throws IOException {
    trust(ofAllSites.minus(history().list(Topic.RETIRED_CAS)));
    write(plan, List.of(), false, site);
  }

  /** Gives each machine a certificate from the new CA. */
  public void switchAuthority() throws IOException {
    save(credentials().withCaAt(Stage.SWITCHED));
  }

  /** Ends the trust in some CAs, and forgets the old key. */
  public void retireAuthorities(Collection<String> fingerprints) throws IOException {
    if (credentials().ca() == Stage.SWITCHED) {
      // In this stage nothing reads the key's file, so it can change before the plan.
      write(AuthorityFiles.KEY_FILE, authorities.nextKey());
    }
    save(
        credentials()
            .withCaAt(Stage.SETTLED)
            .with(history().plus(Topic.RETIRED_CAS, fingerprints)));
  }

  void requireKey() throws TlsFileException {
    authorities.requireSigner(credentials().ca());
  }

  /** As for {@link DerivedFiles#addTo}. */
  void save(ClusterPlan next, List<PlannedNode> added, boolean renews) throws IOException {
    write(next, added, renews, site().orElse(null));
  }

  private void write(
      ClusterPlan next, List<PlannedNode> added, boolean renews, @Nullable SitePlan site)
      throws IOException {
    Credentials credentials = next.credentials();
    FileBatch files = new FileBatch();
    files.replace(root.resolve(PLAN_FILE), PlanFile.render(next));
    new DerivedFiles(
            root,
            next,
            authorities.trusted(credentials),
            authorities.signer(credentials.ca()).orElse(null),
            lifetime,
            site)
        .addTo(files, added, renews);
    files.commit();
    plan = next;
    if (credentials.ca() == Stage.SETTLED) {
      Files.deleteIfExists(root.resolve(AuthorityFiles.NEXT_FILE));
    }
  }

  /** The commands that bring some machines their folders. */
  public String stepsFor(List<PlannedNode> nodes) {
    return new NextSteps(root, plan).forInstalling(nodes);
  }

  private History history() {
    return credentials().history();
  }

  private void write(String name, String text) throws IOException {
    FileBatch files = new FileBatch();
    files.replace(root.resolve(name), text);
    files.commit();
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
