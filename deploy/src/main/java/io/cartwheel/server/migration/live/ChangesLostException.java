package io.cartwheel.server.migration.live;

import io.cartwheel.server.client.ServerUrl;
import java.io.IOException;

/** Changes have been missed, so everything has to be copied again. */
public final class ChangesLostException extends IOException {
  private static final long serialVersionUID = 1;

  public ChangesLostException(String why) {
    super(why);
  }

  public static ChangesLostException ofMovedSlots() {
    return new ChangesLostException("the source is moving slots");
  }

  public static ChangesLostException ofReplaced(ServerUrl redis) {
    return new ChangesLostException(redis + " has restarted or failed over");
  }
}
