package io.cartwheel.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A complete request. */
public final class Request {
  private final String method;
  private final String path;
  private final Map<String, List<String>> parameters;
  private final HttpHeaders headers;
  private final byte[] body;
  private final Exposure exposure;
  private final InetSocketAddress client;
  private @Nullable Visitor visitor;

  /** Who can reach the socket at which a request has arrived, and who has. */
  enum Exposure {
    /** The socket listens on a loopback address. */
    LOOPBACK_LISTENER,
    /** Other machines can reach the socket, but this client came over loopback. */
    LOOPBACK_CLIENT,
    /** The client may be on another machine. */
    REMOTE_CLIENT
  }

  /**
   * @throws IllegalArgumentException if the URI has an invalid percent-encoding
   */
  Request(
      String method,
      String uri,
      HttpHeaders headers,
      byte[] body,
      Exposure exposure,
      InetSocketAddress client) {
    // Keys are bytes, and ISO 8859-1 maps each byte to one char.
    QueryStringDecoder decoder = new QueryStringDecoder(uri, ISO_8859_1);
    this.method = method;
    this.path = decoder.path();
    this.parameters = decoder.parameters();
    this.headers = headers;
    this.body = body;
    this.exposure = exposure;
    this.client = client;
  }

  String method() {
    return method;
  }

  public String path() {
    return path;
  }

  Exposure exposure() {
    return exposure;
  }

  InetSocketAddress client() {
    return client;
  }

  void admit(Visitor admitted) {
    visitor = admitted;
  }

  /** Whose rights it has; not for {@link Access#PUBLIC} or {@link Access#PAGE}. */
  public Visitor visitor() {
    return Objects.requireNonNull(visitor);
  }

  public @Nullable String header(String name) {
    return headers.get(name);
  }

  /** A parameter of the query, with one char for each byte. */
  public String parameter(String name, String ifAbsent) {
    List<String> values = parameters.get(name);
    return values == null ? ifAbsent : values.get(0);
  }

  public byte[] body() {
    return body;
  }

  /** The credentials that the client has sent, whether or not they are valid. */
  @Nullable BasicLogin credentials() {
    return BasicLogin.parse(header("Authorization"));
  }
}
