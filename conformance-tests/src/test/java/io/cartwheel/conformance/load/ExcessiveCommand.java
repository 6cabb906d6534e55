package io.cartwheel.conformance.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.rdb.DumpPayload;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A command that passes one limit of the manual, at a node with default settings and 512 MB of
 * heap.
 *
 * @param error a part of the error that it must get
 * @param words made on demand, because many are large
 */
record ExcessiveCommand(String limit, String error, Supplier<String[]> words) {
  static final int MIB = 1 << 20;

  /** A hash with one field of this many letters "a". */
  static final String LONG_FIELD_KEY = "long-field";

  static final int LONG_FIELD_BYTES = 100_000;

  /** A string of 3 KB. */
  static final String TEXT_KEY = "text";

  /** An array of 300,000 numbers. */
  static final String DOCUMENT_KEY = "document";

  /** Holds {@link #largeObject}. */
  static final String OBJECT_KEY = "object";

  private static final String STATE = "half of clients.max-memory";

  static Stream<ExcessiveCommand> all() {
    return Stream.of(values(), documents(), connections(), scripts()).flatMap(List::stream);
  }

  private static List<ExcessiveCommand> values() {
    return List.of(
        of("value", "max-value-size", () -> words("SET", "k", "v".repeat(16 * MIB + 1))),
        of("element", "max-value-size", () -> words("RPUSH", "k", "v".repeat(16 * MIB + 1))),
        of("growing string", "maximum allowed size", () -> words("SETRANGE", "k", 16 * MIB, "v")),
        of("databases", "out of range", () -> words("SELECT", 16)),
        of("LCS", "Insufficient memory", () -> words("LCS", TEXT_KEY, TEXT_KEY)),
        of("Bloom filter", "512 MB", () -> words("BF.RESERVE", "k", 0.01, 500_000_000)),
        of(
            "comparisons of MATCH",
            "MATCH needs more than",
            () -> words("HSCAN", LONG_FIELD_KEY, 0, "MATCH", "*" + "a".repeat(2_000) + "b")),
        of(
            "RESTORE, expanded",
            "may expand to",
            () -> words("RESTORE", "k", 0, listOfCompressedItems())),
        of("RESTORE, elements", "4194304 elements", () -> words("RESTORE", "k", 0, longList())),
        of("RESTORE, intset", "1048576 entries", () -> words("RESTORE", "k", 0, longIntset())),
        of("RESTORE, listpack", "1048576 entries", () -> words("RESTORE", "k", 0, longListpack())),
        of("RESTORE, ziplist", "1048576 entries", () -> words("RESTORE", "k", 0, longZiplist())));
  }

  private static List<ExcessiveCommand> documents() {
    return List.of(
        of(
            "JSON depth",
            "recursion limit",
            () -> words("JSON.SET", "k", "$", "[".repeat(130) + "]".repeat(130))),
        of(
            "JSON number",
            "Number value length",
            () -> words("JSON.SET", "k", "$", "0." + "1".repeat(1_001))),
        of(
            "JSON document",
            "max-value-size",
            () -> words("JSON.SET", DOCUMENT_KEY, "$[:99]", '"' + "v".repeat(MIB) + '"')),
        of(
            "JSON path",
            "path is longer",
            () -> words("JSON.GET", DOCUMENT_KEY, "$." + "a".repeat(70_000))),
        path("JSON filters", "4 nested filters", "$" + "[?@".repeat(5) + "]".repeat(5)),
        path(
            "JSON conditions",
            "32 nested conditions",
            "$[?" + "(".repeat(33) + "@" + ")".repeat(33) + "]"),
        path("JSON regular expression", "1024 characters", "$[?@=~'(a{100}){11}']"),
        of("JSON items", "selects more than", () -> words("JSON.RESP", DOCUMENT_KEY)),
        of("JSON names", "selects more than", () -> words("JSON.OBJKEYS", OBJECT_KEY)),
        of(
            "JSON merged members",
            "selects more than",
            () -> words("JSON.MERGE", OBJECT_KEY, "$", largeObject())),
        of("JSON matches", "selects more than", () -> words("JSON.GET", DOCUMENT_KEY, "$[*]")),
        of(
            "JSON reply",
            "reply would exceed",
            () -> words("JSON.GET", DOCUMENT_KEY, "INDENT", " ".repeat(200), "$")),
        of(
            "JSON work",
            "too much work",
            () -> words("JSON.GET", DOCUMENT_KEY, "$[?(" + "@==1||".repeat(20) + "@==1)]")));
  }

  private static List<ExcessiveCommand> connections() {
    return List.of(
        of(
            "command",
            "command is longer than",
            () -> words("RPUSH", "k", Collections.nCopies(70, "v".repeat(MIB)))),
        of("channels", STATE, () -> words("SUBSCRIBE", numbered("c", 200_000))),
        of("patterns", STATE, () -> words("PSUBSCRIBE", numbered("c", 200_000))),
        of("watched keys", STATE, () -> words("WATCH", numbered("k", 220_000))),
        of(
            "prefixes",
            "at most 1024 prefixes",
            () ->
                words(
                    "CLIENT",
                    "TRACKING",
                    "ON",
                    "BCAST",
                    IntStream.rangeClosed(0, 1_024)
                        .boxed()
                        .flatMap(i -> Stream.of("PREFIX", i + ":"))
                        .toList())),
        of(
            "keys of a blocking command",
            "at most 16384 keys",
            () -> words("BLPOP", numbered("k", 16_385), 0)),
        of(
            "memory of blocked clients",
            "three quarters of clients.max-memory",
            () -> words("BLPOP", numbered("{k}", 170_000), 0)));
  }

  private static List<ExcessiveCommand> scripts() {
    return List.of(
        script(
            "rows of a script",
            "transaction.max-memory",
            "local v = string.rep('v', 2^20) for i = 1, 300 do redis.call('SET', 'row' .. i, v) end"),
        script("processor time", "busy-reply-threshold", "while true do end"),
        script(
            "Lua values",
            "transaction.max-memory",
            "local t = {} for i = 1, 1000 do t[i] = string.rep('v', 2^20) .. i end"),
        script("calls", "20000 nested calls", "local function f() return 1 + f() end return f()"),
        script(
            "calls by libraries",
            "200 nested calls",
            "local function f() return (string.gsub('a', 'a', f)) end return f()"),
        script("syntax levels", "syntax levels", "return " + "(".repeat(201) + 1 + ")".repeat(201)),
        script(
            "tables in JSON",
            "excessive nesting",
            "local t = {} for i = 1, 130 do t = {t} end return cjson.encode(t)"),
        script(
            "tables in a reply",
            "128 nested tables",
            "local t = {} for i = 1, 130 do t = {t} end return t"),
        script(
            "tables in MessagePack",
            "128 nested tables",
            "return #cmsgpack.unpack(string.rep('\\145', 130) .. '\\1')"),
        script(
            "pending choices",
            "200 choices",
            "return string.find(string.rep('a', 300), string.rep('a?', 300))"),
        script("source", "bytes of source", "--" + "x".repeat(256 << 10)),
        script(
            "argument in a script",
            "max-value-size",
            "return redis.call('SET', 'k', string.rep('v', 2^24 + 1))"),
        library("code of a library", "bytes of source", "--" + "x".repeat(256 << 10)),
        library(
            "descriptions of a library",
            "names and descriptions",
            """
            local s = 'd' for i = 1, 18 do s = s .. s end
            redis.register_function{function_name = 'f', callback = function() end, description = s}\
            """),
        library("instructions of a library", "FUNCTION LOAD timeout", "while true do end"),
        library(
            "values of a library",
            "top level of a library",
            "local s = 'v' for i = 1, 25 do s = s .. s end"));
  }

  private static ExcessiveCommand of(String limit, String error, Supplier<String[]> words) {
    return new ExcessiveCommand(limit, error, words);
  }

  private static ExcessiveCommand path(String limit, String error, String path) {
    return of(limit, error, () -> words("JSON.GET", DOCUMENT_KEY, path));
  }

  private static ExcessiveCommand script(String limit, String error, String source) {
    return of(limit, error, () -> words("EVAL", source, 0));
  }

  private static ExcessiveCommand library(String limit, String error, String code) {
    return of(limit, error, () -> words("FUNCTION", "LOAD", library("excessive", code)));
  }

  /** A library with this code before its one function. */
  static String library(String name, String code) {
    return "#!lua name=%s\n%s\nredis.register_function('%s', function() return 1 end)"
        .formatted(name, code, name);
  }

  /** A collection among the words stands for its elements. */
  static String[] words(Object... words) {
    return Stream.of(words)
        .flatMap(word -> word instanceof Collection<?> many ? many.stream() : Stream.of(word))
        .map(Object::toString)
        .toArray(String[]::new);
  }

  static String largeObject() {
    return IntStream.range(0, 270_000)
        .mapToObj("\"%d\":0"::formatted)
        .collect(Collectors.joining(",", "{", "}"));
  }

  static List<String> numbered(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  /**
   * 130 items that each expand to a megabyte: one literal byte, and LZF's longest repeats of it.
   */
  private static String listOfCompressedItems() {
    int items = 130;
    int repeats = MIB / 264 + 1;
    ByteBuffer body = ByteBuffer.allocate(6 + items * (13 + 3 * repeats));
    putLength(body.put((byte) 1), items);
    for (int item = 0; item < items; item++) {
      putLength(putLength(body.put((byte) 0xc3), 2 + 3 * repeats), 1 + 264 * repeats);
      body.put((byte) 0).put((byte) 'v');
      for (int i = 0; i < repeats; i++) {
        body.put((byte) 0xe0).put((byte) 0xff).put((byte) 0);
      }
    }
    return sealed(body);
  }

  private static String longList() {
    int items = 4 * MIB + 1;
    ByteBuffer body = ByteBuffer.allocate(6 + 2 * items);
    putLength(body.put((byte) 1), items);
    for (int item = 0; item < items; item++) {
      body.put((byte) 1).put((byte) 'v');
    }
    return sealed(body);
  }

  private static String longIntset() {
    int entries = MIB + 1;
    ByteBuffer body = ByteBuffer.allocate(14 + Integer.BYTES * entries);
    putLength(body.put((byte) 11), 8 + Integer.BYTES * entries);
    body.putInt(Integer.reverseBytes(Integer.BYTES)).putInt(Integer.reverseBytes(entries));
    IntStream.range(0, entries).forEach(i -> body.putInt(Integer.reverseBytes(i)));
    return sealed(body);
  }

  /** A set whose entries are all the small integer 1, with a header that gives no count. */
  private static String longListpack() {
    int entries = MIB + 1;
    int bytes = 7 + 2 * entries;
    ByteBuffer body = ByteBuffer.allocate(6 + bytes);
    putLength(body.put((byte) 20), bytes).putInt(Integer.reverseBytes(bytes)).putShort((short) -1);
    IntStream.range(0, entries).forEach(_ -> body.put((byte) 1).put((byte) 1));
    return sealed(body.put((byte) 0xff));
  }

  /** A list of the same kind. Each entry begins with the length of the one before. */
  private static String longZiplist() {
    int entries = MIB + 1;
    int bytes = 11 + 2 * entries;
    ByteBuffer body = ByteBuffer.allocate(6 + bytes);
    putLength(body.put((byte) 10), bytes)
        .putInt(Integer.reverseBytes(bytes))
        .putInt(Integer.reverseBytes(bytes - 3))
        .putShort((short) -1);
    IntStream.range(0, entries).forEach(i -> body.put((byte) (i == 0 ? 0 : 2)).put((byte) 0xf2));
    return sealed(body.put((byte) 0xff));
  }

  private static ByteBuffer putLength(ByteBuffer body, int length) {
    return body.put((byte) 0x80).putInt(length);
  }

  private static String sealed(ByteBuffer body) {
    byte[] bytes = new byte[body.position()];
    body.flip().get(bytes);
    return new String(DumpPayload.seal(bytes, 9), ISO_8859_1);
  }

  @Override
  public String toString() {
    return limit;
  }
}
