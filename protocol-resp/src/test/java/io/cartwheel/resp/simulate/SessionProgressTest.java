package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.cluster.threshold.Thresholds;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.flow.SessionThreshold;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The rule of {@code SessionTurn}: whatever the order of completions, flushes and reads, a client
 * that reads gets every reply, and one that leaves takes its memory along.
 */
@Tag("simulation")
class SessionProgressTest {
  private static final Reply QUEUED = new Reply.Simple("QUEUED");
  private static final int[] VALUE_BYTES = {1, 300, 5_000, 40_000, 150_000};

  /** Slightly more than a page. */
  private static final List<String> ITEMS = Collections.nCopies(2_100, "i");

  private static final Reply ALL_ITEMS = new Reply.Array(ITEMS.stream().map(Reply::bulk).toList());

  @Test
  void everyCommandIsAnswered_inAnyOrderOfEvents() throws IOException {
    Seeds.chosenOr(Tier.size(60, 3_000, 20_000))
        .run("SessionProgressTest", seed -> "seed " + seed, SessionProgressTest::run);
  }

  private static Simulation.Report run(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Thresholds<SessionThreshold> thresholds = SessionThreshold.STANDARD;
    for (SessionThreshold name : SessionThreshold.values()) {
      if (random.nextInt(3) == 0) {
        thresholds = thresholds.with(name, Math.max(1, name.standard() >> random.nextInt(3, 9)));
      }
    }
    LoneFrontEnd node = new LoneFrontEnd(seed, thresholds);
    node.config.clientsMaxMemoryBytes = random.nextBoolean() ? 128 << 20 : 4 << 20;
    LoneFrontEnd.Client loader = node.connect();
    IntStream.range(0, VALUE_BYTES.length)
        .forEach(i -> loader.add(Reply.OK, "SET", "v" + i, value(i)));
    loader.add(Reply.integer(ITEMS.size()), "RPUSH", "list", ITEMS).send();
    node.awaitReplies();

    List<Model> models = new ArrayList<>();
    for (int i = random.nextInt(1, 4); i > 0; i--) {
      models.add(new Model(node, "client" + i));
    }
    for (int round = 0; round < 6; round++) {
      models.forEach(Model::sendPipeline);
      node.awaitReplies();
      models.forEach(model -> assertTrue(model.client.isAnswered(), "closed: " + model.client));
    }
    models.forEach(Model::sendPipeline);
    node.time.advanceMillis(random.nextInt(20));
    node.close();
    return new Simulation.Report(node.time.trace(), Map.of("clients", (long) models.size()));
  }

  private static String value(int index) {
    return Integer.toString(index).repeat(VALUE_BYTES[index]);
  }

  /** One client. It writes only keys of its own, so it knows each reply. */
  private static final class Model {
    private final LoneFrontEnd.Client client;
    private final SplittableRandom random;
    private final String key;
    private Reply value = Reply.NULL;
    private long counter;

    Model(LoneFrontEnd node, String key) {
      this.random = node.random;
      this.key = key;
      long nanosPerByte = random.nextBoolean() ? 0 : random.nextLong(200);
      this.client =
          node.connect(
              2_048 << random.nextInt(10),
              random.nextBoolean(),
              bytes -> random.nextLong(1 + bytes * nanosPerByte));
    }

    void sendPipeline() {
      // Many pipelines are short, because a later command would mend a lost wake-up.
      for (int left = random.nextInt(1, random.nextBoolean() ? 4 : 25); left > 0; left--) {
        addCommands();
      }
      client.send();
    }

    private void addCommands() {
      int index = random.nextInt(VALUE_BYTES.length);
      String stored = "v" + index;
      Reply storedValue = Reply.bulk(value(index));
      switch (random.nextInt(12)) {
        case 0, 1 -> client.add(storedValue, "GET", stored);
        case 2 -> client.add(storedValue, "GET", stored).add(Reply.integer(0), "PERSIST", stored);
        case 3, 4 -> client.add(ALL_ITEMS, "LRANGE", "list", 0, -1);
        case 5 -> {
          int count = random.nextInt(2, 6);
          Reply values = new Reply.Array(Collections.nCopies(count, storedValue));
          client.add(values, "MGET", Collections.nCopies(count, stored));
        }
        case 6 -> {
          client.add(value, "GETSET", key, value(index));
          value = storedValue;
        }
        case 7 -> client.add(value, "GET", key);
        case 8 -> client.add(Reply.integer(++counter), "INCR", key + ":counter");
        case 9 ->
            client
                .add(Reply.OK, "MULTI")
                .add(QUEUED, "GET", stored)
                .add(new Reply.Array(List.of(storedValue)), "EXEC");
        case 10 -> client.add(Reply.integer(0), "PUBLISH", "news", key);
        default -> client.add(new Reply.Simple("PONG"), "PING");
      }
    }
  }
}
