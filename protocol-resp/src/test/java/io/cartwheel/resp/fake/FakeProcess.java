package io.cartwheel.resp.fake;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.resp.command.Migrations;
import io.cartwheel.resp.command.NodeProcess;
import io.cartwheel.resp.command.PeerProbe;
import io.cartwheel.resp.command.PeerProbe.GatewayReport;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A process that saves when the test says so, and does not end. */
public final class FakeProcess implements NodeProcess {
  public volatile boolean stopped;
  public final FakeMigrations migrations = new FakeMigrations();
  public volatile long lastSaveMillis = Console.START_MILLIS;

  /** Null to wait until the test says how a save has ended; else how, empty for well. */
  public volatile String saveAtOnce;

  private final Queue<Consumer<String>> saving = new ArrayDeque<>();
  private final Executor blocking;

  public FakeProcess() {
    this(task -> new Thread(task).start());
  }

  /** A simulation passes an executor in virtual time, because a real thread would race it. */
  public FakeProcess(Executor blocking) {
    this.blocking = blocking;
  }

  @Override
  public void runBlocking(String name, Runnable task) {
    blocking.execute(task);
  }

  @Override
  public PeerProbe peers() {
    return new PeerProbe() {
      @Override
      public void hasUnsavedSecret(NodeName node, Consumer<Boolean> done) {
        done.accept(false);
      }

      @Override
      public void gatewayReports(Consumer<List<GatewayReport>> done) {
        done.accept(List.of());
      }

      @Override
      public void dismissGateway(String gateway, Consumer<Boolean> done) {
        done.accept(false);
      }

      @Override
      public void slowCommands(Consumer<Gathered<SlowCommand>> done) {
        done.accept(new Gathered<>(List.of(), List.of()));
      }

      @Override
      public void commandTotals(Consumer<Gathered<CommandTotals>> done) {
        done.accept(new Gathered<>(List.of(), List.of()));
      }
    };
  }

  @Override
  public Migrations migrations() {
    return migrations;
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public synchronized boolean save(Consumer<String> done) {
    if (saveAtOnce != null) {
      done.accept(saveAtOnce.isEmpty() ? null : saveAtOnce);
      return true;
    }
    return saving.isEmpty() && saving.add(done);
  }

  @Override
  public boolean saveEverywhere() {
    return save(failure -> {});
  }

  @Override
  public void oldestSave(LongConsumer done) {
    done.accept(lastSaveMillis);
  }

  /** The save under way has ended; with null if it has not failed. */
  public synchronized void saved(String failure) {
    saving.remove().accept(failure);
  }

  @Override
  public synchronized Saves saves() {
    return new Saves(saving.isEmpty() ? -1 : 5_000, lastSaveMillis, -1, false, 0);
  }
}
