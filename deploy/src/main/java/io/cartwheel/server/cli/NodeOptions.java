package io.cartwheel.server.cli;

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
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of every subcommand that connects to a running node. */
final class NodeOptions {
  static final String PASSWORD_HELP =
      "The password, if any, is read from the environment variable REDISCLI_AUTH.";

  static final List<String> NAMES =
      List.of("--host", "--port", "--user", "--tls", "--cacert", "--cert", "--key");

  @Option(
      names = "--host",
      paramLabel = "HOST",
      converter = Host.class,
      description = "Host of a node. Default: 127.0.0.1.")
  private String host = "127.0.0.1";

  @Option(
      names = "--port",
      paramLabel = "PORT",
      converter = WholeNumber.Port.class,
      description = "Port on which that node serves clients. Default: 6379.")
  private int port = 6379;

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

  private @Nullable SSLSocketFactory tls;

  /** Refuses {@code user:password@host}, which later errors would print. */
  static final class Host implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      if (text.contains("@")) {
        throw new TypeConversionException("allowed: a host name or an IP address");
      }
      return text;
    }
  }

  Address address() {
    return new Address(host, port);
  }

  /** A node of the cluster, with the credentials and certificates that the user has given. */
  ServerUrl url(Address node) {
    String password = System.getenv("REDISCLI_AUTH");
    // A user without a password still has to sign in.
    ServerUrl url =
        new ServerUrl(node.host(), node.port(), user != null && password == null ? "" : password)
            .withUser(user);
    boolean isSecure = usesTls || authorities != null || certificate != null || key != null;
    return isSecure ? url.withTls(tls()) : url;
  }

  private synchronized SSLSocketFactory tls() {
    if (key != null && certificate == null) {
      throw UserError.usage("option --key needs --cert");
    }
    try {
      tls =
          tls != null
              ? tls
              : ClientTls.of(
                  read("--cacert", authorities), read("--cert", certificate), read("--key", key));
      return tls;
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
        cause instanceof ErrorReplyException
            ? "the node answers: " + cause.getMessage()
            : "no answer from %s (%s); is a node running there? see --host and --port%s"
                .formatted(
                    address(),
                    cause.getMessage(),
                    tls == null ? "" : ", which must be its tls-port, and --cert"));
  }
}
