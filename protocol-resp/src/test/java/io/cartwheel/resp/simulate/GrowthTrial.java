package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.command.CommandSpec;
import java.util.List;
import java.util.Locale;

/** One way to run a {@link GrowthCase}, and the two sizes whose costs are compared. */
record GrowthTrial(GrowthCase subject, Route route, int smallSize, int largeSize) {
  /** How the command is sent. */
  enum Mode {
    ALONE,
    MULTI,
    SCRIPT,
    /** In a MULTI that also reads a key of another slot, and so is a transaction. */
    ACROSS_SLOTS
  }

  /** The client's node, with regard to the key {@code k}. */
  enum Place {
    /** An owner that forwards writes to the first. */
    OWNER,
    NON_OWNER,
    GATEWAY
  }

  record Route(Consistency level, Mode mode, Place place) {
    /** In the recommended setup. */
    static Route atGateway(Mode mode) {
      return new Route(Consistency.TRANSACTIONAL, mode, Place.GATEWAY);
    }

    @Override
    public String toString() {
      return (level + " " + mode + " " + place).toLowerCase(Locale.ROOT);
    }
  }

  boolean mayBeLinear() {
    return Cliff.mayBeLinear(subject, route);
  }

  /** Whether the command is allowed in its mode. */
  boolean isPossible() {
    CommandSpec spec = subject.spec();
    return switch (route.mode) {
      case ALONE -> true;
      case MULTI, ACROSS_SLOTS -> !spec.has("no_multi") && !spec.name().equals("watch");
      case SCRIPT -> !spec.has("noscript") && (spec.hasKeys() || !spec.isWrite()) && fitsLuaStack();
    };
  }

  /** Lua's {@code unpack} takes fewer than 8,000 values, in Redis too. */
  private boolean fitsLuaStack() {
    return !subject.command().words().contains("(")
        || subject.command().calls(largeSize, "").get(0).words.size() < 7_000;
  }

  /** What the client sends to run this call of the command. */
  List<Call> wrap(Call call) {
    return switch (route.mode) {
      case ALONE -> List.of(call);
      case MULTI -> Call.transaction(List.of(call));
      case ACROSS_SLOTS -> Call.transaction(List.of(call, new Call("EXISTS", "elsewhere")));
      case SCRIPT -> {
        List<String> keys =
            subject.spec().hasKeys()
                ? subject
                    .spec()
                    .keyPositions(GrowthCase.argv(call.words))
                    .mapToObj(call.words::get)
                    .toList()
                : List.of();
        yield List.of(
            new Call("EVAL", "return redis.call(unpack(ARGV))", keys.size(), keys, call.words));
      }
    };
  }

  @Override
  public String toString() {
    return subject + " [" + route + "]";
  }
}
