package io.cartwheel.resp.json;

/** Invalid input or an exceeded limit. The message is for the client, and lacks the error code. */
public final class JsonException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public JsonException(String message) {
    super(message, null, false, false);
  }

  /** A document would be longer than a value may be. */
  public static JsonException tooLarge() {
    return new JsonException("the JSON document would exceed max-value-size");
  }
}
