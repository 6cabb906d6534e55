package io.cartwheel.resp.command.script;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.FunctionStore;
import io.cartwheel.resp.command.Library;
import io.cartwheel.resp.command.StoredLibraries;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.FunctionPayload;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * FUNCTION LOAD, RESTORE, DELETE and FLUSH.
 *
 * <p>A client of Redis Cluster sends each of them to every node, and the first node has already
 * changed all. So at that port it is no error to load the code that is there, or to delete a
 * library that is gone.
 */
final class LibraryChanges {
  private static final Logger LOG = LoggerFactory.getLogger(LibraryChanges.class);
  private static final int MAX_SHOWN_BYTES = 128;

  /** What becomes of the libraries that exist. */
  private enum Policy {
    APPEND,
    REPLACE,
    FLUSH
  }

  private final Engine engine;
  private final ScriptResources resources;

  /** Compiling takes long and much memory, so a node does it for one command at a time. */
  private final Permits compilerTurn = new Permits(1);

  LibraryChanges(Engine engine, ScriptResources resources) {
    this.engine = engine;
    this.resources = resources;
  }

  Plan load(Call call) throws ReplyException {
    for (int i = 2; i < call.argc() - 1; i++) {
      if (!Args.is(call.arg(i), "replace")) {
        throw refusal("Unknown option given: " + Args.quoted(call.arg(i), MAX_SHOWN_BYTES));
      }
    }
    boolean isRepeatable = call.databases().isClusterPort();
    boolean replaces = call.argc() > 3;
    return onScriptThread(done -> {
      Library library = LibraryLoader.load(engine, call.arg(call.argc() - 1));
      FunctionStore.Edit edit =
          libraries -> {
            if (!replaces && isInTheWay(libraries, library, isRepeatable)) {
              throw refusal("Library '" + library.name() + "' already exists");
            }
            addAll(libraries, List.of(library));
          };
      call.services().functions().change(edit, Reply.bulk(library.name()), done);
    });
  }

  Plan restore(Call call) throws ReplyException {
    if (call.argc() > 4) {
      throw new ReplyException(Arguments.wrongSubcommand("FUNCTION", call.arg(1)));
    }
    Policy policy = call.argc() == 3 ? Policy.APPEND : Args.constant(Policy.values(), call.arg(3));
    if (policy == null) {
      throw refusal("Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");
    }
    boolean isRepeatable = call.databases().isClusterPort();
    return onScriptThread(done -> {
      Collection<Library> restored = librariesOf(call);
      FunctionStore.Edit edit =
          libraries -> {
            if (policy == Policy.FLUSH) {
              libraries.clear();
            }
            for (Library library : restored) {
              if (policy == Policy.APPEND && isInTheWay(libraries, library, isRepeatable)) {
                throw refusal("Library " + library.name() + " already exists");
              }
            }
            addAll(libraries, restored);
          };
      call.services().functions().change(edit, Reply.OK, done);
    });
  }

  private Collection<Library> librariesOf(Call call) throws ReplyException {
    byte[] payload = call.arg(2);
    if (!DumpPayload.isSealed(payload)) {
      throw refusal("DUMP payload version or checksum are wrong");
    }
    List<byte[]> codes;
    try {
      codes = FunctionPayload.decode(payload, StoredLibraries.MAX_BYTES);
    } catch (IOException damaged) {
      throw refusal("failed loading the given functions payload: " + damaged.getMessage());
    }
    Map<String, Library> libraries = new LinkedHashMap<>();
    long bytes = 0;
    for (byte[] code : codes) {
      Library library = LibraryLoader.load(engine, code);
      if (libraries.put(library.name(), library) != null) {
        throw refusal("Library '" + library.name() + "' already exists");
      }
      bytes += StoredLibraries.sizeOf(library);
      StoredLibraries.requireRoomFor(bytes);
    }
    return libraries.values();
  }

  static Plan delete(Call call) {
    String name = Args.text(call.arg(2));
    boolean isRepeatable = call.databases().isClusterPort();
    return changing(
        call,
        libraries -> {
          if (libraries.remove(name) == null && !isRepeatable) {
            throw refusal("Library not found");
          }
        });
  }

  static Plan flush(Call call) throws ReplyException {
    if (call.argc() > 3) {
      throw new ReplyException(Arguments.wrongSubcommand("FUNCTION", call.arg(1)));
    } else if (call.argc() == 3
        && !Args.is(call.arg(2), "sync")
        && !Args.is(call.arg(2), "async")) {
      throw refusal("FUNCTION FLUSH only supports SYNC|ASYNC option");
    }
    return changing(call, Map::clear);
  }

  private static Plan changing(Call call, FunctionStore.Edit edit) {
    return new Plan.Task(done -> call.services().functions().change(edit, Reply.OK, done));
  }

  private static boolean isInTheWay(
      Map<String, Library> libraries, Library added, boolean isRepeatable) {
    Library held = libraries.get(added.name());
    return held != null && !(isRepeatable && held.sha().equals(added.sha()));
  }

  /** Adds libraries in place of those with their names, unless a function's name is taken. */
  private static void addAll(Map<String, Library> libraries, Collection<Library> added)
      throws ReplyException {
    added.forEach(library -> libraries.remove(library.name()));
    Set<String> taken = new HashSet<>();
    for (Library library : libraries.values()) {
      library.functions().forEach(it -> taken.add(Library.Function.keyOf(it.name())));
    }
    for (Library library : added) {
      for (Library.Function function : library.functions()) {
        if (!taken.add(Library.Function.keyOf(function.name()))) {
          throw refusal("Function " + function.name() + " already exists");
        }
      }
      libraries.put(library.name(), library);
    }
  }

  private interface Compilation {
    void run(Consumer<Reply> done) throws ReplyException;
  }

  private Plan onScriptThread(Compilation compilation) {
    return new Plan.Task(
        done -> compilerTurn.acquire(() -> resources.threads.start(() -> run(compilation, done))));
  }

  private void run(Compilation compilation, Consumer<Reply> done) {
    try {
      compilation.run(done);
    } catch (ReplyException refused) {
      done.accept(refused.reply());
    } catch (RuntimeException defect) {
      // The edge of the thread: the client would otherwise wait for ever.
      LOG.error("loading a library has failed", defect);
      done.accept(Reply.err("internal error; nothing was loaded"));
    } finally {
      compilerTurn.release();
    }
  }

  private static ReplyException refusal(String text) {
    return new ReplyException(Reply.err(text));
  }
}
