package io.cartwheel.resp.command.script;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The scripts of a node that SCRIPT KILL may end. Short ones are not among them, so that the
 * command cannot hit an ordinary script that happens to run. Safe for use by all threads.
 */
final class LongScripts {
  private final Set<Runnable> killSwitches = new LinkedHashSet<>();

  synchronized void add(Runnable killSwitch) {
    killSwitches.add(killSwitch);
  }

  /** Afterwards the switch either has been run or never will be. */
  synchronized void remove(Runnable killSwitch) {
    killSwitches.remove(killSwitch);
  }

  /** Ends the script that became long first; false if there is none. */
  synchronized boolean killOldest() {
    if (killSwitches.isEmpty()) {
      return false;
    }
    Runnable oldest = killSwitches.iterator().next();
    killSwitches.remove(oldest);
    oldest.run();
    return true;
  }
}
