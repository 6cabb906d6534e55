package io.cartwheel.resp.command.strings;

import static io.cartwheel.resp.command.strings.SetUpdate.GET;
import static io.cartwheel.resp.command.strings.SetUpdate.IF_EXISTS;
import static io.cartwheel.resp.command.strings.SetUpdate.IF_NONE;
import static io.cartwheel.resp.command.strings.SetUpdate.KEEP_TTL;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.argument.Expiry;
import io.cartwheel.resp.command.plan.ReplyException;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The words after {@code SET key value}, {@code GETEX key} and MSETEX's pairs. They are read in
 * Redis's way: in any order, an option may be repeated, and whatever does not go with those before
 * it is a syntax error.
 */
final class SetOptions {
  int flags;
  boolean persist;
  Expiry.@Nullable Unit unit;

  /** The time, if there is a unit. */
  byte[] time = {};

  @Nullable ValueCondition condition;
  byte @Nullable [] token;
  byte @Nullable [] w;

  static SetOptions ofSet(Call call) throws ReplyException {
    SetOptions options = new SetOptions();
    int at = 3;
    while (at < call.argc()) {
      at += options.wordsTaken(call, at, SetOptions::takesFlag, true);
    }
    if (options.token != null && (options.flags != 0 || options.condition != null)) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    return options;
  }

  static SetOptions ofMsetex(Call call, int from) throws ReplyException {
    SetOptions options = new SetOptions();
    int at = from;
    while (at < call.argc()) {
      at += options.wordsTaken(call, at, SetOptions::takesFlag, false);
    }
    if (options.has(GET)) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    return options;
  }

  static SetOptions ofGetex(Call call) throws ReplyException {
    SetOptions options = new SetOptions();
    int at = 2;
    while (at < call.argc()) {
      at += options.wordsTaken(call, at, SetOptions::takesPersist, false);
    }
    return options;
  }

  /** How many words the option at this place has. */
  private int wordsTaken(
      Call call, int at, BiPredicate<SetOptions, byte[]> takesSingle, boolean isSet)
      throws ReplyException {
    byte[] word = call.arg(at);
    if (takesSingle.test(this, word)) {
      return 1;
    }
    if (at + 1 < call.argc()) {
      byte[] next = call.arg(at + 1);
      if (takesTime(word, next)
          || (isSet && (takesCondition(word, next) || takesOurs(word, next)))) {
        return 2;
      }
    }
    throw new ReplyException(Arguments.SYNTAX_ERROR);
  }

  boolean has(int flag) {
    return (flags & flag) != 0;
  }

  private boolean takesFlag(byte[] word) {
    int flag;
    if (Args.is(word, "NX") && !has(IF_EXISTS) && condition == null) {
      flag = IF_NONE;
    } else if (Args.is(word, "XX") && !has(IF_NONE) && condition == null) {
      flag = IF_EXISTS;
    } else if (Args.is(word, "GET")) {
      flag = GET;
    } else if (Args.is(word, "KEEPTTL") && unit == null) {
      flag = KEEP_TTL;
    } else {
      return false;
    }
    flags |= flag;
    return true;
  }

  private boolean takesPersist(byte[] word) {
    if (Args.is(word, "PERSIST") && unit == null) {
      persist = true;
      return true;
    }
    return false;
  }

  private boolean takesTime(byte[] word, byte[] next) {
    for (Expiry.Unit candidate : Expiry.Unit.values()) {
      if (Args.is(word, candidate.name())) {
        if (has(KEEP_TTL) || persist || (unit != null && unit != candidate)) {
          return false;
        }
        unit = candidate;
        time = next;
        return true;
      }
    }
    return false;
  }

  private boolean takesCondition(byte[] word, byte[] next) {
    ValueCondition.Kind kind = Args.constant(ValueCondition.Kind.values(), word);
    boolean fits = condition == null || condition.kind() == kind;
    if (kind == null || !fits || has(IF_NONE) || has(IF_EXISTS)) {
      return false;
    }
    condition = new ValueCondition(kind, next);
    return true;
  }

  private boolean takesOurs(byte[] word, byte[] next) {
    if (Args.is(word, "CONTEXT") && token == null) {
      token = next;
    } else if (Args.is(word, "W") && w == null) {
      w = next;
    } else {
      return false;
    }
    return true;
  }
}
