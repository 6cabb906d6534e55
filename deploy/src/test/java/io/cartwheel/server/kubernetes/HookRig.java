package io.cartwheel.server.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.NodeState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Hooks and fake members in virtual time. Each hook has a thread, but only one runs at a time. */
@NullMarked
final class HookRig implements AutoCloseable {
  private static final int MAX_REQUEST_MILLIS = 40;

  final List<FakePod> pods = new ArrayList<>();
  Scale scale;
  private final SplittableRandom random;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final Semaphore yielded = new Semaphore(0);
  private long nowMillis;

  HookRig(long seed, int members) {
    this.random = new SplittableRandom(seed);
    this.scale = new Scale.Wanted(members);
    for (int i = 0; i < members; i++) {
      pods.add(new FakePod(new Pod("db", i)));
    }
  }

  FakePod pod(int ordinal) {
    return pods.get(ordinal);
  }

  String log() {
    return log.toString(UTF_8);
  }

  void pass(long millis) {
    long endMillis = nowMillis + millis;
    while (true) {
      FakePod next =
          pods.stream()
              .filter(pod -> pod.hook != null && !pod.hasEnded && pod.wakeMillis <= endMillis)
              .min(Comparator.comparingLong(pod -> pod.wakeMillis))
              .orElse(null);
      if (next == null) {
        nowMillis = endMillis;
        return;
      }
      nowMillis = Math.max(nowMillis, next.wakeMillis);
      next.turn.release();
      yielded.acquireUninterruptibly();
    }
  }

  @Override
  public void close() {
    for (FakePod pod : pods) {
      if (pod.hook != null) {
        pod.hook.interrupt();
      }
    }
  }

  /** A pod with its node, which is down from the end of its hook. */
  final class FakePod implements PodNode, PreStop.Timer {
    final Pod pod;
    NodeState state = NodeState.OK;
    @Nullable IOException failure;
    @Nullable String refusalToRetire;
    boolean isMember = true;
    boolean isLeaving;
    boolean isDrained;
    boolean isDown;
    boolean hasEnded;
    private final Semaphore turn = new Semaphore(0);
    private @Nullable Thread hook;
    private long wakeMillis;

    FakePod(Pod pod) {
      this.pod = pod;
    }

    FakePod terminate() {
      return terminateAs(pod);
    }

    FakePod terminateAs(Pod name) {
      HookLog lines =
          new HookLog(new PrintStream(log, true, UTF_8), () -> Instant.ofEpochMilli(nowMillis));
      PreStop preStop =
          new PreStop(name, () -> scale, this, new PreStop.Ports(this, random.split(), lines));
      hook = new Thread(() -> run(preStop));
      hook.start();
      return this;
    }

    private void run(PreStop preStop) {
      try {
        turn.acquire();
        preStop.run();
        hasEnded = true;
        isDown = true;
      } catch (InterruptedException closed) {
        Thread.currentThread().interrupt();
      } finally {
        yielded.release();
      }
    }

    @Override
    public long millis() {
      return nowMillis;
    }

    @Override
    public void sleep(long millis) throws InterruptedException {
      wakeMillis = nowMillis + millis;
      yielded.release();
      turn.acquire();
    }

    private void request() throws IOException {
      wakeMillis = nowMillis + 1 + random.nextInt(MAX_REQUEST_MILLIS);
      yielded.release();
      turn.acquireUninterruptibly();
      if (failure != null) {
        throw failure;
      }
    }

    @Override
    public Status status() throws IOException {
      request();
      List<Seat> seats =
          pods.stream()
              .filter(other -> other.isMember)
              .map(other -> new Seat(other.pod.name(), other.equals(this), other.isLeaving))
              .toList();
      return new Status(isDrained ? state.with(Condition.DRAINED, "drained") : state, seats, 3);
    }

    @Override
    public @Nullable String obstacleToStopping() throws IOException {
      request();
      return pods.stream()
          .filter(other -> !other.equals(this) && other.isMember)
          .filter(other -> other.isDown || other.isDrained)
          .map(other -> other.pod.name() + " is away")
          .findFirst()
          .orElse(null);
    }

    @Override
    public void drain() throws IOException {
      request();
      isDrained = true;
    }

    @Override
    public void undrain() throws IOException {
      request();
      isDrained = false;
    }

    @Override
    public @Nullable String retire() throws IOException {
      request();
      isLeaving = refusalToRetire == null;
      return refusalToRetire;
    }

    @Override
    public String progress() {
      return "seconds=" + nowMillis / 1_000;
    }
  }
}
