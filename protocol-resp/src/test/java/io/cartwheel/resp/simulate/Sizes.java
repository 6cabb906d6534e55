package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.threshold.Thresholds;
import io.cartwheel.resp.server.flow.SessionThreshold;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The thresholds that a seed has made tiny at all its nodes. The others have their values of
 * production.
 */
@NullMarked
record Sizes(Map<Enum<?>, Integer> tiny) {
  /** The limits that nodes take from their settings. They have no probe of their own. */
  enum Limit {
    /** It is crossed once a node stores a collection with an index. */
    PACK_ELEMENTS,
    /** It is crossed once a transaction is large, and others that grow must wait for it. */
    TRANSACTION_MEMORY,
    /** It is crossed once half is taken, and nothing long is read ahead. */
    CLIENT_MEMORY
  }

  static final List<Enum<?>> ALL =
      Stream.<Enum<?>[]>of(ClusterThreshold.values(), SessionThreshold.values(), Limit.values())
          .flatMap(Stream::of)
          .toList();

  /** These are tiny less often, because they leave no pipeline for the others to act on. */
  private static final Set<Enum<?>> THROTTLES =
      Set.of(SessionThreshold.PENDING_COMMANDS, SessionThreshold.PENDING_BYTES);

  private static final int MAX_TINY_COUNT = 12;
  private static final int MAX_TINY_BYTES = 4 << 10;

  /** A seed makes none of them tiny, or each with a chance of a third, two thirds, or one. */
  static Sizes draw(SplittableRandom random) {
    int thirds = random.nextInt(4);
    long salt = random.nextLong();
    Map<Enum<?>, Integer> tiny = new LinkedHashMap<>();
    for (Enum<?> name : ALL) {
      // Each has a stream of its own, so that a new threshold changes none of the others.
      SplittableRandom own = new SplittableRandom(name.name().hashCode() + salt);
      if (own.nextInt(THROTTLES.contains(name) ? 12 : 3) < thirds) {
        tiny.put(name, drawValue(name, own));
      }
    }
    return new Sizes(tiny);
  }

  private static int drawValue(Enum<?> name, SplittableRandom random) {
    return switch ((Object) name) {
      // Less would refuse the workloads' largest transactions.
      case Limit.TRANSACTION_MEMORY -> random.nextInt(1 << 20, 2 << 20);
      case Limit.CLIENT_MEMORY -> random.nextInt(256 << 10, 1 << 20);
      // It is also the size of each write, and long replies would take most of a run's time.
      case SessionThreshold.QUEUE_BYTES -> random.nextInt(512, MAX_TINY_BYTES);
      default -> upTo(name.name().endsWith("_BYTES") ? MAX_TINY_BYTES : MAX_TINY_COUNT, random);
    };
  }

  /** A number from 1 to {@code most}; each order of magnitude is as likely as the next. */
  static int upTo(int most, SplittableRandom random) {
    return (int) StrictMath.pow(most + 1, random.nextDouble());
  }

  /** Before the node's first start. */
  void applyTo(SimulatedNode node, Consumer<Enum<?>> onCrossed) {
    node.clusterThresholds = thresholds(ClusterThreshold.class, onCrossed);
    node.sessionThresholds = thresholds(SessionThreshold.class, onCrossed);
    node.config.clientsMaxMemoryBytes = or(Limit.CLIENT_MEMORY, node.config.clientsMaxMemoryBytes);
    NodeSettings.Limits limits = node.nodeLimits;
    Pack.Limits packing = limits.packing();
    node.nodeLimits =
        new NodeSettings.Limits(
            limits.maxValueSizeBytes(),
            limits.vectorEntries(),
            limits.liveSiblings(),
            limits.tombstoneGraceMillis(),
            limits.clockToleranceMillis(),
            limits.rowCacheBytes(),
            limits.versionCacheBytes(),
            limits.waitingBytes(),
            or(Limit.TRANSACTION_MEMORY, limits.transactionBytes()),
            new Pack.Limits((int) or(Limit.PACK_ELEMENTS, packing.elements()), packing.bytes()),
            limits.blocks());
  }

  /** From now on, samples the first site's nodes for the tiny limits that are not yet crossed. */
  void watchLimits(Simulation first, Set<Enum<?>> crossed) {
    for (Limit limit : Limit.values()) {
      Integer value = tiny.get(limit);
      if (value != null) {
        sample(first, node -> isCrossed(limit, value, node), () -> crossed.add(limit));
      }
    }
  }

  private static void sample(Simulation site, Predicate<SimulatedNode> probe, Runnable onTrue) {
    if (site.allNodes().stream().filter(SimulatedNode::isRunning).anyMatch(probe)) {
      onTrue.run();
    } else {
      site.time.afterMillis(site.clients.areIdle() ? 20 : 1, () -> sample(site, probe, onTrue));
    }
  }

  private static boolean isCrossed(Limit limit, int value, SimulatedNode node) {
    return switch (limit) {
      case PACK_ELEMENTS -> node.stores(NodeStore.PAGES);
      case TRANSACTION_MEMORY -> node.gauge("memory.transactions.used") >= value;
      case CLIENT_MEMORY -> node.gauge("memory.clients.used") > value / 2;
    };
  }

  private <N extends Enum<N> & Thresholds.Name> Thresholds<N> thresholds(
      Class<N> names, Consumer<Enum<?>> onCrossed) {
    return new Thresholds<>(
        names, name -> tiny.getOrDefault(name, name.standard()), onCrossed::accept);
  }

  private long or(Limit limit, long standard) {
    Integer value = tiny.get(limit);
    return value == null ? standard : value;
  }
}
