package io.cartwheel.resp.command;

import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.request.SystemDatabase.Change;
import io.cartwheel.cluster.request.SystemDatabase.Contents;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The cluster's libraries of functions, at one node. Safe for use by all threads. */
public final class FunctionStore {
  /** A change of the libraries, which takes effect whole or not at all. */
  @FunctionalInterface
  public interface Edit {
    /**
     * @param libraries by name, to be changed in place
     * @throws ReplyException to change nothing
     */
    void apply(Map<String, Library> libraries) throws ReplyException;
  }

  private static final Reply NO_ROOM =
      Reply.err("the system database has no room for this code; no library was changed");

  private final SystemDatabase system;
  private volatile StoredLibraries latest = StoredLibraries.NONE;

  public FunctionStore(SystemDatabase system) {
    this.system = system;
  }

  /** This node's copy. */
  public StoredLibraries libraries() {
    return in(system.contents());
  }

  private StoredLibraries in(Contents contents) {
    StoredLibraries before = latest;
    StoredLibraries current = before.in(contents);
    // Every FCALL comes here, from any loop: it writes the shared field only after a change.
    if (!current.equals(before)) {
      latest = current;
    }
    return current;
  }

  /** As {@link ScriptCache#isCertainOf}. */
  public boolean isCertainOf(String function) {
    return system.isLoaded() && libraries().function(function) != null;
  }

  /**
   * Brings this node's copy up to date.
   *
   * @param done told on any loop why that has failed, or null
   */
  public void refresh(Consumer<@Nullable Failure> done) {
    system.read(result -> done.accept(result.failure()));
  }

  /**
   * Changes the libraries at all nodes. It needs a majority, since the edit must see every
   * acknowledged change.
   *
   * @param done gets {@code success} or an error, on any loop
   */
  public void change(Edit edit, Reply success, Consumer<Reply> done) {
    AtomicReference<Reply> reply = new AtomicReference<>(success);
    system.write(
        contents -> {
          try {
            return changesOf(edit, in(contents));
          } catch (ReplyException refused) {
            reply.set(refused.reply());
            return List.of();
          }
        },
        result ->
            done.accept(
                result.failure() instanceof Failure.TooLarge
                    ? NO_ROOM
                    : Failures.orReply(result, contents -> reply.get())));
  }

  private static List<Change> changesOf(Edit edit, StoredLibraries stored) throws ReplyException {
    Map<String, Library> libraries = stored.copy();
    edit.apply(libraries);
    return stored.changesTo(libraries);
  }
}
