package io.cartwheel.server.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.http.Request;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads a key of any type: the siblings of a string or a JSON document, or one page of a
 * collection.
 */
final class KeyContents {
  private static final int MAX_VALUE_BYTES = 64 << 10;
  private static final int MAX_ELEMENT_BYTES = 2 << 10;
  private static final int PAGE_ELEMENTS = 100;
  private static final String FIRST_PAGE = "0";

  private final RespPort port;

  /**
   * @param timeMillis when it was written; null if the key changed while it was read
   */
  record Sibling(Bytes value, @Nullable Long timeMillis) {}

  /**
   * @param ttlMillis negative if it does not expire
   * @param size bytes of a string, or elements of a collection
   * @param token of a string
   * @param cursor of the next page of rows; null after the last
   */
  record Contents(
      String type,
      long ttlMillis,
      long size,
      @Nullable String token,
      List<Sibling> siblings,
      List<String> columns,
      List<List<Bytes>> rows,
      @Nullable String cursor) {}

  private record Page(
      long size, List<String> columns, List<List<Bytes>> rows, @Nullable String cursor) {}

  KeyContents(RespPort port) {
    this.port = port;
  }

  Contents read(Request request) {
    Key key = Parameters.key(request);
    return port.use(
        request,
        key.database(),
        client -> {
          String type = Preview.whole(client, "TYPE", key.bytes()).text();
          long ttl = Preview.whole(client, "PTTL", key.bytes()).number();
          if (type.equals("string") || type.equals(ValueKind.JSON.text())) {
            return siblings(client, type, key.bytes(), ttl);
          }
          Page page = page(client, type, key.bytes(), request);
          return new Contents(
              type, ttl, page.size, null, List.of(), page.columns, page.rows, page.cursor);
        });
  }

  private static Contents siblings(RedisConnection client, String type, byte[] key, long ttl)
      throws IOException {
    List<RespValue> reply =
        new Preview(MAX_VALUE_BYTES)
            .call(client, type.equals("string") ? "GET" : "JSON.GET", key, "CONTEXT")
            .items();
    List<RespValue> values = reply.subList(1, reply.size());
    List<Long> times = values.size() > 1 ? writeTimes(client, key, values) : List.of();
    List<Sibling> siblings = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      siblings.add(new Sibling(values.get(i).bytes(), times.isEmpty() ? null : times.get(i)));
    }
    long size = values.stream().mapToLong(RespValue::length).sum();
    return new Contents(type, ttl, size, reply.get(0).text(), siblings, List.of(), List.of(), null);
  }

  /** RING EXPLAIN lists the versions in the order of GET. Empty if they do not match the values. */
  private static List<Long> writeTimes(RedisConnection client, byte[] key, List<RespValue> values)
      throws IOException {
    List<Map<String, String>> versions =
        Preview.whole(client, "RING", "EXPLAIN", key)
            .text()
            .lines()
            .skip(1)
            .map(Pairs::parse)
            .toList();
    List<String> lengths = values.stream().map(value -> Integer.toString(value.length())).toList();
    if (!lengths.equals(versions.stream().map(version -> version.get("bytes")).toList())) {
      return List.of();
    }
    return versions.stream().map(one -> Instant.parse(one.get("time")).toEpochMilli()).toList();
  }

  private static Page page(RedisConnection client, String type, byte[] key, Request request)
      throws IOException {
    String cursor = request.parameter("cursor", FIRST_PAGE);
    return switch (type) {
      case "hash" -> scan(client, "HLEN", "HSCAN", key, cursor, List.of("Field", "Value"));
      case "set" -> scan(client, "SCARD", "SSCAN", key, cursor, List.of("Member"));
      case "list" -> list(client, key, Parameters.number(request, "cursor", Long.MAX_VALUE));
      case "zset" -> sortedSet(client, key, Parameters.number(request, "cursor", Long.MAX_VALUE));
      case "stream" -> stream(client, key, cursor);
      default -> new Page(0, List.of(), List.of(), null);
    };
  }

  private static Page scan(
      RedisConnection client,
      String countCommand,
      String scanCommand,
      byte[] key,
      String cursor,
      List<String> columns)
      throws IOException {
    long size = Preview.whole(client, countCommand, key).number();
    RespValue reply =
        new Preview(MAX_ELEMENT_BYTES)
            .call(client, scanCommand, key, cursor, "COUNT", PAGE_ELEMENTS);
    String next = reply.item(0).text();
    return new Page(
        size, columns, rows(reply.item(1), columns.size()), next.equals(FIRST_PAGE) ? null : next);
  }

  private static Page list(RedisConnection client, byte[] key, long from) throws IOException {
    long size = Preview.whole(client, "LLEN", key).number();
    long to = from + PAGE_ELEMENTS;
    List<List<Bytes>> rows = new ArrayList<>();
    for (RespValue item :
        new Preview(MAX_ELEMENT_BYTES).call(client, "LRANGE", key, from, to - 1).items()) {
      byte[] index = Long.toString(from + rows.size()).getBytes(ISO_8859_1);
      rows.add(List.of(Bytes.of(index, index.length), item.bytes()));
    }
    return new Page(size, List.of("Index", "Item"), rows, to < size ? Long.toString(to) : null);
  }

  private static Page sortedSet(RedisConnection client, byte[] key, long from) throws IOException {
    long size = Preview.whole(client, "ZCARD", key).number();
    long to = from + PAGE_ELEMENTS;
    RespValue reply =
        new Preview(MAX_ELEMENT_BYTES).call(client, "ZRANGE", key, from, to - 1, "WITHSCORES");
    return new Page(
        size, List.of("Member", "Score"), rows(reply, 2), to < size ? Long.toString(to) : null);
  }

  /** One row for each field of each entry. */
  private static Page stream(RedisConnection client, byte[] key, String cursor) throws IOException {
    long size = Preview.whole(client, "XLEN", key).number();
    String from = cursor.equals(FIRST_PAGE) ? "-" : "(" + cursor;
    Preview page = new Preview(MAX_ELEMENT_BYTES);
    List<RespValue> entries =
        page.call(client, "XRANGE", key, from, "+", "COUNT", PAGE_ELEMENTS).items();
    List<List<Bytes>> rows = new ArrayList<>();
    String last = null;
    for (RespValue entry : entries) {
      // The client may have dropped the end of a very long reply.
      if (entry.items().size() == 2) {
        last = entry.item(0).text();
        for (List<Bytes> field : rows(entry.item(1), 2)) {
          rows.add(List.of(entry.item(0).bytes(), field.get(0), field.get(1)));
        }
      }
    }
    boolean isAll = entries.size() < PAGE_ELEMENTS && !page.hasDroppedItems();
    return new Page(size, List.of("ID", "Field", "Value"), rows, isAll ? null : last);
  }

  private static List<List<Bytes>> rows(RespValue array, int width) {
    List<List<Bytes>> rows = new ArrayList<>();
    for (int i = 0; i + width <= array.items().size(); i += width) {
      rows.add(array.items().subList(i, i + width).stream().map(RespValue::bytes).toList());
    }
    return rows;
  }
}
