package io.cartwheel.server.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.inspect.Inspector;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.ConflictPage;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.resp.acl.Permissions;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.http.HttpException;
import io.cartwheel.server.http.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lists of the keys to which the user has some right. Each request reads one page of bounded size,
 * and the browser asks for more.
 */
final class KeySearch {
  /** A longer key would not fit into the URL that opens it. */
  private static final int MAX_KEY_BYTES = 4 << 10;

  private static final int PAGE_KEYS = 50;

  /** How many keys one step of a search looks at. */
  private static final int SEARCH_KEYS = 500;

  private static final int TYPE_BYTES = 64;

  private final Inspector inspector;
  private final RespPort port;

  /**
   * @param type null where it was not asked for
   */
  record ListedKey(int database, Bytes key, @Nullable String type) {}

  record KeyPage(List<ListedKey> keys, String cursor) {}

  KeySearch(Inspector inspector, RespPort port) {
    this.inspector = inspector;
    this.port = port;
  }

  /** Searches for the keys that match a {@link SearchText}. */
  KeyPage keys(Request request) {
    int database = Parameters.database(request);
    SearchText text = new SearchText(request.parameter("text", ""));
    String type = request.parameter("type", "");
    String cursor = request.parameter("cursor", "0");
    Permissions permissions = request.visitor().account().permissions();
    return port.use(
        request,
        database,
        client -> {
          List<ListedKey> keys = new ArrayList<>();
          // In a large store the scan would take long to reach the very key that was typed.
          for (String name : cursor.equals("0") ? text.exactNames() : List.<String>of()) {
            byte[] key = name.getBytes(ISO_8859_1);
            String exact =
                permissions.coverKey(key) ? Preview.whole(client, "TYPE", key).text() : "none";
            if (!exact.equals("none") && (type.isEmpty() || exact.equals(type))) {
              keys.add(new ListedKey(database, Bytes.cut(key, MAX_KEY_BYTES), exact));
            }
          }
          RespValue page = new Preview(MAX_KEY_BYTES).call(client, scan(cursor, text, type));
          List<RespValue> found =
              page.item(1).items().stream()
                  .filter(key -> permissions.coverKey(key.prefix()))
                  .filter(key -> !key.isWhole() || text.matches(key.prefix()))
                  .toList();
          keys.addAll(withTypes(client, database, found));
          return new KeyPage(keys, page.item(0).text());
        });
  }

  private static Object[] scan(String cursor, SearchText text, String type) {
    int count = text.isEmpty() ? PAGE_KEYS : SEARCH_KEYS;
    List<Object> words =
        new ArrayList<>(List.of("SCAN", cursor, "MATCH", text.scanPattern(), "COUNT", count));
    if (!type.isEmpty()) {
      words.addAll(List.of("TYPE", type));
    }
    return words.toArray();
  }

  /** TYPE reads a key's value, so it is asked of the first keys only. */
  private static List<ListedKey> withTypes(
      RedisConnection client, int database, List<RespValue> keys) throws IOException {
    List<RespValue> asked = keys.stream().filter(RespValue::isWhole).limit(2L * PAGE_KEYS).toList();
    for (RespValue key : asked) {
      client.send("TYPE", key.prefix());
    }
    List<ListedKey> listed = new ArrayList<>();
    for (RespValue key : keys) {
      String type = asked.contains(key) ? client.receive(new Preview(TYPE_BYTES)).text() : null;
      listed.add(new ListedKey(database, key.bytes(), type));
    }
    return listed;
  }

  /** The keys with siblings, in all databases that the user may select. */
  KeyPage conflicts(Request request) {
    request.visitor().require("RING", "CONFLICTS");
    Permissions permissions = request.visitor().account().permissions();
    long cursor = Parameters.number(request, "cursor", ConflictPage.END);
    Result<ConflictPage> page =
        Waiting.forResult(done -> inspector.list(Database.ALL, cursor, PAGE_KEYS, done));
    Failure failure = page.failure();
    if (failure != null) {
      throw new HttpException(502, Failures.reply(failure).text());
    }
    return new KeyPage(
        page.value().keys().stream()
            .filter(key -> permissions.coverKey(key.bytes()))
            .filter(key -> key.database() == 0 || request.visitor().may("SELECT", key.database()))
            .map(key -> new ListedKey(key.database(), Bytes.cut(key.bytes(), MAX_KEY_BYTES), null))
            .toList(),
        Long.toString(page.value().clientCursor()));
  }
}
