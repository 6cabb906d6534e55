package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.collection.PackSwap;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.function.Consumer;

/** Shows a test the swaps that a row store accepts. Its listeners see only their summaries. */
public final class SwapProbe {
  private SwapProbe() {}

  /** Calls the observer before each accepted swap is staged. */
  public static void observe(RowStore rows, Consumer<PackSwap> observer) {
    ElementIndexes real = Objects.requireNonNull(rows.stager().indexes);
    rows.stager().indexes =
        (ElementIndexes)
            Proxy.newProxyInstance(
                ElementIndexes.class.getClassLoader(),
                new Class<?>[] {ElementIndexes.class},
                (proxy, method, arguments) -> {
                  try {
                    Object result = method.invoke(real, arguments);
                    if (result != null && arguments[0] instanceof PackSwap swap) {
                      observer.accept(swap);
                    }
                    return result;
                  } catch (InvocationTargetException thrown) {
                    throw thrown.getCause();
                  }
                });
  }
}
