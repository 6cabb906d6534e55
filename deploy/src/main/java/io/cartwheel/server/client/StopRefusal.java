package io.cartwheel.server.client;

import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads the error with which {@code RING OKTOSTOP} refuses. */
@NullMarked
public final class StopRefusal {
  public static final String CODE = "UNSAFE";

  private static final Pattern PERMANENT =
      Pattern.compile(CODE + " ([^;]*( has no second copy| need every node)(; |$))+");

  private StopRefusal() {}

  /** Whether only a change of the cluster ends the refusal, and none is under way. */
  public static boolean isPermanent(String error) {
    return PERMANENT.matcher(error).matches();
  }
}
