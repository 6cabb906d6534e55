package io.cartwheel.resp.rdb;

import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A value that is read part by part, once. */
@FunctionalInterface
public interface Parts {
  /**
   * Null at the end.
   *
   * @throws TooLargeException if a part exceeds a limit; the value ends there
   */
  @Nullable Part next() throws IOException;

  static Parts of(List<? extends Part> parts) {
    Iterator<? extends Part> rest = parts.iterator();
    return () -> rest.hasNext() ? rest.next() : null;
  }

  /** These parts, and then the others. */
  default Parts followedBy(Parts others) {
    return () -> {
      Part part = next();
      return part != null ? part : others.next();
    };
  }
}
