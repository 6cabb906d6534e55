package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.Carrier;
import io.cartwheel.resp.simulate.KeyView.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Copies keys within their cluster: by COPY, by DUMP and RESTORE, and by RENAME or MOVE. */
@NullMarked
final class CommandCopies implements Copies {
  /** Each command's copies are so many databases above their originals. */
  private static final int COPIED = KeyView.DATABASES;

  private static final int RESTORED = 2 * KeyView.DATABASES;
  private static final int MOVED = 3 * KeyView.DATABASES;

  @Override
  public List<Copy> make(Simulation source, List<Place> keys) {
    Map<Place, Call> copies =
        KeyView.askEach(
            source,
            keys,
            key -> new Call("COPY", key.name(), key.name(), "DB", key.database() + COPIED));
    return List.of(
        read("COPY", source, copies, key -> key.above(COPIED), false), restore(source, keys));
  }

  private static Copy restore(Simulation source, List<Place> keys) {
    Map<Place, Call> expiries =
        KeyView.askEach(source, keys, key -> new Call("PEXPIRETIME", key.name()));
    Map<Place, Call> dumps = KeyView.askEach(source, keys, key -> new Call("DUMP", key.name()));
    Function<Place, Call> restore =
        copy -> {
          Place key = copy.above(-RESTORED);
          long expiryMillis = Math.max(0, Long.parseLong(expiries.get(key).texts().get(0)));
          return new Call("RESTORE", key.name(), expiryMillis, dumps.get(key).texts(), "ABSTTL");
        };
    KeyView.askEach(
        source,
        keys.stream()
            .filter(key -> dumps.get(key).isAcknowledged() && !dumps.get(key).texts().isEmpty())
            .map(key -> key.above(RESTORED))
            .toList(),
        restore);
    return read("DUMP and RESTORE", source, dumps, key -> key.above(RESTORED), true);
  }

  /** Takes the keys away, each by RENAME or by MOVE. A new name has a hash tag if the old has. */
  static Copy rename(Simulation source, List<Place> keys) {
    Map<Place, Place> targets = new TreeMap<>();
    for (Place key : keys) {
      targets.put(
          key,
          source.random.nextBoolean()
              ? key.above(MOVED)
              : new Place(key.database(), key.name() + ":renamed"));
    }
    Function<Place, Call> rename =
        key ->
            targets.get(key).database() == key.database()
                ? new Call("RENAME", key.name(), targets.get(key).name()).orError("ERR no such key")
                : new Call("MOVE", key.name(), targets.get(key).database());
    return read(
        "RENAME or MOVE", source, KeyView.askEach(source, keys, rename), targets::get, false);
  }

  private static Copy read(
      String procedure,
      Simulation source,
      Map<Place, Call> calls,
      UnaryOperator<Place> placeOfCopy,
      boolean usesRedisFormats) {
    List<Carrier.Problem> problems = new ArrayList<>();
    calls.forEach((key, call) -> {
      if (call.isRefused()) {
        String error = call.texts().get(0);
        problems.add(
            new Carrier.Problem(key.database(), key.name(), error.split(" ", -1)[0], error));
      }
    });
    Map<Place, KeyView> found =
        KeyView.read(source, calls.keySet().stream().map(placeOfCopy).toList());
    SortedMap<Place, KeyView> views = new TreeMap<>();
    for (Place key : calls.keySet()) {
      KeyView view = found.get(placeOfCopy.apply(key));
      if (view != null) {
        views.put(key, view);
      }
    }
    return new Copy(procedure, usesRedisFormats, views, problems, KeyView.nowMillis(source));
  }

  @Override
  public boolean isDeterministic() {
    return true;
  }
}
