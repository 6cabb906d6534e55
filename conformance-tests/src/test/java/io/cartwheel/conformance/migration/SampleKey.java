package io.cartwheel.conformance.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.resp.command.type.CollectionType;
import io.cartwheel.resp.command.type.DataType;
import io.cartwheel.resp.command.type.DataTypes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A key of a registered type, which is written and read by that type's own commands. */
record SampleKey(DataType type, String name, int elements) {
  private static final String EXPIRY = "4102444800000";

  /** With the padding, so many elements are read in pages and written in several steps. */
  private static final int MANY = 1_500;

  private static final String PADDING = "x".repeat(800);

  /** In these commands, KEY is the key, NUMBER counts from 1, and TEXT is unique. */
  private record Recipe(String add, String read) {}

  private Recipe recipe() {
    return switch (type.keyType()) {
      case STRING -> new Recipe("APPEND KEY TEXT", "GET KEY");
      case JSON -> new Recipe("JSON.MERGE KEY $ {\"TEXT\":[NUMBER.5]}", "JSON.GET KEY");
      case SET -> new Recipe("SADD KEY TEXT", "SORT_RO KEY ALPHA");
      case HASH -> new Recipe("HSET KEY TEXT NUMBER", "HGETALL KEY");
      case SORTED_SET -> new Recipe("ZADD KEY NUMBER.5 TEXT", "ZRANGE KEY 0 -1 WITHSCORES");
      case LIST -> new Recipe("LPUSH KEY TEXT", "LRANGE KEY 0 -1");
      case STREAM -> new Recipe("XADD KEY NUMBER-1 field TEXT", "XRANGE KEY - +");
      // The large one has several layers, and more bytes than one RESTORE of a migration takes.
      case BLOOM -> new Recipe("BF.INSERT KEY CAPACITY 1000 EXPANSION 1000 ITEMS TEXT", "DUMP KEY");
    };
  }

  /** A small key of each type, and a large one of each type with elements. */
  static List<SampleKey> all() {
    List<SampleKey> all = new ArrayList<>();
    for (DataType type : DataTypes.ALL) {
      all.add(new SampleKey(type, "small:" + type.name(), 3));
      if (type instanceof CollectionType) {
        all.add(new SampleKey(type, "large:" + type.name(), MANY));
      }
    }
    return all;
  }

  SampleKey named(String other) {
    return new SampleKey(type, other, elements);
  }

  void create(TestNode node) throws IOException {
    add(node, 1, elements);
    assertEquals(":1", node.ask("PEXPIREAT", name, EXPIRY));
  }

  /** Adds one more element than {@link #create} has. */
  void change(TestNode node) throws IOException {
    add(node, elements + 1, elements + 1);
  }

  private void add(TestNode node, int first, int last) throws IOException {
    try (RawClient client = node.connect(60_000)) {
      for (int number = first; number <= last; number++) {
        client.send(words(recipe().add, number));
      }
      for (int number = first; number <= last; number++) {
        String reply = client.read();
        assertFalse(reply.startsWith("-"), reply);
      }
    }
  }

  /** The value and the expiry; fails unless the key exists with its type. */
  String read(TestNode node) {
    assertEquals("+" + type.name(), node.ask("TYPE", name), name);
    String value = node.ask(words(recipe().read, 0));
    assertFalse(value.startsWith("-"), value);
    return value.replace(PADDING, "...") + " expires " + node.ask("PEXPIRETIME", name);
  }

  private String[] words(String command, int number) {
    return command
        .replace("KEY", name)
        .replace("TEXT", "eNUMBER" + (elements == MANY ? PADDING : ""))
        .replace("NUMBER", Integer.toString(number))
        .split(" ", -1);
  }

  @Override
  public String toString() {
    return name;
  }
}
