package io.cartwheel.server.cli;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of every subcommand that connects to a running node. */
final class NodeOptions {
  static final String PASSWORD_HELP =
      "The password, if any, is read from the environment variable REDISCLI_AUTH.";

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

  @Nullable String password() {
    return System.getenv("REDISCLI_AUTH");
  }

  NodeClient connect() throws IOException {
    return connect(address());
  }

  /** Connects to another node of the same cluster, with the same credentials. */
  NodeClient connect(Address other) throws IOException {
    return NodeClient.connect(other, password());
  }

  /** What the user is told when a request to the node has failed. */
  UserError failure(IOException cause) {
    return new UserError(
        UserError.OTHER,
        cause instanceof ErrorReplyException
            ? "the node answers: " + cause.getMessage()
            : "no answer from %s (%s); is a node running there? see --host and --port"
                .formatted(address(), cause.getMessage()));
  }
}
