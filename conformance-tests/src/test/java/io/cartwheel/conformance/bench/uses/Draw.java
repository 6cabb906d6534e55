package io.cartwheel.conformance.bench.uses;

import io.cartwheel.conformance.bench.load.Reply;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Random arguments for one operation.
 *
 * @param scale the option {@code --keys}
 * @param client the number of the client that sends the operation
 * @param previous that client's latest reply
 */
record Draw(Fixture fixture, int scale, int client, Reply previous) {
  static int below(int bound) {
    return ThreadLocalRandom.current().nextInt(bound);
  }

  /** One of the fixture's keys. */
  String key() {
    return fixture.data().key(fixture.size(), below(fixture.data().keys(fixture.size(), scale)));
  }

  /** One of a few keys that the use creates itself. */
  String ownKey(String prefix) {
    return prefix + ":" + below(Size.SMALL.keys(scale));
  }

  /** How many each of the fixture's keys has. */
  int elements() {
    return fixture.size().elements(scale);
  }

  /** A field or member that exists. */
  String element() {
    return Data.element(below(elements()));
  }

  String value() {
    return Data.value(Data.VALUE_BYTES);
  }
}
