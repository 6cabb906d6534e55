package io.cartwheel.server.config;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.transport.frame.TransportMetrics;
import io.cartwheel.cluster.transport.handshake.PeerSecurity;
import io.cartwheel.cluster.transport.tls.TlsAcceptor;
import io.cartwheel.cluster.transport.tls.TlsContext;
import io.cartwheel.cluster.transport.tls.TlsContext.ClientAuth;
import io.cartwheel.cluster.transport.tls.TlsHandshakes;
import io.cartwheel.cluster.transport.tls.TlsMetrics;
import io.cartwheel.server.client.ReportedCredentials;
import io.cartwheel.server.settings.SecuritySettings;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.Fingerprint;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.TlsFileException;
import io.cartwheel.server.tls.TlsFiles;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's present certificates and secrets. They change by CONFIG SET, and when the files change.
 * A change takes effect whole or not at all, and only for new connections, except that {@code
 * tls-cluster} also switches the links that stand.
 */
public final class NodeSecurity implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(NodeSecurity.class);

  private static final long POLL_SECONDS = 5;

  /** Applies a change to the peer port; returns why it has not, or null. */
  public interface Peers {
    @Nullable String change(PeerSecurity security);
  }

  /** The files and what was loaded from them are null if the node has no certificate. */
  private record State(
      SecuritySettings settings, @Nullable TlsFiles files, TlsFiles.@Nullable Loaded loaded) {
    PeerSecurity forPeers() {
      TlsContext tls =
          loaded != null && loaded.context().hasAuthorities() ? loaded.context() : null;
      return new PeerSecurity(settings.secrets(), tls, settings.requiresPeerTls());
    }
  }

  private final TlsHandshakes handshakes;
  private final SavedSecret savedSecret;

  private final ScheduledExecutorService poller =
      Executors.newSingleThreadScheduledExecutor(
          new DefaultThreadFactory("cartwheel-certificates", true));

  private volatile State state;
  private volatile @Nullable String reloadProblem;
  private Peers peers = security -> null;
  private BooleanSupplier dropsEmptySecret = () -> false;
  private Consumer<PeerSecurity> lockOut = security -> {};

  /** For settings that come from no file. */
  public NodeSecurity(Settings settings, MetricRegistry metrics) {
    this(settings, metrics, () -> credentialsOf(settings));
  }

  /**
   * @param atNextStart as for {@link SavedSecret}
   * @throws UserError if the settings or their files cannot be used
   */
  public NodeSecurity(
      Settings settings, MetricRegistry metrics, Supplier<Map<String, String>> atNextStart) {
    savedSecret = new SavedSecret(credentialsOf(settings), atNextStart);
    metrics.gauge(TransportMetrics.UNSAVED_SECRET, () -> () -> savedSecret.isUnsaved() ? 1L : 0L);
    try {
      state = load(SecuritySettings.of(settings));
    } catch (TlsFileException e) {
      throw UserError.usage(String.valueOf(e.getMessage()));
    }
    // Half of the cores at most, so that a storm of handshakes leaves the loops the others.
    handshakes = new TlsHandshakes("cartwheel-tls", Math.max(1, settings.loops() / 2), metrics);
    metrics.gauge(TlsMetrics.EXPIRY, () -> this::expiryMillis);
    metrics.gauge(TlsMetrics.RELOAD_FAILING, () -> () -> reloadProblem == null ? 0L : 1L);
  }

  /** The settings that {@link SavedSecret} looks at. */
  public static Map<String, String> credentialsOf(Settings settings) {
    return Map.of(
        SecuritySettings.SECRET,
        settings.text(SecuritySettings.SECRET),
        SecuritySettings.OLD_SECRET,
        settings.text(SecuritySettings.OLD_SECRET),
        "requirepass",
        settings.text("requirepass"),
        "cluster.seeds",
        settings.list("cluster.seeds").stream()
            .map(String::valueOf)
            .collect(Collectors.joining(",")));
  }

  private static State load(SecuritySettings settings) throws TlsFileException {
    String conflict = settings.conflict();
    if (conflict != null) {
      throw new TlsFileException(conflict);
    }
    TlsFiles files = settings.readFiles();
    if (files == null) {
      return new State(settings, null, null);
    }
    TlsFiles.Loaded loaded = files.load(settings.text("tls-key-file-pass"), settings.protocols());
    String problem =
        settings.requiresPeerTls() ? loaded.context().problemAsNode(settings.peerAddress()) : null;
    if (problem == null && settings.site().requiresTls()) {
      problem = loaded.context().problemAsNode(settings.site().address());
    }
    if (problem != null) {
      throw new TlsFileException(
          "other nodes would refuse " + files.certificates() + ": it " + problem);
    }
    return new State(settings, files, loaded);
  }

  /**
   * The peer port is open, with what {@link #forPeers} has said; changes may begin.
   *
   * @param lockingOut applies other secrets to the port, and disconnects the peers that lack them
   */
  public synchronized void start(Peers opened, Consumer<PeerSecurity> lockingOut) {
    peers = opened;
    lockOut = lockingOut;
    onLoaded();
    var _ =
        poller.scheduleWithFixedDelay(
            this::reloadIfChanged, POLL_SECONDS, POLL_SECONDS, TimeUnit.SECONDS);
  }

  /** For INFO; does not block. */
  Map<String, String> infoFields() {
    Map<String, String> fields = fingerprints().toInfo();
    fields.put("saved_seeds", savedSecret.seeds());
    return fields;
  }

  private ReportedCredentials fingerprints() {
    State now = state;
    return new ReportedCredentials(
        Fingerprint.ofSecret(now.settings.text(SecuritySettings.SECRET)),
        savedSecret.passwordFingerprint(),
        now.loaded == null ? List.of() : now.loaded.trusted(),
        now.loaded == null ? "" : now.loaded.issuer());
  }

  SavedSecret savedSecret() {
    return savedSecret;
  }

  /** Under this condition, a first secret leaves no time in which peers need none. */
  synchronized void dropEmptySecretIf(BooleanSupplier condition) {
    dropsEmptySecret = condition;
  }

  SecuritySettings settings() {
    return state.settings;
  }

  public PeerSecurity forPeers() {
    return state.forPeers();
  }

  /** For the ports of the Redis protocol. */
  public TlsAcceptor forClients() {
    return acceptor(SecuritySettings::clientAuth);
  }

  /** Browsers and health probes have no certificates. */
  public TlsAcceptor forHttp() {
    return acceptor(settings -> ClientAuth.NO);
  }

  private TlsAcceptor acceptor(Function<SecuritySettings, ClientAuth> auth) {
    return (channel, plainReply, onEstablished) -> {
      State now = state;
      String client = ((InetSocketAddress) channel.remoteAddress()).getHostString();
      handshakes.begin(
          channel,
          Objects.requireNonNull(now.loaded).context().serverEngine(auth.apply(now.settings)),
          plainReply,
          onEstablished,
          reason -> log.warn("no TLS with client {}: {}", client, reason));
    };
  }

  /**
   * Changes settings, and reads the files again. Waits for the disk and for the peers.
   *
   * @return null, or why nothing was changed
   */
  @Nullable String change(Map<String, String> values) {
    return change(values, false);
  }

  /**
   * @param locksOut whether peers that lack the secrets are disconnected, and prevent no change
   */
  synchronized @Nullable String change(Map<String, String> values, boolean locksOut) {
    SecuritySettings next = state.settings.with(values);
    if (!values.containsKey(SecuritySettings.OLD_SECRET)
        && values.containsKey(SecuritySettings.SECRET)
        && dropsEmptySecret.getAsBoolean()) {
      next = next.with(Map.of(SecuritySettings.OLD_SECRET, ""));
    }
    String problem = values.containsKey(SecuritySettings.SECRET) ? next.weakSecret() : null;
    if (problem != null) {
      return problem;
    }
    boolean isOfTls = values.keySet().stream().anyMatch(name -> name.startsWith("tls-"));
    if (locksOut && isOfTls) {
      return SecuritySettings.LOCK_OUT + " applies only to a change of the secrets";
    } else if (locksOut) {
      State forced = new State(next, state.files, state.loaded);
      lockOut.accept(forced.forPeers());
      onAdopted(forced);
      return null;
    }
    try {
      // A leaked secret must be replaceable while a certificate file is broken.
      return adopt(isOfTls ? load(next) : new State(next, state.files, state.loaded));
    } catch (TlsFileException e) {
      return e.getMessage();
    }
  }

  private @Nullable String adopt(State next) {
    String refusal = peers.change(next.forPeers());
    if (refusal == null) {
      onAdopted(next);
    }
    return refusal;
  }

  private void onAdopted(State next) {
    boolean isReloaded = next.loaded != state.loaded;
    state = next;
    savedSecret.onAdopted(next.settings.text(SecuritySettings.SECRET));
    if (isReloaded) {
      onLoaded();
    }
  }

  private void onLoaded() {
    reloadProblem = null;
    TlsFiles files = state.files;
    if (files == null) {
      return;
    }
    log.info(
        "TLS: using {}, valid until {}",
        files.certificates(),
        Instant.ofEpochMilli(expiryMillis()));
  }

  /** Compares contents, because a renewal may keep a file's time or swap a symbolic link. */
  synchronized void reloadIfChanged() {
    savedSecret.refresh();
    String problem;
    try {
      problem =
          Objects.equals(state.settings.readFiles(), state.files)
              ? null
              : adopt(load(state.settings));
    } catch (TlsFileException e) {
      problem = e.getMessage();
    }
    if (problem != null && !problem.equals(reloadProblem)) {
      log.warn("TLS: the files have changed, but the former certificates stay in use: {}", problem);
    }
    reloadProblem = problem;
  }

  private long expiryMillis() {
    TlsFiles.Loaded loaded = state.loaded;
    return loaded == null ? 0 : loaded.expiryMillis();
  }

  @Override
  public void close() {
    poller.shutdownNow();
    handshakes.close();
  }
}
