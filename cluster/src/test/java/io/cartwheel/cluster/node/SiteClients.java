package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.SimulatedSites.machines;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients that write, delete, reset and expire keys at all sites, and the oracle for what they were
 * told. Each excuse for a lost write quotes {@code docs/operating/sites.md}.
 */
final class SiteClients {
  private static final int KEYS = 6;
  private static final List<String> CARTS = List.of("cart:a", "cart:b");

  private final SimulatedSites sites;
  private final SplittableRandom random;
  private final CarelessOperator operator;
  private final List<String> orders = new ArrayList<>();
  private final List<String> jobs = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private final Set<String> loggedOut = new TreeSet<>();
  private final List<Integer> begunItems = new ArrayList<>();
  private final Set<Integer> acknowledgedItems = new TreeSet<>();

  /** "A removal deletes only what it has seen." */
  private final Set<Integer> itemsSeenByRemovals = new TreeSet<>();

  SiteClients(SimulatedSites sites, SplittableRandom random, CarelessOperator operator) {
    this.sites = sites;
    this.random = random;
    this.operator = operator;
  }

  void fill(SimulatedCluster production) {
    for (int i = 0; i < KEYS; i++) {
      orders.add("order:old" + i);
      for (String prefix : List.of("user:", "session:", "order:old")) {
        assertNull(production.set(0, prefix + i, "1").failure());
      }
    }
  }

  /** A trial run with production's names, and a flush. */
  void rehearse(SimulatedCluster stranger) {
    for (int i = 0; i < KEYS; i++) {
      assertNull(stranger.set(0, "user:" + i, "trial").failure());
      sites.write(stranger, "user:" + i, Draft::delete);
    }
  }

  /** A client that was pointed at a cluster before it was linked. */
  void stray(Machine at) {
    write(at, "user:" + random.nextInt(KEYS), set("stray"), () -> {});
  }

  void request(SimulatedCluster site, Machine at, int step) {
    String session = "session:" + random.nextInt(KEYS);

    switch (random.nextInt(13)) {
      case 0 -> write(at, "order:" + step, set("1"), () -> orders.add("order:" + step));
      case 1, 2 -> enqueue(site, at, "queue:" + step);
      case 3 -> write(at, "note:" + step, set("1"), () -> notes.add("note:" + step));
      case 4 -> checkWait(site, at);
      case 5, 6, 7 -> {
        begunItems.add(step);
        write(at, cartOf(step), SimulatedSites.put(step), () -> acknowledgedItems.add(step));
      }
      case 8 -> write(at, cartOf(step), this::emptyCart, () -> {});
      case 9 -> {
        if (random.nextInt(3) == 0) {
          write(at, session, Draft::delete, () -> loggedOut.add(session));
        } else {
          sites.beginExpire(at, session, 3_600_000);
        }
      }
      case 10 -> write(at, "hits", SimulatedSites.increment(1), () -> {});
      case 11 -> sites.beginExpire(at, "hits", 300);
      default -> write(at, "hits", random.nextBoolean() ? set("0") : Draft::delete, () -> {});
    }
  }

  private static String cartOf(int item) {
    return CARTS.get(item % CARTS.size());
  }

  private static boolean has(Draft cart, int item) {
    return OneCollection.fields(cart).get(OneCollection.name(item)) != null;
  }

  private void emptyCart(Draft cart) {
    begunItems.stream().filter(item -> has(cart, item)).forEach(itemsSeenByRemovals::add);
    cart.delete();
  }

  private static Consumer<Draft> set(String value) {
    return key -> key.set(TestUpdates.bytes(value), Sibling.STRING, Sibling.NO_EXPIRY);
  }

  /** A home takes a write only when it has all earlier ones, from whichever site. */
  private void enqueue(SimulatedCluster site, Machine at, String job) {
    boolean isHome =
        at.node.ring().admin().sites().status().homes().stream()
            .anyMatch(home -> home.site().equals(site.siteName) && home.nextSite() == null);
    // "`NONE` in place of the site removes the home."
    List<String> earlier = isHome && !operator.hasRemovedHome() ? List.copyOf(jobs) : List.of();
    write(
        at,
        job,
        set("1"),
        () -> {
          jobs.add(job);
          earlier.forEach(
              key -> assertTrue(stores(site, key), "the home " + site.siteName + " lacks " + key));
        });
  }

  private void checkWait(SimulatedCluster site, Machine at) {
    List<String> readable =
        Stream.concat(notes.stream(), jobs.stream())
            .filter(key -> machines(site).noneMatch(node -> node.row(key).isEmpty()))
            .toList();
    at.node
        .ring()
        .admin()
        .sites()
        .await(
            sites.all.size() - 1,
            3_000,
            confirmed -> {
              for (String key : readable) {
                long holders =
                    sites.all.stream().filter(other -> other != site && stores(other, key)).count();
                assertTrue(
                    holders >= confirmed, "WAIT at " + site.siteName + " falsely confirms " + key);
              }
            });
  }

  static boolean stores(SimulatedCluster site, String key) {
    return machines(site).anyMatch(node -> !node.row(key).isEmpty());
  }

  private void write(Machine at, String key, Consumer<Draft> command, Runnable acknowledged) {
    sites.begin(
        at,
        List.of(key),
        command,
        result -> {
          if (result.failure() == null) {
            acknowledged.run();
          }
        });
  }

  /** For sites that have all of each other's writes. */
  void check(List<SimulatedCluster> staying) {
    List<String> kept = new ArrayList<>(notes);
    kept.addAll(jobs);
    IntStream.range(0, KEYS).forEach(i -> kept.add("user:" + i));
    // "A key is evicted only once it is in a cache at every site."
    if (staying.contains(sites.all.get(0))) {
      kept.addAll(orders);
    }
    acknowledgedItems.removeAll(itemsSeenByRemovals);
    for (SimulatedCluster site : staying) {
      kept.forEach(key -> assertEquals(List.of("1"), site.values(0, key), key + " is lost"));
      loggedOut.forEach(key -> assertEquals(List.of(), site.values(0, key), key + " has returned"));
      for (int item : acknowledgedItems) {
        assertTrue(
            sites.<Boolean>show(site, cartOf(item), cart -> has(cart, item)),
            "unseen item " + item + " is lost");
      }
      assertEquals(staying.get(0).values(0, "hits"), site.values(0, "hits"), "the counter differs");
    }
  }
}
