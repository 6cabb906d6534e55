package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.kit.SimulatedDisk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * All machines of all sites lose power while large keys change, and each disk keeps another prefix
 * of its log. That may undo recent writes, but never old ones.
 */
@NullMarked
final class PowerLossPhase {
  static final String DIFFERENT_PREFIXES = "power losses that undid writes";

  private static final int DATABASE = 7;
  private static final int TRANSACTION_BYTES = 1 << 20;

  /** Enough for the trim to be a rewrite, where the level and the sites allow one. */
  private static final int MANY_ITEMS = 3_000;

  private static final int FEW_ITEMS = 200;

  /** A batch of this size holds a part of a change, and not just a lock or a cursor. */
  private static final int LARGE_BATCH_BYTES = 1 << 10;

  private static final int MAX_BYTES_UNTIL_THE_LOSS = 1 << 20;
  private static final int LIMIT_MILLIS = 30_000;

  private final Simulation first;
  private final List<OldKey> keys = new ArrayList<>();

  private PowerLossPhase(Simulation first) {
    this.first = first;
    boolean mayRewrite = first.isTransactional() && first.sites.size() == 1;
    keys.add(OldKey.trimmedList(mayRewrite ? MANY_ITEMS : FEW_ITEMS));
    keys.add(first.any(OldKey.others()));
    keys.add(OldKey.movedItem());
  }

  static void run(Simulation first) {
    new PowerLossPhase(first).run();
  }

  private void run() {
    keys.forEach(key -> ask(key.fill()));
    first.awaitAllSites();
    Restarts.withTransactionBytes(first, TRANSACTION_BYTES);
    Restarts.settle(first);
    Map<String, List<String>> untouched = lastingKeysOfTheWorkloads();

    change();
    first.sites.forEach(Restarts::killAll);
    first.sites.forEach(PowerLossPhase::losePower);
    first.sites.forEach(site -> site.allNodes().forEach(SimulatedNode::start));
    Restarts.awaitSync(first);

    for (OldKey key : keys) {
      ask(key.read());
      key.check(first.syncsEveryWrite() && key.change().isAcknowledged());
    }
    assertEquals(untouched, lastingKeysOfTheWorkloads(), "old keys after a power loss");
    new LinkedSites(first, first.sites.get(first.sites.size() - 1)).awaitEqualRows();
  }

  /** Returns right after the last reply, or in a third of the runs while the rows are written. */
  private void change() {
    long untilBytes =
        first.random.nextInt(3) == 0
            ? writtenBytes() + first.random.nextInt(MAX_BYTES_UNTIL_THE_LOSS)
            : Long.MAX_VALUE;
    keys.forEach(key -> connect().send(key.change(), () -> {}));
    first.time.runUntil(
        () ->
            writtenBytes() >= untilBytes
                || keys.stream().noneMatch(key -> key.change().outcome == Call.Outcome.PENDING),
        LIMIT_MILLIS);
  }

  private long writtenBytes() {
    return first.nodes.stream().mapToLong(node -> node.disk().writtenBytes).sum();
  }

  /**
   * What one disk lacks, the others bring back. So in most runs only one keeps anything, and often
   * the one that got the least: it has rows of a transaction, but not its commit record.
   */
  private static void losePower(Simulation site) {
    List<SimulatedDisk> written =
        site.nodes.stream()
            .map(SimulatedNode::disk)
            .filter(disk -> !endsOfLargeBatches(disk).isEmpty())
            .sorted(Comparator.comparingLong(PowerLossPhase::unsyncedBytes))
            .toList();
    List<SimulatedDisk> keeping =
        switch (written.isEmpty() ? 0 : site.random.nextInt(4)) {
          case 0 -> written;
          case 1 -> List.of(site.any(written));
          default -> List.of(written.get(0));
        };
    for (SimulatedNode node : site.nodes) {
      SimulatedDisk disk = node.disk();
      List<Integer> batches = disk.unsyncedBytes();
      int kept = keeping.contains(disk) ? site.any(endsOfLargeBatches(disk)) : 0;
      site.log(() -> node + " keeps " + kept + " of its batches " + batches);
      if (written.contains(disk) && kept < batches.size()) {
        site.count(DIFFERENT_PREFIXES);
      }
      disk.losePowerKeeping(kept);
    }
  }

  private static List<Integer> endsOfLargeBatches(SimulatedDisk disk) {
    List<Integer> bytes = disk.unsyncedBytes();
    return IntStream.rangeClosed(1, bytes.size())
        .filter(end -> bytes.get(end - 1) >= LARGE_BATCH_BYTES)
        .boxed()
        .toList();
  }

  private static long unsyncedBytes(SimulatedDisk disk) {
    return disk.unsyncedBytes().stream().mapToLong(Integer::longValue).sum();
  }

  /** Those in the first database that can neither expire nor be evicted. */
  private Map<String, List<String>> lastingKeysOfTheWorkloads() {
    Map<String, List<String>> contents = LinkedSites.contents(first);
    contents.keySet().removeIf(key -> key.startsWith(SessionWorkload.CACHE));
    List<Call> lives = contents.keySet().stream().map(key -> new Call("PTTL", key)).toList();
    LinkedSites.all(first, lives).stream()
        .filter(life -> !life.texts().equals(List.of("-1")))
        .forEach(life -> contents.remove(life.words.get(1)));
    return contents;
  }

  private void ask(Call call) {
    if (!first.query(connect(), List.of(call)).isAcknowledged()) {
      throw new AssertionError(call.words.get(0) + " has got " + call.texts());
    }
  }

  private Connection connect() {
    return new Connection(first, first.any(first.gateways.orMembers(first.nodes)), DATABASE);
  }
}
