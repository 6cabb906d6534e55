package io.cartwheel.server.http;

/** Ends a request with an error status. The message is shown to the user. */
public final class HttpException extends RuntimeException {
  private final int status;

  public HttpException(int status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  Response response() {
    Response response = Response.text(status, String.valueOf(getMessage()));
    return status == 401
        ? response.with("WWW-Authenticate", "Basic realm=\"Cartwheel\", charset=\"UTF-8\"")
        : response;
  }
}
