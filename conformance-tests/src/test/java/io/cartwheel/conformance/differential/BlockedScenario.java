package io.cartwheel.conformance.differential;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * One client blocks on several keys. Another then fills or deletes some of them, in a transaction
 * or a pipeline, perhaps after a change that must not wake the first. All of that follows from a
 * seed.
 */
@NullMarked
final class BlockedScenario {
  /** The keyspace of half of the scenarios. */
  static final String TRANSACTIONAL = "blocked:";

  /** A client whose wake-up is lost times out before its node would renew its places. */
  private static final int TIMEOUT_SECONDS = 4;

  private enum Kind {
    XREAD,
    XREADGROUP,
    BLPOP,
    BZMPOP
  }

  private final Kind kind;
  private final int protocol;
  private final List<String> keys;
  private final List<String> writes = new ArrayList<>();

  /**
   * Whether the first reply is determined. Redis serves a client after the first command of a
   * pipeline, and a pop on eventual keys of several slots goes key by key.
   */
  private final boolean hasOneOutcome;

  private final boolean endsGroup;

  BlockedScenario(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    this.kind = List.of(Kind.values()).get(random.nextInt(Kind.values().length));
    this.protocol = random.nextInt(2, 4);
    boolean isTransactional = random.nextBoolean();
    boolean isOneSlot = random.nextInt(3) == 0;
    String prefix = (isTransactional ? TRANSACTIONAL : "") + (isOneSlot ? "{" + seed + "}" : seed);
    int count = random.nextInt(10) == 0 ? 150 : random.nextInt(2, 6);
    this.keys = IntStream.range(0, count).mapToObj(i -> prefix + ":" + i).toList();
    this.endsGroup = kind == Kind.XREADGROUP && random.nextInt(3) == 0;
    List<String> changed =
        random
            .ints(0, count)
            .distinct()
            .limit(endsGroup ? 1 : random.nextInt(1, Math.min(count, 3) + 1))
            .mapToObj(keys::get)
            .toList();
    if (random.nextBoolean()) {
      writes.addAll(inVain(keys.get(random.nextInt(count))));
    }
    boolean isTransaction = random.nextBoolean();
    List<String> changes = changed.stream().map(key -> change(key, random)).toList();
    writes.addAll(isTransaction ? transaction(changes) : changes);
    this.hasOneOutcome =
        changed.size() == 1 || (isTransaction && (isStream() || isTransactional || isOneSlot));
  }

  private boolean isStream() {
    return kind == Kind.XREAD || kind == Kind.XREADGROUP;
  }

  private List<String> inVain(String key) {
    return kind == Kind.XREADGROUP
        ? transaction(List.of(adding(key, 1), "XDEL " + key + " 1"))
        : transaction(List.of(adding(key, 1), "DEL " + key));
  }

  private String change(String key, SplittableRandom random) {
    List<String> endings = List.of("DEL %s", "PEXPIRE %s 20", "XGROUP DESTROY %s g");
    return endsGroup
        ? endings.get(random.nextInt(endings.size())).replace("%s", key)
        : adding(key, 2);
  }

  private String adding(String key, int number) {
    return switch (kind) {
      case XREAD, XREADGROUP -> "XADD " + key + " " + number + " f v";
      case BLPOP -> "RPUSH " + key + " " + number;
      case BZMPOP -> "ZADD " + key + " 1 " + number;
    };
  }

  private static List<String> transaction(List<String> commands) {
    List<String> lines = new ArrayList<>(List.of("MULTI"));
    lines.addAll(commands);
    lines.add("EXEC");
    return lines;
  }

  private String reading(double seconds) {
    String named = String.join(" ", keys);
    String ids = String.join(" ", Collections.nCopies(keys.size(), kind == Kind.XREAD ? "$" : ">"));
    String streams = "BLOCK " + Math.round(seconds * 1_000) + " STREAMS " + named + " " + ids;
    return switch (kind) {
      case XREAD -> "XREAD " + streams;
      case XREADGROUP -> "XREADGROUP GROUP g c " + streams;
      case BLPOP -> "BLPOP " + named + " " + seconds;
      case BZMPOP -> "BZMPOP " + seconds + " " + keys.size() + " " + named + " MIN";
    };
  }

  /** Returns what the blocked client gets: its reply, or else all that it can read, in order. */
  List<String> play(int readerPort, int writerPort) throws IOException {
    try (RawClient reader = new RawClient(readerPort);
        RawClient observer = new RawClient(readerPort);
        RawClient writer = new RawClient(writerPort)) {
      if (kind == Kind.XREADGROUP) {
        pipeline(
            writer, keys.stream().map(key -> "XGROUP CREATE " + key + " g 0 MKSTREAM").toList());
      }
      reader.call("HELLO", Integer.toString(protocol));
      String id = reader.ask("CLIENT", "ID").substring(1);
      reader.send(reading(TIMEOUT_SECONDS).split(" "));
      Await.quietly(
          "the client blocks",
          20_000,
          () -> observer.call("CLIENT", "LIST", "ID", id).contains(" flags=b "));
      pipeline(writer, writes);
      String first = reader.read();
      return hasOneOutcome ? List.of(first) : withTheRest(first, reader);
    }
  }

  private static void pipeline(RawClient client, List<String> lines) throws IOException {
    for (String line : lines) {
      client.send(line.split(" "));
    }
    for (String line : lines) {
      String reply = client.read();
      if (reply.startsWith("-")) {
        throw new AssertionError(line + ": " + reply);
      }
    }
  }

  /** The keys from which the client gets something. One that began at {@code $} cannot go on. */
  private List<String> withTheRest(String first, RawClient reader) throws IOException {
    List<String> served = new ArrayList<>(keysIn(first));
    if (kind == Kind.XREAD) {
      return List.of(served.isEmpty() ? first : "some entries");
    }
    for (List<String> more = served; !more.isEmpty(); served.addAll(more)) {
      more = keysIn(reader.call(reading(0.001).split(" ")));
    }
    return served.stream().sorted().toList();
  }

  private List<String> keysIn(String reply) {
    return keys.stream().filter(key -> reply.contains("\r\n" + key + "\r\n")).toList();
  }

  @Override
  public String toString() {
    return reading(TIMEOUT_SECONDS) + " in RESP" + protocol + ", and then " + writes;
  }
}
