package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.conformance.kit.RawClient;
import java.io.IOException;

/** A key of each type that is read in several pages, and written in several batches. */
enum LargeKey {
  LIST("LLEN", "RPUSH %s %s"),
  SET("SCARD", "SADD %s %s"),
  ZSET("ZCARD", "ZADD %s 1 %s"),
  HASH("HLEN", "HSET %s %s 1"),
  STREAM("XLEN", "XADD %s * f %s");

  static final int ELEMENTS = 2_200;
  private static final String PADDING = "x".repeat(1_200);

  private final String sizeCommand;
  private final String addCommand;

  LargeKey(String sizeCommand, String addCommand) {
    this.sizeCommand = sizeCommand;
    this.addCommand = addCommand;
  }

  void fill(int port, String key) throws IOException {
    try (RawClient client = new RawClient(port, 60_000)) {
      for (int i = 0; i < ELEMENTS; i++) {
        client.send(add(key, i + PADDING).split(" "));
      }
      for (int i = 0; i < ELEMENTS; i++) {
        String reply = client.read();
        assertFalse(reply.startsWith("-"), reply);
      }
    }
  }

  /** The command that adds an element. */
  String add(String key, String element) {
    return addCommand.formatted(key, element);
  }

  long size(int port, String key) throws IOException {
    return Long.parseLong(ask(port, sizeCommand + " " + key).substring(1));
  }
}
