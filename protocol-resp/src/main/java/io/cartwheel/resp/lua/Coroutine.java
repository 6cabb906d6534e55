package io.cartwheel.resp.lua;

import java.util.Locale;

/** A Lua coroutine: a call stack of its own, which {@link Sandbox#resume} runs. */
public final class Coroutine extends LuaValue {
  enum Status {
    /** It has not begun, or it has yielded. */
    SUSPENDED,
    /** Its code is being run. */
    RUNNING,
    /** It waits for a coroutine that it has resumed. */
    NORMAL,
    /** Its function has returned or failed. */
    DEAD
  }

  final LuaFunction body;
  final Frame bottom = new Frame(null, null, 0);

  /** Where it goes on; the bottom if it has not begun. */
  Frame top = bottom;

  Status status = Status.SUSPENDED;

  /** How deep Java had called into Lua when it was resumed. It can yield only from that depth. */
  int nesting;

  public Coroutine(LuaFunction body) {
    this.body = body;
  }

  public boolean isSuspended() {
    return status == Status.SUSPENDED;
  }

  /** As {@code coroutine.status} returns it. */
  public String status() {
    return status.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public String typeName() {
    return "thread";
  }
}
