package io.cartwheel.cluster.coordinate.transaction.execute.run;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.Workspace;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Executes commands on drafts that are thrown away, only to tell the workspace which rows and index
 * pages they miss. No result leaves it, so what it reads needs no validation.
 */
@NullMarked
final class DryRun {
  /** No further step begins after so many elements, so that the loop is not held up. */
  private static final int ENOUGH_WORK = 512;

  /** A step beyond these limits has enough misses of its own to fill a round trip. */
  private static final int MAX_ELEMENTS = 2_048;

  /** If so many first steps all miss the same, as pops do, the others are not tried. */
  private static final int PROBING_STEPS = 4;

  private static final int MAX_ARGUMENT_BYTES = 64 << 10;
  private static final int MAX_BYTES = 4 << 20;

  /**
   * @param position of its command in the batch. The steps of a command share their drafts
   */
  record Step(long position, Update.Command command) {}

  /** The drafts of one key. A draft that has missed something serves no further step. */
  private static final class Drafts {
    private final List<Draft> all = new ArrayList<>(1);
    private final long firstPosition;
    private @Nullable Draft current;

    /** Whether a later command needs an index that has followed the changes of an earlier one. */
    private boolean needsPages;

    /** The position of a command that has deleted the elements, which later ones cannot miss. */
    private long clearedPosition = Long.MAX_VALUE;

    /** Whether not even a draft can be made before the next fetch. */
    private boolean isUnavailable;

    Drafts(long firstPosition) {
      this.firstPosition = firstPosition;
    }
  }

  private final Workspace workspace;
  private final CommandRunner runner;
  private final RequestId request;
  private final Map<WorkspaceKey, Drafts> drafts = new LinkedHashMap<>();
  private @Nullable ExecutionContext context;

  /** How many steps have missed only what was being fetched already; -1 once another has run. */
  private int repeatedMisses;

  DryRun(Workspace workspace, CommandRunner runner, RequestId request) {
    this.workspace = workspace;
    this.runner = runner;
    this.request = request;
  }

  /** Returns how many of the first steps it has covered; one at least, if there is any. */
  int execute(Iterable<Step> steps, int most) {
    int covered = 0;
    for (Step step : steps) {
      covered++;
      if ((isWorthTrying(step) && !tryExecute(step)) || covered == most || isFull()) {
        break;
      }
    }
    drafts.forEach(this::noteMisses);
    return covered;
  }

  /** Whether it has given up, because the steps want nothing but what the first one has missed. */
  boolean isFutile() {
    return repeatedMisses >= PROBING_STEPS;
  }

  private boolean isFull() {
    return isFutile()
        || missing() >= MAX_ELEMENTS
        || (context != null && context.work() >= ENOUGH_WORK);
  }

  private int missing() {
    int missing = 0;
    for (WorkspaceKey key : drafts.keySet()) {
      missing += key.copy().missing();
    }
    return missing;
  }

  /** A script is left out, because it may take long. */
  private boolean isWorthTrying(Step step) {
    Update.Command command = step.command;
    Traits traits = command.update().traits();
    if (traits.has(Trait.USES_UNDECLARED_KEYS)
        || traits.has(Trait.MAY_ONLY_READ)
        || command.keys().size() > MAX_ELEMENTS
        || command.update().valueBytes() > MAX_ARGUMENT_BYTES) {
      return false;
    }
    boolean mayMiss = false;
    for (Key key : command.keys()) {
      WorkspaceKey entry = workspace.entryOf(key);
      Drafts ofKey = drafts.get(entry);
      if (!entry.isLoaded()
          || entry.lacksValue()
          || (ofKey != null && ofKey.clearedPosition < step.position)) {
        return false;
      }
      mayMiss |= entry.mayMissElements();
    }
    return mayMiss;
  }

  /** Returns false if no further step may follow. */
  private boolean tryExecute(Step step) {
    List<Key> keys = step.command.keys();
    if (context == null) {
      context = runner.newContext(keys, request, MAX_BYTES);
      // A removal chooses by the limit which elements it reads.
      context.limitMemory(workspace.limitBytes(), workspace.usedBytes());
      context.limitElements(MAX_ELEMENTS, MAX_ELEMENTS);
    }
    // Stays negative if not even the drafts can be made, which says nothing about the step.
    int missingBefore = -1;
    try {
      List<Draft> own = new ArrayList<>(keys.size());
      for (Key key : keys) {
        own.add(draftOf(workspace.entryOf(key), step.position, context));
      }
      missingBefore = missing();
      step.command.update().execute(WorkingSet.ofDrafts(own, context.nowMillis(), false));
      repeatedMisses = -1;
      for (Draft draft : own) {
        if (draft.isCleared()) {
          Objects.requireNonNull(drafts.get(workspace.entryOf(draft.key()))).clearedPosition =
              step.position;
        }
      }
      return true;
    } catch (CacheMiss miss) {
      repeatedMisses = repeatedMisses >= 0 && missing() == missingBefore ? repeatedMisses + 1 : -1;
      for (Key key : keys) {
        Drafts ofKey = drafts.get(workspace.entryOf(key));
        if (ofKey != null) {
          ofKey.current = null;
        }
      }
      return true;
    } catch (RuntimeException other) {
      // The step is too large. If it has a defect, its real run reports that.
      return false;
    }
  }

  private Draft draftOf(WorkspaceKey key, long position, ExecutionContext execution) {
    Drafts ofKey = drafts.computeIfAbsent(key, any -> new Drafts(position));
    ofKey.needsPages |= position != ofKey.firstPosition;
    if (ofKey.isUnavailable) {
      throw new CacheMiss();
    }
    if (ofKey.current == null) {
      // It stays set if the draft's constructor throws.
      ofKey.isUnavailable = true;
      ofKey.current = key.newDraft(execution);
      ofKey.isUnavailable = false;
      ofKey.all.add(ofKey.current);
    }
    return Objects.requireNonNull(ofKey.current);
  }

  private void noteMisses(WorkspaceKey key, Drafts ofKey) {
    if (ofKey.needsPages) {
      ofKey.all.forEach(Draft::expectPages);
    }
    if (key.missesElements()) {
      workspace.onMissed(key);
    }
    workspace.recount(key);
  }
}
