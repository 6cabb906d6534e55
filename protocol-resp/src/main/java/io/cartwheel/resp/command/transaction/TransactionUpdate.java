package io.cartwheel.resp.command.transaction;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.FieldReader;
import io.cartwheel.resp.command.update.FieldWriter;
import io.cartwheel.resp.command.update.Opcode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads and updates of several keys, one after the other in one step: each sees what those before
 * it have made. It does nothing if a watched key is no longer as it was. Its answer is in {@link
 * StepAnswers}.
 *
 * @param watched what was there when the keys began to be watched
 * @param steps in their order
 * @param maxBytes of the values that it writes, and of its answer: short commands can make both
 *     long
 */
record TransactionUpdate(List<Watched> watched, List<Step> steps, long maxBytes)
    implements CommandUpdate {
  static final Opcode OPCODE = new Opcode(50, TransactionUpdate::read);

  private static final int READ = 0;
  private static final int CHANGE = 1;

  /** Of a value that this step has made, and that has no version yet. */
  private static final Dot NO_DOT = new Dot(0, 1);

  private static final RequestId NO_REQUEST = new RequestId(0, 1);

  /**
   * A key by its place among the request's, and what it showed.
   *
   * @param reading without its values
   */
  record Watched(int key, Reading reading) {
    /**
     * A value that has expired is a change, as in Redis, and so is one that came and went. A
     * context that has shrunk is none: it was cut, or a tombstone was reaped.
     */
    private boolean hasChanged(Reading now) {
      return !dots(reading).equals(dots(now))
          || ((!now.exists() || now.live().get(0).isCollection())
              && !reading.context().covers(now.context()));
    }

    private static List<Dot> dots(Reading of) {
      return of.live().stream().map(Sibling::dot).toList();
    }
  }

  sealed interface Step {}

  /** Answers what a key holds. */
  record Read(int key) implements Step {}

  /** Carries out an update of some keys, and answers what that replies. */
  record Change(int[] keys, CommandUpdate update) implements Step {
    private void passOn(List<Event> its, @Nullable List<Event> all) {
      if (all != null) {
        its.forEach(event -> all.add(new Event(keys[event.key()], event.number())));
      }
    }
  }

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    return decideAll(current, nowMillis, null);
  }

  @Override
  public List<Event> events(List<Reading> current, Decision decision, long nowMillis) {
    List<Event> events = new ArrayList<>();
    Decision unused = decideAll(current, nowMillis, events);
    return events;
  }

  /**
   * @param events gets those of all steps; null if nobody wants them
   */
  private Decision decideAll(List<Reading> current, long nowMillis, @Nullable List<Event> events) {
    Update.Change[] changes = new Update.Change[current.size()];
    Arrays.fill(changes, Update.Change.NONE);
    for (Watched key : watched) {
      if (key.hasChanged(current.get(key.key))) {
        return new Decision(Arrays.asList(changes), StepAnswers.NOTHING_DONE);
      }
    }
    List<Reading> now = new ArrayList<>(current);
    StepAnswers.Writer answers = new StepAnswers.Writer();
    long writtenBytes = 0;
    for (Step step : steps) {
      if (step instanceof Read read) {
        answers.add(now.get(read.key));
      } else if (step instanceof Change change) {
        List<Reading> shown = Arrays.stream(change.keys).mapToObj(now::get).toList();
        Decision decision = change.update.decide(shown, nowMillis);
        for (int i = 0; i < change.keys.length; i++) {
          int key = change.keys[i];
          Update.Change made = decision.changes().get(i);
          if (!(made instanceof Update.Change.None)) {
            writtenBytes += bytesOf(made) - bytesOf(changes[key]);
            changes[key] = Update.Change.both(changes[key], made);
            now.set(key, new Reading(now.get(key).context(), shownBy(made, nowMillis)));
          }
        }
        answers.add(decision.reply());
        if (events != null) {
          change.passOn(change.update.events(shown, decision, nowMillis), events);
        }
      }
      if (Math.max(writtenBytes, answers.sizeBytes()) > maxBytes) {
        return new Decision(
            Collections.nCopies(changes.length, Update.Change.NONE), StepAnswers.TOO_LARGE);
      }
    }
    return new Decision(Arrays.asList(changes), answers.toBytes());
  }

  @Override
  public boolean usesElements() {
    return steps.stream()
        .anyMatch(step -> step instanceof Change change && change.update.usesElements());
  }

  @Override
  public byte[] run(List<Draft> keys, @Nullable List<Event> events) {
    if (watched.stream().anyMatch(key -> key.hasChanged(keys.get(key.key).original()))) {
      return StepAnswers.NOTHING_DONE;
    }
    StepAnswers.Writer answers = new StepAnswers.Writer();
    for (Step step : steps) {
      if (step instanceof Read read) {
        answers.add(keys.get(read.key).reading());
      } else if (step instanceof Change change) {
        List<Event> its = new ArrayList<>(0);
        byte[] reply =
            change.update.run(
                Arrays.stream(change.keys).mapToObj(keys::get).toList(),
                events == null ? null : its);
        if (keys.get(0).occasion().isAbandoned()) {
          return StepAnswers.abandoned(reply);
        }
        answers.add(reply);
        change.passOn(its, events);
      }
      if (answers.sizeBytes() > maxBytes) {
        throw new StepTooLarge();
      }
    }
    return answers.toBytes();
  }

  private static long bytesOf(Update.Change change) {
    return change instanceof Update.Change.Put put ? put.value().length : 0;
  }

  private static List<Sibling> shownBy(Update.Change made, long nowMillis) {
    if (!(made instanceof Update.Change.Put put)) {
      return List.of();
    }
    Sibling value =
        new Sibling(
            NO_DOT,
            HybridClock.ofMillis(nowMillis),
            put.expiryMillis(),
            put.type(),
            Sibling.Form.VALUE,
            put.value(),
            NO_REQUEST,
            true);
    return value.isLive(nowMillis) ? List.of(value) : Collections.emptyList();
  }

  @Override
  public int valueBytes() {
    long bytes = 0;
    for (Step step : steps) {
      bytes += step instanceof Change change ? change.update.valueBytes() : 0;
    }
    return (int) Math.min(bytes, Integer.MAX_VALUE);
  }

  @Override
  public byte[] encode() {
    FieldWriter out = OPCODE.begin(64 + 64 * steps.size()).i32(watched.size());
    for (Watched key : watched) {
      out.i32(key.key).bytes(StepAnswers.encode(key.reading));
    }
    out.i32(steps.size());
    for (Step step : steps) {
      if (step instanceof Read read) {
        out.u8(READ).i32(read.key);
      } else if (step instanceof Change change) {
        out.u8(CHANGE).i32(change.keys.length);
        for (int key : change.keys) {
          out.i32(key);
        }
        out.bytes(change.update.encode());
      }
    }
    return out.i64(maxBytes).toBytes();
  }

  private static TransactionUpdate read(FieldReader in) {
    List<Watched> watched = new ArrayList<>();
    for (int left = in.i32(); left > 0; left--) {
      watched.add(new Watched(in.i32(), StepAnswers.decode(in.bytes())));
    }
    List<Step> steps = new ArrayList<>();
    for (int left = in.i32(); left > 0; left--) {
      steps.add(in.u8() == READ ? new Read(in.i32()) : readChange(in));
    }
    return new TransactionUpdate(List.copyOf(watched), List.copyOf(steps), in.i64());
  }

  private static Change readChange(FieldReader in) {
    List<Integer> keys = new ArrayList<>();
    for (int left = in.i32(); left > 0; left--) {
      keys.add(in.i32());
    }
    return new Change(keys.stream().mapToInt(Integer::intValue).toArray(), in.update());
  }
}
