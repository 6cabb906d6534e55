package io.cartwheel.resp.command.script;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.resp.lua.Halt;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ScriptSupervisorTest {
  private static final long LIMIT_MILLIS = 100;

  private long processorMillis;
  private long transactionBytes;
  private boolean isStale;
  private int validations;
  private final ScriptResources resources = new ScriptResources(new Threads());
  private final LongScripts.Run run =
      new LongScripts.Run(
          new ScriptCall(new Source("", new byte[0]), List.of(), 0, false, null), 0);
  private final ScriptSupervisor supervisor =
      new ScriptSupervisor(resources, run, LIMIT_MILLIS, transaction(), bytes -> {});

  @Test
  void scriptThatHasDoneLittle_survivesAColdJvm_andCannotBeKilledByMistake() {
    supervisor.onWork(2_000);
    processorMillis = 4 * LIMIT_MILLIS;

    assertDoesNotThrow(supervisor::check);
    assertNull(resources.longScripts.oldest(false));
  }

  @Test
  void scriptOfFewSlowCommands_isEndedInTheEnd() {
    processorMillis = 6_000;

    assertThrows(Halt.class, supervisor::check);
  }

  @Test
  void scriptThatLoopsOnStaleReads_runsAgainInsteadOfTimingOut() {
    isStale = true;
    processorMillis = 6_000;

    assertThrows(Halt.class, supervisor::check);
    assertFalse(supervisor.hasTimedOut());
  }

  @Test
  void bulkWork_earnsTime() {
    supervisor.onWork(ShortPath.MAX_WORK + 1);
    transactionBytes = 10 << 20;
    processorMillis = 1_000;
    assertDoesNotThrow(supervisor::check);

    processorMillis = 1_200;

    assertThrows(Halt.class, supervisor::check);
    assertTrue(supervisor.hasTimedOut());
  }

  private final class Threads implements ScriptThreads {
    @Override
    public void start(Runnable task) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void suspend(Consumer<Runnable> request) {
      request.accept(() -> {});
    }

    @Override
    public long monotonicNanos() {
      return processorNanos();
    }

    @Override
    public long processorNanos() {
      return TimeUnit.MILLISECONDS.toNanos(processorMillis);
    }
  }

  /** One that is never aborted. */
  private TransactionRun<?> transaction() {
    return (TransactionRun<?>)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {TransactionRun.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "sizeBytes" -> transactionBytes;
                  case "isAborted" -> isStale && validations > 0;
                  default -> validations++;
                });
  }
}
