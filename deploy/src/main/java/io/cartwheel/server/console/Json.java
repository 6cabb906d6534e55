package io.cartwheel.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import io.cartwheel.server.http.Response;
import org.jspecify.annotations.Nullable;

/** Converts the records of this package to and from JSON. {@code api.js} has the same types. */
final class Json {
  private static final Gson GSON = new GsonBuilder().serializeNulls().create();

  private Json() {}

  static byte[] write(Object value) {
    return GSON.toJson(value).getBytes(UTF_8);
  }

  /** Null unless the bytes are JSON of this type. Fields that are missing are null or 0. */
  static <T> @Nullable T read(byte[] json, Class<T> type) {
    try {
      return GSON.fromJson(new String(json, UTF_8), type);
    } catch (JsonParseException e) {
      return null;
    }
  }

  static Response response(Object value) {
    return Response.of(200, "application/json", write(value));
  }
}
