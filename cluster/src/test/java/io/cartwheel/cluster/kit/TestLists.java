package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.ListPosition;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.request.ValueNeed;
import io.cartwheel.cluster.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Lists of texts on drafts, and transactions of commands on them. */
public final class TestLists {
  private TestLists() {}

  /** A command, with the keys whose drafts it gets. */
  public record Step(List<Key> keys, Function<List<Draft>, String> command) {}

  public static void push(Draft list, List<String> values) {
    Elements items = list.elements(ElementKind.ITEM);
    List<byte[]> last = items.byName().names(items.size() - 1, items.size());
    ExecutionContext context = list.execution();
    List<byte[]> names =
        ListPosition.between(
            last.isEmpty() ? null : last.get(0),
            null,
            context.request(),
            context.changed(),
            values.size());
    items.expect(names);
    for (int i = 0; i < names.size(); i++) {
      items.put(new Element(names.get(i), TestUpdates.bytes(values.get(i))));
    }
  }

  /** Removes the first item and returns it; the empty text if there is none. */
  public static String pop(Draft list) {
    Elements items = list.elements(ElementKind.ITEM);
    if (items.size() == 0) {
      return "";
    }
    Element first = items.byName().at(0);
    items.remove(first.name());
    return TestUpdates.text(first.value());
  }

  public static List<String> all(Draft list) {
    Elements items = list.elements(ElementKind.ITEM);
    return items.byName().range(0, items.size()).stream()
        .map(item -> TestUpdates.text(item.value()))
        .toList();
  }

  /** An update that does not travel. */
  public static TestUpdate update(Function<List<Draft>, String> command) {
    return new TestUpdate.OfElements() {
      @Override
      public byte[] run(List<Draft> keys, List<Event> events) {
        return TestUpdates.bytes(command.apply(keys));
      }

      @Override
      public byte[] encode() {
        throw new AssertionError("it runs in a transaction");
      }
    };
  }

  /** Executes the steps after those whose results are given, and then calls {@code end}. */
  public static void execute(
      TransactionRun<List<String>> run,
      List<Step> steps,
      List<String> results,
      Consumer<List<String>> end) {
    while (results.size() < steps.size()) {
      Step step = steps.get(results.size());
      Result<byte[]> result = run.tryExecute(step.keys, update(step.command));
      if (result == null) {
        run.fetch(() -> execute(run, steps, results, end));
        return;
      }
      if (result.failure() != null) {
        run.rollback(List.of(result.failure().toString()));
        return;
      }
      results.add(TestUpdates.text(result.value()));
    }
    end.accept(results);
  }

  /** A transaction whose result has those of its steps. */
  public static TransactionRequest<List<String>> transaction(List<Key> declared, List<Step> steps) {
    return new TransactionRequest<>(
        declared, 0, run -> execute(run, steps, new ArrayList<>(), run::commit), ValueNeed.ALL);
  }
}
