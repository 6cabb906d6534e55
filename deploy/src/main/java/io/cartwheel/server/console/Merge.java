package io.cartwheel.server.console;

import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.http.HttpException;
import io.cartwheel.server.http.Request;
import io.cartwheel.server.http.Visitor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the siblings that the user has seen with one value. It writes with their token, so a
 * value that was written meanwhile stays, as a sibling of the merge. It refuses if the key has got
 * another type or expiry, because the merged value would be hidden, or expire unexpectedly.
 */
final class Merge {
  private final RespPort port;

  /**
   * The body of the request. It has either {@code value} or {@code keep}.
   *
   * @param key in Base64
   * @param expiryMillis as in the {@link Offer}
   * @param value in Base64
   * @param keep the index of a sibling, which may be too long or too odd for the browser to send
   */
  record Order(
      @Nullable Integer database,
      @Nullable String key,
      @Nullable String token,
      @Nullable Long expiryMillis,
      @Nullable String value,
      @Nullable Integer keep) {}

  Merge(RespPort port) {
    this.port = port;
  }

  /**
   * Whether a user can merge a key. Exactly one of the fields is null.
   *
   * @param expiryMillis as PEXPIRETIME answers
   * @param refusal a sentence for the user
   */
  record Offer(@Nullable Long expiryMillis, @Nullable String refusal) {}

  /** To be read before what the page shows, so that no later change of the expiry is missed. */
  static Offer offer(RedisConnection client, Visitor visitor, byte[] key) throws IOException {
    if (visitor.mustSignInToWrite()) {
      return new Offer(null, "Sign in to merge these siblings.");
    } else if (!visitor.may("SET", key, "") || !visitor.may("PEXPIRETIME", key)) {
      return new Offer(null, "A merge needs the rights to SET and PEXPIRETIME on this key.");
    }
    return new Offer(Preview.whole(client, "PEXPIRETIME", key).number(), null);
  }

  Object write(Request request) {
    Order order = Json.read(request.body(), Order.class);
    if (order == null
        || order.key == null
        || order.token == null
        || order.expiryMillis == null
        || (order.value == null) == (order.keep == null)) {
      throw new HttpException(
          400, "the body needs key, token, expiryMillis, and either value or keep");
    }
    byte[] key = decoded(order.key);
    String token = order.token;
    long expiryMillis = order.expiryMillis;
    return port.use(
        request,
        order.database == null ? 0 : order.database,
        client -> {
          requireUnchanged(client, key, expiryMillis);
          byte[] value =
              order.keep != null
                  ? sibling(client, key, token, order.keep)
                  : decoded(String.valueOf(order.value));
          if (expiryMillis > 0) {
            Preview.whole(client, "SET", key, value, "CONTEXT", token, "PXAT", expiryMillis);
          } else {
            Preview.whole(client, "SET", key, value, "CONTEXT", token);
          }
          return Map.of();
        });
  }

  private static void requireUnchanged(RedisConnection client, byte[] key, long expiryMillis)
      throws IOException {
    String type = Preview.whole(client, "TYPE", key).text();
    if (type.equals("none")) {
      throw new HttpException(409, "the key has expired or was deleted meanwhile");
    } else if (!type.equals("string")) {
      throw new HttpException(409, "the key has got another type since it was shown; reload it");
    } else if (Preview.whole(client, "PEXPIRETIME", key).number() != expiryMillis) {
      throw new HttpException(409, "the key's expiry has changed since it was shown; reload it");
    }
  }

  private static byte[] sibling(RedisConnection client, byte[] key, String token, int index)
      throws IOException {
    client.send("GET", key, "CONTEXT");
    List<RespValue> read = new ArrayList<>();
    for (long i = 0, count = client.receiveArrayLength(); i < count; i++) {
      boolean isKept = i == 0 || i == index + 1L;
      RespValue item = client.receive(new Preview(isKept ? Integer.MAX_VALUE : 0));
      if (isKept) {
        read.add(item);
      }
    }
    if (read.size() < 2 || !read.get(0).text().equals(token)) {
      throw new HttpException(409, "the key has changed since it was shown; reload it");
    }
    return read.get(1).prefix();
  }

  private static byte[] decoded(String base64) {
    try {
      return Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      throw new HttpException(400, "key and value must be in Base64");
    }
  }
}
