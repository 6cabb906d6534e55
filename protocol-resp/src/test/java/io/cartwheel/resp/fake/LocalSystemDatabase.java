package io.cartwheel.resp.fake;

import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.NamedValue;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** The system database of a node without peers and without a disk: it answers at once. */
public final class LocalSystemDatabase implements SystemDatabase {
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile Contents contents = Contents.EMPTY;
  private long counter;

  /** Is given each read, and may hold it back. */
  public volatile Executor reads = Runnable::run;

  public volatile boolean isLoaded = true;
  public volatile boolean hasCopy = true;

  @Override
  public Contents contents() {
    return contents;
  }

  @Override
  public boolean isLoaded() {
    return isLoaded;
  }

  @Override
  public boolean hasCopy() {
    return hasCopy;
  }

  /** As when members have answered. */
  public void setState(boolean hasCopy, boolean isLoaded) {
    this.hasCopy = hasCopy;
    this.isLoaded = isLoaded;
    listeners.forEach(Runnable::run);
  }

  @Override
  public void listen(Runnable listener) {
    listeners.add(listener);
  }

  @Override
  public void read(Consumer<Result<Contents>> done) {
    reads.execute(() -> done.accept(new Result<>(contents, null)));
  }

  @Override
  public void write(Function<Contents, List<Change>> edit, Consumer<Result<Contents>> done) {
    apply(edit.apply(contents));
    listeners.forEach(Runnable::run);
    done.accept(new Result<>(contents, null));
  }

  @Override
  public void writeEvenInMinority(
      Function<Contents, List<Change>> edit, Consumer<Result<Contents>> done) {
    write(edit, done);
  }

  private synchronized void apply(List<Change> changes) {
    TreeMap<String, Entry> entries = new TreeMap<>(contents.entries());
    for (Change change : changes) {
      counter++;
      if (change instanceof Change.Evict) {
        entries.remove(change.name());
      } else {
        byte[] value = change instanceof Change.Put put ? put.value() : null;
        entries.put(
            change.name(),
            new Entry(List.of(new NamedValue(new Dot(1, counter), counter, change.name(), value))));
      }
    }
    contents = new Contents(entries);
  }
}
