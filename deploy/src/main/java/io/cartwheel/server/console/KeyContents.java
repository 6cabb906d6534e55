package io.cartwheel.server.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.MergeRule;
import io.cartwheel.resp.command.type.CollectionType;
import io.cartwheel.resp.command.type.DataType;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.command.type.ValueType;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.http.Request;
import io.cartwheel.server.http.Visitor;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads a key of any type: the siblings of a single value, or one page of a collection. */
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
   * @param nouns for one element and for several; null unless it is a collection
   * @param showsFirst whether clients see only the first of its siblings
   * @param token of a string
   * @param merge null unless it is a string
   * @param rowTtlMillis for each row of a hash, negative if it does not expire; else empty
   * @param cursor of the next page of rows; null after the last
   */
  record Contents(
      String type,
      long ttlMillis,
      long size,
      @Nullable List<String> nouns,
      boolean showsFirst,
      @Nullable String token,
      Merge.@Nullable Offer merge,
      List<Sibling> siblings,
      List<String> columns,
      List<List<Bytes>> rows,
      List<Long> rowTtlMillis,
      @Nullable String cursor) {}

  private record Page(List<List<Bytes>> rows, @Nullable String cursor) {}

  KeyContents(RespPort port) {
    this.port = port;
  }

  Contents read(Request request) {
    Key key = Parameters.key(request);
    return port.use(
        request,
        key.database(),
        client -> {
          String name = Preview.whole(client, "TYPE", key.bytes()).text();
          ValueKind kind = ValueKind.named(name);
          Merge.Offer merge =
              kind == ValueKind.STRING ? Merge.offer(client, request.visitor(), key.bytes()) : null;
          long ttl = Preview.whole(client, "PTTL", key.bytes()).number();
          DataType type = DataTypes.of(kind);
          if (type instanceof ValueType single) {
            return siblings(client, single, key.bytes(), ttl, merge);
          } else if (type instanceof CollectionType collection) {
            return elements(client, collection, key.bytes(), ttl, request);
          }
          return new Contents(
              name, ttl, 0, null, false, null, null, List.of(), List.of(), List.of(), List.of(),
              null);
        });
  }

  private static Contents siblings(
      RedisConnection client, ValueType type, byte[] key, long ttl, Merge.@Nullable Offer merge)
      throws IOException {
    List<RespValue> reply =
        new Preview(MAX_VALUE_BYTES).call(client, type.readCommand(), key, "CONTEXT").items();
    List<RespValue> values = reply.subList(1, reply.size());
    List<Long> times = values.size() > 1 ? writeTimes(client, key, values) : List.of();
    List<Sibling> siblings = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      siblings.add(new Sibling(values.get(i).bytes(), times.isEmpty() ? null : times.get(i)));
    }
    long size = values.stream().mapToLong(RespValue::length).sum();
    boolean showsFirst = type.keyType().mergeRule() == MergeRule.LATEST;
    String token = reply.get(0).text();
    return new Contents(
        type.name(),
        ttl,
        size,
        null,
        showsFirst,
        token,
        merge,
        siblings,
        List.of(),
        List.of(),
        List.of(),
        null);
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

  private static Contents elements(
      RedisConnection client, CollectionType type, byte[] key, long ttl, Request request)
      throws IOException {
    long size = Preview.whole(client, type.clientCommands().count(), key).number();
    CollectionType.ConsoleView view = type.view();
    String cursor = request.parameter("cursor", FIRST_PAGE);
    Page page =
        switch (view.paging()) {
          case CURSOR -> scan(client, type, key, cursor);
          case INDEX, RANK ->
              range(client, type, key, Parameters.number(request, "cursor", Long.MAX_VALUE), size);
          case ENTRY_ID -> entries(client, type, key, cursor);
          case PROPERTIES -> properties(client, type, key);
        };
    List<String> nouns = List.of(view.noun(), view.plural());
    return new Contents(
        type.name(),
        ttl,
        size,
        nouns,
        false,
        null,
        null,
        List.of(),
        view.columns(),
        page.rows,
        type.rdbKind() == ValueKind.HASH
            ? fieldTtls(client, request.visitor(), key, page.rows)
            : List.of(),
        page.cursor);
  }

  /** Empty if the user may not ask. A field whose name is cut counts as one without an expiry. */
  private static List<Long> fieldTtls(
      RedisConnection client, Visitor visitor, byte[] key, List<List<Bytes>> rows)
      throws IOException {
    List<Object> words = new ArrayList<>(List.of("HPTTL", key, "FIELDS", rows.size()));
    rows.forEach(row -> words.add(row.getFirst().prefix()));
    if (rows.isEmpty() || !visitor.may(words.toArray())) {
      return List.of();
    }
    List<RespValue> ttls = Preview.whole(client, words.toArray()).items();
    return IntStream.range(0, ttls.size())
        .mapToObj(i -> rows.get(i).getFirst().isWhole() ? ttls.get(i).number() : -1)
        .toList();
  }

  private static Page scan(RedisConnection client, CollectionType type, byte[] key, String cursor)
      throws IOException {
    RespValue reply =
        new Preview(MAX_ELEMENT_BYTES)
            .call(client, type.clientCommands().page(), key, cursor, "COUNT", PAGE_ELEMENTS);
    String next = reply.item(0).text();
    return new Page(
        rows(reply.item(1), type.view().columns().size()), next.equals(FIRST_PAGE) ? null : next);
  }

  private static Page range(
      RedisConnection client, CollectionType type, byte[] key, long from, long size)
      throws IOException {
    String command = type.clientCommands().page();
    long to = from + PAGE_ELEMENTS;
    String next = to < size ? Long.toString(to) : null;
    Preview page = new Preview(MAX_ELEMENT_BYTES);
    if (type.view().paging() == CollectionType.Paging.RANK) {
      return new Page(rows(page.call(client, command, key, from, to - 1, "WITHSCORES"), 2), next);
    }
    List<List<Bytes>> rows = new ArrayList<>();
    for (RespValue item : page.call(client, command, key, from, to - 1).items()) {
      byte[] index = Long.toString(from + rows.size()).getBytes(ISO_8859_1);
      rows.add(List.of(Bytes.of(index, index.length), item.bytes()));
    }
    return new Page(rows, next);
  }

  /** One row for each field of each entry. */
  private static Page entries(
      RedisConnection client, CollectionType type, byte[] key, String cursor) throws IOException {
    String from = cursor.equals(FIRST_PAGE) ? "-" : "(" + cursor;
    Preview page = new Preview(MAX_ELEMENT_BYTES);
    List<RespValue> entries =
        page.call(client, type.clientCommands().page(), key, from, "+", "COUNT", PAGE_ELEMENTS)
            .items();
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
    return new Page(rows, isAll ? null : last);
  }

  private static Page properties(RedisConnection client, CollectionType type, byte[] key)
      throws IOException {
    return new Page(rows(Preview.whole(client, type.clientCommands().page(), key), 2), null);
  }

  private static List<List<Bytes>> rows(RespValue array, int width) {
    List<List<Bytes>> rows = new ArrayList<>();
    for (int i = 0; i + width <= array.items().size(); i += width) {
      rows.add(array.items().subList(i, i + width).stream().map(RespValue::bytes).toList());
    }
    return rows;
  }
}
