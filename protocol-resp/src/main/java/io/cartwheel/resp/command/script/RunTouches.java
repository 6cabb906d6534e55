package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.Touch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Postpones the touches of the keys whose idle times one run of a script has read. The run may be
 * repeated, and a clean-up would then take its own aborted DEL for a use of the key. For one thread
 * at a time.
 */
@NullMarked
final class RunTouches {
  private final Call call;

  /** The transaction has loaded these keys, so its memory limit bounds their number. */
  private final Map<Key, Touch> postponed = new HashMap<>();

  RunTouches(Call call) {
    this.call = call;
  }

  /** The run is about to read the key's idle time, which has to show its own earlier uses. */
  void onIdleTime(Key key) {
    Touch earlier = postponed.put(key, Touch.NEVER);
    if (earlier != null) {
      call.touch(List.of(key), earlier);
    }
  }

  void touch(List<Key> used, Touch touch) {
    for (Key key : used) {
      Touch earlier = postponed.get(key);
      if (earlier == null) {
        call.touch(List.of(key), touch);
      } else if (touch.compareTo(earlier) > 0) {
        postponed.put(key, touch);
      }
    }
  }

  void onCommitted() {
    postponed.forEach((key, touch) -> call.touch(List.of(key), touch));
  }
}
