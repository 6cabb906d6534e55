package io.cartwheel.conformance.bench.uses;

import static io.cartwheel.conformance.bench.load.Step.STATUS;
import static io.cartwheel.conformance.bench.load.Step.atLeast;
import static io.cartwheel.conformance.bench.load.Step.bytes;
import static io.cartwheel.conformance.bench.load.Step.read;
import static io.cartwheel.conformance.bench.load.Step.values;
import static io.cartwheel.conformance.bench.load.Step.write;
import static io.cartwheel.conformance.bench.uses.Data.BLOB_BYTES;
import static io.cartwheel.conformance.bench.uses.Data.VALUE_BYTES;

import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.OperationLoop;
import io.cartwheel.conformance.bench.load.Step;
import io.cartwheel.conformance.bench.load.Workload;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** All uses. Each leaves its fixture about as large as it was, so their order does not matter. */
public final class Uses {
  /** For commands that pass over many keys or move much data, and would only queue up. */
  public static final int FEW_CLIENTS = 4;

  private static final int MANY_CLIENTS = Capacity.CONNECTIONS;
  private static final int TEN = 10;
  private static final int KEYS_PER_PREFIX = 100;
  private static final int SHORT_BYTES = 16;
  private static final Fixture NO_FIXTURE = new Fixture(Data.NONE, Size.SMALL);

  private static final String TRANSFER =
      "return {redis.call('DECRBY', KEYS[1], ARGV[1]), redis.call('INCRBY', KEYS[2], ARGV[1])}";

  /** The batches of an operation. Each is a round trip. */
  private interface Operation {
    List<List<Step>> batches(Draw draw);
  }

  private Uses() {}

  public static List<Use> all() {
    return Stream.of(strings(), keyspace(), atomics(), deliveries(), collections(), packedTypes())
        .flatMap(List::stream)
        .toList();
  }

  /** What {@link #named} accepts. */
  public static List<String> names() {
    return all().stream().flatMap(use -> Stream.of(use.family(), use.name())).distinct().toList();
  }

  /** A name without a size stands for both sizes. */
  public static List<Use> named(List<String> names) {
    return all().stream()
        .filter(use -> names.contains(use.name()) || names.contains(use.family()))
        .toList();
  }

  /** The use {@code set}, with any number of clients. */
  public static Use set(int clients) {
    return one(
        "set",
        "SET",
        Data.STRING,
        clients,
        draw -> batch(write(STATUS, "SET", draw.key(), draw.value())));
  }

  private static List<Use> strings() {
    return List.of(
        set(MANY_CLIENTS),
        one(
            "get",
            "GET",
            Data.STRING,
            MANY_CLIENTS,
            draw -> batch(read(bytes(VALUE_BYTES), "GET", draw.key()))),
        one(
            "set-100kb",
            "SET",
            Data.BLOB,
            FEW_CLIENTS,
            draw -> batch(write(STATUS, "SET", draw.key(), Data.value(BLOB_BYTES)))),
        one(
            "get-100kb",
            "GET",
            Data.BLOB,
            FEW_CLIENTS,
            draw -> batch(read(bytes(BLOB_BYTES), "GET", draw.key()))),
        one(
            "mset",
            "MSET of ten",
            Data.STRING,
            MANY_CLIENTS,
            draw ->
                batch(write(STATUS, tenTimes("MSET", () -> Stream.of(draw.key(), draw.value()))))),
        one(
            "mget",
            "MGET of ten",
            Data.STRING,
            MANY_CLIENTS,
            draw -> batch(read(values(TEN), tenTimes("MGET", () -> Stream.of(draw.key()))))),
        one(
            "set-ex",
            "SET EX",
            Data.NONE,
            MANY_CLIENTS,
            draw ->
                batch(write(STATUS, "SET", draw.ownKey("session"), draw.value(), "EX", "3600"))),
        one("expire", "EXPIRE, TTL, PERSIST", Data.STRING, MANY_CLIENTS, Uses::expire));
  }

  /** Another client may have persisted the key meanwhile, so its TTL may be -1. */
  private static List<List<Step>> expire(Draw draw) {
    String key = draw.key();
    return batch(
        write(atLeast(1), "EXPIRE", key, "86400"),
        read(atLeast(-1), "TTL", key),
        write(atLeast(0), "PERSIST", key));
  }

  private static List<Use> keyspace() {
    return List.of(
        one("scan", "SCAN COUNT 100", Data.STRING, FEW_CLIENTS, Uses::nextPage),
        one("keys", "KEYS prefix*", Data.STRING, FEW_CLIENTS, Uses::keysOfAPrefix),
        // Kvrocks answers with the result of its latest DBSIZE SCAN, which is 0 at first.
        one("dbsize", "DBSIZE", Data.STRING, FEW_CLIENTS, _ -> batch(read(atLeast(0), "DBSIZE"))));
  }

  private static List<List<Step>> nextPage(Draw draw) {
    String cursor = draw.previous().firstText();
    return batch(
        read(
            reply -> !reply.firstText().isEmpty(),
            "SCAN",
            cursor.isEmpty() ? "0" : cursor,
            "COUNT",
            "100"));
  }

  /** The names of a hundred strings in a row differ only in their last two digits. */
  private static List<List<Step>> keysOfAPrefix(Draw draw) {
    int first = Draw.below(draw.scale()) / KEYS_PER_PREFIX * KEYS_PER_PREFIX;
    String key = Workload.key(first);
    int matches = Math.min(KEYS_PER_PREFIX, draw.scale() - first);
    return batch(read(values(matches), "KEYS", key.substring(0, key.length() - 2) + "*"));
  }

  private static List<Use> atomics() {
    return List.of(
        one(
            "incr",
            "INCR",
            Data.NONE,
            MANY_CLIENTS,
            draw -> batch(write(atLeast(1), "INCR", draw.ownKey("counter")))),
        one(
            "incr-hot",
            "INCR of one key",
            Data.NONE,
            MANY_CLIENTS,
            _ -> batch(write(atLeast(1), "INCR", "counter"))),
        one(
            "script",
            "EVAL on two keys",
            Data.NONE,
            MANY_CLIENTS,
            draw ->
                batch(
                    write(
                        values(2),
                        "EVAL",
                        TRANSFER,
                        "2",
                        draw.ownKey("debit"),
                        draw.ownKey("credit"),
                        "5"))),
        one("multi", "MULTI of INCR, EXPIRE", Data.NONE, MANY_CLIENTS, Uses::multi),
        one("watch", "WATCH, GET; MULTI of SET", Data.NONE, MANY_CLIENTS, Uses::checkAndSet));
  }

  private static List<List<Step>> multi(Draw draw) {
    String key = draw.ownKey("limit");
    return batch(
        read(STATUS, "MULTI"),
        read(STATUS, "INCR", key),
        read(STATUS, "EXPIRE", key, "3600"),
        write(values(2).and(atLeast(1)), "EXEC"));
  }

  /** Each client has a key of its own, so an aborted transaction is a failure. */
  private static List<List<Step>> checkAndSet(Draw draw) {
    String key = "watched:" + draw.client();
    return List.of(
        List.of(read(STATUS, "WATCH", key), read(reply -> reply.values() <= 1, "GET", key)),
        List.of(
            read(STATUS, "MULTI"), read(STATUS, "SET", key, draw.value()), write(STATUS, "EXEC")));
  }

  private static List<Use> deliveries() {
    return List.of(
        new Use(
            "brpop-wake",
            "brpop-wake",
            "LPUSH wakes BRPOP",
            NO_FIXTURE,
            (target, _, millis) -> Deliveries.wakeBrpop(target, millis)),
        new Use(
            "publish",
            "publish",
            "PUBLISH to a subscriber",
            NO_FIXTURE,
            (target, _, millis) -> Deliveries.publish(target, VALUE_BYTES, millis)));
  }

  private static List<Use> collections() {
    return Stream.of(
            both(
                "hset",
                "HSET",
                Data.HASH,
                draw -> batch(write(atLeast(0), "HSET", draw.key(), draw.element(), draw.value()))),
            both(
                "hget",
                "HGET",
                Data.HASH,
                draw -> batch(read(bytes(VALUE_BYTES), "HGET", draw.key(), draw.element()))),
            both("push-pop", "RPUSH, LPOP", Data.LIST, Uses::pushAndPop),
            both("lrange", "LRANGE of ten", Data.LIST, draw -> range("LRANGE", draw)),
            both("sadd", "SADD, SISMEMBER, SREM", Data.SET, Uses::addAndRemove),
            both("zadd", "ZADD", Data.ZSET, Uses::rescore),
            both("zrange", "ZRANGE of ten", Data.ZSET, draw -> range("ZRANGE", draw)),
            both("xadd", "XADD MAXLEN, XREVRANGE", Data.STREAM, Uses::appendAndRead))
        .flatMap(List::stream)
        .toList();
  }

  private static List<List<Step>> pushAndPop(Draw draw) {
    String key = draw.key();
    return batch(
        write(atLeast(draw.elements() + 1L), "RPUSH", key, draw.value()),
        write(bytes(VALUE_BYTES), "LPOP", key));
  }

  /** Ten elements from a random rank on. */
  private static List<List<Step>> range(String command, Draw draw) {
    int first = Draw.below(draw.elements() - TEN + 1);
    return batch(
        read(
            values(TEN),
            command,
            draw.key(),
            Integer.toString(first),
            Integer.toString(first + TEN - 1)));
  }

  private static List<List<Step>> addAndRemove(Draw draw) {
    String key = draw.key();
    String member = Data.value(SHORT_BYTES);
    return batch(
        write(atLeast(1), "SADD", key, member),
        read(atLeast(1), "SISMEMBER", key, draw.element()),
        write(atLeast(1), "SREM", key, member));
  }

  private static List<List<Step>> rescore(Draw draw) {
    String score = Integer.toString(Draw.below(Integer.MAX_VALUE));
    return batch(write(atLeast(0), "ZADD", draw.key(), score, draw.element()));
  }

  private static List<List<Step>> appendAndRead(Draw draw) {
    String key = draw.key();
    String length = Integer.toString(draw.elements());
    return batch(
        write(values(1), "XADD", key, "MAXLEN", length, "*", "field", draw.value()),
        read(bytes(VALUE_BYTES), "XREVRANGE", key, "+", "-", "COUNT", "1"));
  }

  /** Types that Redis keeps as one value. */
  private static List<Use> packedTypes() {
    return Stream.of(
            both(
                "json-set",
                "JSON.SET of a field",
                Data.JSON,
                draw ->
                    batch(write(STATUS, "JSON.SET", draw.key(), jsonPath(draw), Data.jsonValue()))),
            both(
                "json-get",
                "JSON.GET of a field",
                Data.JSON,
                draw -> batch(read(bytes(VALUE_BYTES), "JSON.GET", draw.key(), jsonPath(draw)))),
            both("setbit", "SETBIT", Data.BITMAP, Uses::setBit),
            both(
                "bitcount",
                "BITCOUNT",
                Data.BITMAP,
                draw -> batch(read(atLeast(0), "BITCOUNT", draw.key()))),
            both("pfadd", "PFADD, PFCOUNT", Data.HYPERLOGLOG, Uses::addAndCount))
        .flatMap(List::stream)
        .toList();
  }

  private static String jsonPath(Draw draw) {
    return "$." + Data.element(Draw.below(Data.jsonFields(draw.elements())));
  }

  private static List<List<Step>> setBit(Draw draw) {
    long offset =
        ThreadLocalRandom.current().nextLong((long) draw.elements() * Data.BITS_PER_ELEMENT);
    return batch(
        write(
            atLeast(0),
            "SETBIT",
            draw.key(),
            Long.toString(offset),
            Integer.toString(Draw.below(2))));
  }

  /** The elements come from a bounded range, so that a small HyperLogLog stays sparse. */
  private static List<List<Step>> addAndCount(Draw draw) {
    String key = draw.key();
    return batch(
        write(atLeast(0), "PFADD", key, draw.element() + "-" + Draw.below(TEN)),
        read(atLeast(1), "PFCOUNT", key));
  }

  private static List<List<Step>> batch(Step... steps) {
    return List.of(List.of(steps));
  }

  private static String[] tenTimes(String command, Supplier<Stream<String>> arguments) {
    return Stream.concat(
            Stream.of(command), Stream.generate(arguments).limit(TEN).flatMap(words -> words))
        .toArray(String[]::new);
  }

  private static Use one(
      String name, String commands, Data data, int clients, Operation operation) {
    Fixture fixture = new Fixture(data, Size.SMALL);
    return new Use(name, name, commands, fixture, driver(fixture, clients, operation));
  }

  /** The use on small keys, and on a large one. */
  private static List<Use> both(String family, String commands, Data data, Operation operation) {
    return Stream.of(Size.values())
        .map(size -> {
          Fixture fixture = new Fixture(data, size);
          return new Use(
              family + "-" + size.word(),
              family,
              commands,
              fixture,
              driver(fixture, MANY_CLIENTS, operation));
        })
        .toList();
  }

  private static Use.Driver driver(Fixture fixture, int clients, Operation operation) {
    return (target, scale, millis) ->
        OperationLoop.run(
            target,
            clients,
            (client, previous) -> operation.batches(new Draw(fixture, scale, client, previous)),
            millis);
  }
}
