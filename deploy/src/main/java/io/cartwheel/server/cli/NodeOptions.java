package io.cartwheel.server.cli;

import static java.util.Objects.requireNonNullElse;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.Logins;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.OutdatedNodeException;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.setup.InstalledSettings;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.ClientTls;
import io.cartwheel.server.tls.PemFile;
import io.cartwheel.server.tls.TlsFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of every subcommand that connects to a running node. */
final class NodeOptions {
  private static final String PASSWORD_VARIABLE = "REDISCLI_AUTH";
  static final String PASSWORD_HELP =
      "The password, if any, is read from the environment variable REDISCLI_AUTH. On a machine"
          + " with settings from cartwheel init, root needs neither that nor a connection option.";

  /** The system property with which tests replace the directory of the installed settings. */
  private static final String SETTINGS_PROPERTY = "cartwheel-settings-dir";

  static final List<String> NAMES =
      List.of("--url", "--host", "--port", "--user", "--tls", "--cacert", "--cert", "--key");

  private static final ServerUrl LOCAL = new ServerUrl("127.0.0.1", 6379, null);

  @Option(
      names = {"-u", "--url"},
      paramLabel = "URL",
      description =
          "A node, as redis://[user:password@]host:port (rediss:// for TLS). This option and the"
              + " next seven default to variables such as CARTWHEEL_CLI_URL and CARTWHEEL_CLI_CACERT.")
  private @Nullable String url;

  @Option(
      names = {"-h", "--host"},
      paramLabel = "HOST",
      converter = Host.class,
      description = "Host of a node. Default: a member from the installed settings, or 127.0.0.1.")
  private @Nullable String host;

  @Option(
      names = {"-p", "--port"},
      paramLabel = "PORT",
      converter = WholeNumber.Port.class,
      description = "Port on which that node serves clients. Default: 6379.")
  private @Nullable Integer port;

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description = "User to sign in as. Default: default.")
  private @Nullable String user;

  @Option(names = "--tls", description = "Connect to the node with TLS; the next three imply it.")
  private boolean usesTls;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "PEM file of the CAs to trust. Default: those that Java trusts.")
  private @Nullable String authorities;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "PEM file of the client certificate.")
  private @Nullable String certificate;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "PEM file of that certificate's key. Default: the same file.")
  private @Nullable String key;

  private final Map<String, String> environment;
  private final Path settingsDirectory;
  private @Nullable MemberChoice choice;
  private boolean isAboutOneNode;
  private boolean usesInstalledSettings;

  NodeOptions() {
    this(System.getenv(), installedDirectory());
  }

  NodeOptions(Map<String, String> environment, Path settingsDirectory) {
    this.environment = environment;
    this.settingsDirectory = settingsDirectory;
  }

  /**
   * Refuses {@code user:password@host}, which later errors would print, and the next option, which
   * an unset shell variable leaves in the host's place.
   */
  static final class Host implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      if (text.contains("@") || text.startsWith("-")) {
        throw new TypeConversionException("allowed: a host name or an IP address");
      }
      return text;
    }
  }

  /** Makes sure that no other member stands in for the node. Must precede all other calls. */
  synchronized void pinToOneNode() {
    isAboutOneNode = true;
  }

  /** Turns to another member after a failed read. Returns false if none can do better. */
  boolean failOver(IOException cause) {
    return !(cause instanceof ErrorReplyException || cause instanceof OutdatedNodeException)
        && choice().abandon(cause);
  }

  /** False if the node is from the installed settings, or stands in for another. */
  synchronized boolean isNamedByUser() {
    return choice().isFirst() && !usesInstalledSettings;
  }

  Address address() {
    return new Address(seed().host(), seed().port());
  }

  /** A node of the cluster, with the credentials and certificates that the user has given. */
  ServerUrl url(Address node) {
    return seed().at(node.host(), node.port());
  }

  private ServerUrl seed() {
    return choice().current();
  }

  private synchronized MemberChoice choice() {
    if (choice == null) {
      choice = new MemberChoice(candidates(), note -> System.err.println("note: " + note));
    }
    return choice;
  }

  private List<ServerUrl> candidates() {
    if (!namesOneNode() && variable("URL") == null) {
      Optional<InstalledSettings> installed =
          InstalledSettings.find(
              settingsDirectory, warning -> System.err.println("warning: " + warning));
      if (installed.isPresent()) {
        usesInstalledSettings = true;
        return installedMembers(installed.get());
      }
    }
    ServerUrl named = namedNode();
    return namesOneNode() || isAboutOneNode ? List.of(named) : withOtherMembers(named);
  }

  private boolean namesOneNode() {
    return Stream.of(url, host, port, variable("HOST"), variable("PORT"))
        .anyMatch(Objects::nonNull);
  }

  /** A URL that is not among the listed members belongs to another cluster than the list. */
  private List<ServerUrl> withOtherMembers(ServerUrl first) {
    List<Address> members = converted("MEMBERS", NodeOptions::addresses, List.of());
    Address named = new Address(first.host(), first.port());
    if (!members.contains(named)) {
      return List.of(first);
    }
    return Stream.concat(Stream.of(named), members.stream())
        .distinct()
        .map(member -> first.at(member.host(), member.port()))
        .toList();
  }

  private static List<Address> addresses(String text) {
    List<Address> addresses = new ArrayList<>();
    for (String item : text.split(",", -1)) {
      Address address = Address.parse(item.strip());
      if (address == null || item.contains("@")) {
        throw new TypeConversionException("allowed: HOST:PORT,HOST:PORT,...");
      }
      addresses.add(address);
    }
    return addresses;
  }

  private List<ServerUrl> installedMembers(InstalledSettings installed) {
    List<Address> members =
        isAboutOneNode ? Stream.ofNullable(installed.ownMember()).toList() : installed.members();
    if (members.isEmpty()) {
      throw UserError.usage(
          "this command concerns one member, and this machine has only a gateway; run it on the"
              + " member's machine");
    }
    String name = or(user, variable("USER"));
    String given = environment.getOrDefault(PASSWORD_VARIABLE, "");
    try {
      PemFile trusted = givenAuthorities();
      // Another CA could vouch for another server at a member's address.
      boolean mayUsePassword =
          (name == null || name.equals("default"))
              && (trusted == null || trusted.text().equals(installed.authorities().text()));
      String password = !given.isEmpty() ? given : mayUsePassword ? installed.password() : null;
      SSLSocketFactory tls =
          trusted == null && certificate == null && key == null && variable("CERT") == null
              ? installed.tls()
              : tls(trusted == null ? installed.authorities() : trusted);
      return members.stream().map(member -> signedIn(member, name, password).withTls(tls)).toList();
    } catch (TlsFileException e) {
      throw UserError.usage(String.valueOf(e.getMessage()));
    }
  }

  /** Single options override {@code --url}, which overrides the environment. */
  private ServerUrl namedNode() {
    ServerUrl base = url == null ? urlOfEnvironment() : parse("option --url", url);
    String name = or(user, or(base.user(), variable("USER")));
    // The URL's password belongs to the URL's user.
    boolean isOtherUser = base.user() != null && !base.user().equals(name);
    String password = or(isOtherUser ? null : base.password(), environment.get(PASSWORD_VARIABLE));
    Address node =
        new Address(requireNonNullElse(host, base.host()), requireNonNullElse(port, base.port()));
    ServerUrl plain = signedIn(node, name, password);
    boolean hasTlsOption = usesTls || authorities != null || certificate != null || key != null;
    try {
      return hasTlsOption || base.usesTls() || (url == null && environmentAsksForTls())
          ? plain.withTls(tls(givenAuthorities()))
          : plain;
    } catch (TlsFileException e) {
      throw UserError.usage(String.valueOf(e.getMessage()));
    }
  }

  /** A user without a password still has to sign in. */
  private static ServerUrl signedIn(
      Address node, @Nullable String user, @Nullable String password) {
    return new ServerUrl(node.host(), node.port(), user != null && password == null ? "" : password)
        .withUser(user);
  }

  private ServerUrl urlOfEnvironment() {
    String text = variable("URL");
    ServerUrl base = text == null ? LOCAL : parse(Cli.VARIABLE_PREFIX + "URL", text);
    return base.at(
        converted("HOST", new Host()::convert, base.host()),
        converted("PORT", new WholeNumber.Port()::convert, base.port()));
  }

  private boolean environmentAsksForTls() {
    boolean hasFiles = Stream.of("CACERT", "CERT", "KEY").anyMatch(name -> variable(name) != null);
    return converted("TLS", NodeOptions::isYes, hasFiles);
  }

  private static boolean isYes(String text) {
    return switch (text) {
      case "yes", "true", "1" -> true;
      case "no", "false", "0" -> false;
      default -> throw new TypeConversionException("allowed: yes, no");
    };
  }

  private static ServerUrl parse(String source, String text) {
    try {
      ServerUrl parsed = ServerUrl.parse(text);
      if (parsed.database() != null && parsed.database() != 0) {
        throw UserError.usage(source + " names a database, but stands for the whole cluster");
      }
      return parsed;
    } catch (IllegalArgumentException e) {
      throw UserError.usage(source + ": " + e.getMessage());
    }
  }

  /** For the commands that find the password of {@code default} in files. */
  static Logins logins() {
    String name = System.getenv().getOrDefault(Cli.VARIABLE_PREFIX + "USER", "");
    return name.isEmpty() || name.equals("default")
        ? Logins.DEFAULT_USER
        : new Logins(name, System.getenv().getOrDefault(PASSWORD_VARIABLE, ""));
  }

  static Path installedDirectory() {
    return Path.of(System.getProperty(SETTINGS_PROPERTY, "/etc/cartwheel"));
  }

  /** An empty variable counts as unset. */
  private @Nullable String variable(String name) {
    String text = environment.getOrDefault(Cli.VARIABLE_PREFIX + name, "");
    return text.isEmpty() ? null : text;
  }

  private <T> T converted(String name, Function<String, T> converter, T otherwise) {
    String text = variable(name);
    try {
      return text == null ? otherwise : converter.apply(text);
    } catch (TypeConversionException e) {
      throw UserError.usage(Cli.VARIABLE_PREFIX + name + " is wrong; " + e.getMessage());
    }
  }

  private static @Nullable String or(@Nullable String first, @Nullable String second) {
    return first != null ? first : second;
  }

  private @Nullable PemFile givenAuthorities() throws TlsFileException {
    return read("--cacert", or(authorities, variable("CACERT")));
  }

  private SSLSocketFactory tls(@Nullable PemFile trusted) throws TlsFileException {
    String certificateFile = or(certificate, variable("CERT"));
    // The environment's key belongs to the environment's certificate.
    String keyFile = or(key, certificate == null ? variable("KEY") : null);
    if (keyFile != null && certificateFile == null) {
      throw UserError.usage("option --key needs --cert");
    }
    return ClientTls.of(trusted, read("--cert", certificateFile), read("--key", keyFile));
  }

  private static @Nullable PemFile read(String option, @Nullable String path)
      throws TlsFileException {
    return path == null ? null : PemFile.read(option, path);
  }

  NodeClient connect() throws IOException {
    return connect(address());
  }

  /** Connects to another node of the same cluster, with the same credentials. */
  NodeClient connect(Address other) throws IOException {
    return NodeClient.connect(url(other));
  }

  /** Fails at once for a wrong address, certificate or password, before long work begins. */
  void requireAnswer() {
    try (NodeClient client = connect()) {
      client.text("PING");
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** What the user is told when a request to the node has failed. */
  UserError failure(IOException cause) {
    if (cause instanceof SSLException) {
      return new UserError(
          UserError.OTHER,
          "no TLS with %s: %s; see --cacert, --cert and --key"
              .formatted(address(), LinkException.describe(cause)));
    } else if (cause instanceof OutdatedNodeException) {
      return new UserError(UserError.OTHER, "the node at " + address() + ": " + cause.getMessage());
    }
    String text =
        cause instanceof ErrorReplyException error
            ? "the node answers: " + error.text() + passwordAdvice(error)
            : "no answer from %s (%s); is a node running there?%s"
                .formatted(address(), cause.getMessage(), addressAdvice());
    return new UserError(UserError.OTHER, text + sudoAdvice());
  }

  private synchronized String addressAdvice() {
    return usesInstalledSettings
        ? " see the settings in " + settingsDirectory
        : " see --host and --port"
            + (seed().usesTls() ? ", which must be its tls-port, and --cert" : "");
  }

  private String sudoAdvice() {
    boolean isShutOut = Files.exists(settingsDirectory) && !Files.isReadable(settingsDirectory);
    return isShutOut && !namesOneNode() && variable("URL") == null
        ? "; with sudo, the tools read the settings of cartwheel init in " + settingsDirectory
        : "";
  }

  private String passwordAdvice(ErrorReplyException error) {
    boolean isRefused = error.code().equals("NOAUTH") || error.code().equals("WRONGPASS");
    return isRefused && requireNonNullElse(seed().password(), "").isEmpty()
        ? " (no password was given; set " + PASSWORD_VARIABLE + ")"
        : "";
  }
}
