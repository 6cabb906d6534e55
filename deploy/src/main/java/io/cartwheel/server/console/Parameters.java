package io.cartwheel.server.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.server.http.HttpException;
import io.cartwheel.server.http.Request;

/** The query parameters that several routes have. */
final class Parameters {
  private Parameters() {}

  static int database(Request request) {
    return (int) number(request, "db", Database.LIMIT);
  }

  static Key key(Request request) {
    return new Key(database(request), request.parameter("key", "").getBytes(ISO_8859_1));
  }

  /** A number from 0, which is the default, to below the limit. */
  static long number(Request request, String name, long limit) {
    String text = request.parameter(name, "0");
    if (!text.matches("\\d{1,18}") || Long.parseLong(text) >= limit) {
      throw new HttpException(400, name + " must be a number from 0 to " + (limit - 1));
    }
    return Long.parseLong(text);
  }
}
