package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Dynamo's shopping carts, which some clients fill with a token and others with plain commands. No
 * cart may lose an item. A script also counts orders, in a key that must keep its level's promises.
 */
final class CartWorkload implements Workload {
  static final String PREFIX = "cart:";

  private static final int ITEMS_PER_CART = 12;

  /** The cart refuses a plain write while it has siblings. */
  private static final String ORDER =
      """
      local length = redis.pcall('APPEND', KEYS[1], ARGV[1])
      return {redis.call('INCR', KEYS[2]), type(length)}\
      """;

  private final Simulation simulation;
  private final String orders;
  private final Map<String, Set<String>> acknowledged = new TreeMap<>();
  private final Map<String, Call> byOrderNumber = new HashMap<>();
  private int items;

  CartWorkload(Simulation simulation) {
    this.simulation = simulation;
    this.orders = simulation.setup.key("shop", "orders");
    simulation.clients.add(3, this::addWithToken);
    simulation.clients.add(1, this::append);
    if (simulation.isTransactional()) {
      simulation.clients.add(1, this::order);
    }
  }

  private String cart() {
    return PREFIX + simulation.setup.key("shop", "cart" + items / ITEMS_PER_CART);
  }

  private void addWithToken(Connection connection, Runnable done) {
    String cart = cart();
    String item = "token" + items++;
    Call read = new Call("GET", cart, "CONTEXT");
    connection.send(
        read,
        () -> {
          if (!read.isAcknowledged()) {
            done.run();
            return;
          }
          Set<String> merged = itemsOf(read);
          merged.add(item);
          Call write =
              new Call("SET", cart, String.join(",", merged), "CONTEXT", read.texts().get(0));
          connection.send(write, () -> onAdded(write.isAcknowledged(), cart, item, done));
        });
  }

  private void append(Connection connection, Runnable done) {
    String cart = cart();
    String item = "plain" + items++;
    Call write = new Call("APPEND", cart, "," + item);
    connection.send(write, () -> onAdded(write.isAcknowledged(), cart, item, done));
  }

  private void order(Connection connection, Runnable done) {
    String cart = cart();
    String item = "ordered" + items++;
    Call script = new Call("EVAL", ORDER, 2, cart, orders, "," + item);
    connection.send(
        script,
        () -> {
          if (script.isAcknowledged()) {
            Call rival = byOrderNumber.put(script.texts().get(0), script);
            assertNull(rival, "the same order number as " + script);
          }
          onAdded(script.isAcknowledged() && script.texts().contains("number"), cart, item, done);
        });
  }

  private void onAdded(boolean isAcknowledged, String cart, String item, Runnable done) {
    if (isAcknowledged) {
      acknowledged.computeIfAbsent(cart, _ -> new TreeSet<>()).add(item);
      simulation.count("items in carts");
    }
    done.run();
  }

  private Set<String> itemsOf(Call read) {
    List<String> values = read.texts().subList(1, read.texts().size());
    if (values.size() > 1) {
      simulation.count("carts with siblings");
    }
    return values.stream()
        .flatMap(value -> Stream.of(value.split(",", -1)))
        .filter(item -> !item.isEmpty())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public void check() {
    acknowledged.forEach((cart, wanted) -> {
      Call read = simulation.query("GET", cart, "CONTEXT");
      Set<String> lost = new TreeSet<>(wanted);
      lost.removeAll(itemsOf(read));
      assertEquals(Set.of(), lost, "items lost by " + read);
    });
  }
}
