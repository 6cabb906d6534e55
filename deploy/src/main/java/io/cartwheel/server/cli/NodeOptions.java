package io.cartwheel.server.cli;

import static java.util.Objects.requireNonNullElse;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.ClientTls;
import io.cartwheel.server.tls.PemFile;
import io.cartwheel.server.tls.TlsFileException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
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
      "The password, if any, is read from the environment variable REDISCLI_AUTH.";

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
      description = "Host of a node. Default: 127.0.0.1.")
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
  private @Nullable ServerUrl resolved;

  NodeOptions() {
    this(System.getenv());
  }

  NodeOptions(Map<String, String> environment) {
    this.environment = environment;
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

  Address address() {
    return new Address(seed().host(), seed().port());
  }

  /** A node of the cluster, with the credentials and certificates that the user has given. */
  ServerUrl url(Address node) {
    return seed().at(node.host(), node.port());
  }

  private synchronized ServerUrl seed() {
    resolved = resolved == null ? resolve() : resolved;
    return resolved;
  }

  /** Single options override {@code --url}, which overrides the environment. */
  private ServerUrl resolve() {
    ServerUrl base = url == null ? urlOfEnvironment() : parse("option --url", url);
    String name = or(user, or(base.user(), variable("USER")));
    // The URL's password belongs to the URL's user.
    boolean isOtherUser = base.user() != null && !base.user().equals(name);
    String password = or(isOtherUser ? null : base.password(), environment.get(PASSWORD_VARIABLE));
    ServerUrl plain =
        new ServerUrl(
                requireNonNullElse(host, base.host()),
                requireNonNullElse(port, base.port()),
                // A user without a password still has to sign in.
                name != null && password == null ? "" : password)
            .withUser(name);
    boolean hasTlsOption = usesTls || authorities != null || certificate != null || key != null;
    return hasTlsOption || base.usesTls() || (url == null && environmentAsksForTls())
        ? plain.withTls(tls())
        : plain;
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

  private SSLSocketFactory tls() {
    String certificateFile = or(certificate, variable("CERT"));
    // The environment's key belongs to the environment's certificate.
    String keyFile = or(key, certificate == null ? variable("KEY") : null);
    if (keyFile != null && certificateFile == null) {
      throw UserError.usage("option --key needs --cert");
    }
    try {
      return ClientTls.of(
          read("--cacert", or(authorities, variable("CACERT"))),
          read("--cert", certificateFile),
          read("--key", keyFile));
    } catch (TlsFileException e) {
      throw UserError.usage(String.valueOf(e.getMessage()));
    }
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
    }
    return new UserError(
        UserError.OTHER,
        cause instanceof ErrorReplyException error
            ? "the node answers: " + error.text() + passwordAdvice(error)
            : "no answer from %s (%s); is a node running there? see --host and --port%s"
                .formatted(
                    address(),
                    cause.getMessage(),
                    seed().usesTls() ? ", which must be its tls-port, and --cert" : ""));
  }

  private String passwordAdvice(ErrorReplyException error) {
    boolean isRefused = error.code().equals("NOAUTH") || error.code().equals("WRONGPASS");
    return isRefused && requireNonNullElse(seed().password(), "").isEmpty()
        ? " (no password was given; set " + PASSWORD_VARIABLE + ")"
        : "";
  }
}
