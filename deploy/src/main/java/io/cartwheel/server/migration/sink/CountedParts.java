package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Moves the progress during a large value, for a reader that is done with each part at once. */
public final class CountedParts implements Parts {
  private final Parts value;
  private final Report report;
  private int uncounted;

  public CountedParts(Parts value, Report report) {
    this.value = value;
    this.report = report;
  }

  @Override
  public @Nullable Part next() throws IOException {
    Part part = value.next();
    uncounted += part == null ? 0 : ValueHead.elementsOf(part);
    if (uncounted > ValueHead.MAX_ELEMENTS) {
      report.advanceElements(uncounted, uncounted);
      uncounted = 0;
    }
    return part;
  }
}
