package io.cartwheel.resp.server.io;

import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How far a reply has come that is made item by item, or page by page. On its session's loop. */
public final class ReplyItems {
  private final List<? extends Plan> plans;
  private final Plan.@Nullable Pages pages;

  /** How many items have been asked for; those of a page count once it has come. */
  private long begun;

  private boolean awaitsPage;

  public ReplyItems(List<? extends Plan> plans) {
    this.plans = plans;
    this.pages = null;
  }

  public ReplyItems(Plan.Pages pages) {
    this.plans = List.of();
    this.pages = pages;
  }

  /** Null if each item has a plan of its own. */
  public Plan.@Nullable Pages pages() {
    return pages;
  }

  private long count() {
    return pages == null ? plans.size() : pages.count();
  }

  public boolean hasBegun() {
    return begun > 0 || awaitsPage;
  }

  /** Whether there is something to ask for now. Where a page begins depends on the one before. */
  public boolean hasNext() {
    return begun < count() && !awaitsPage;
  }

  public Plan next() {
    awaitsPage = pages != null;
    return pages == null ? plans.get((int) begun++) : pages.page().apply(begun);
  }

  /** Writes what comes before the items. */
  public void begin(SessionOutput output, int version) {
    output.beginLike(pages == null ? Reply.EMPTY_ARRAY : pages.empty(), count(), version);
  }

  /** Writes what the oldest plan of {@link #next} has answered. */
  public void write(Reply reply, SessionOutput output, int version) {
    if (pages == null) {
      output.write(reply, version);
    } else if (reply instanceof Reply.Array page) {
      page.items().forEach(item -> output.write(item, version));
      begun += page.items().size();
      awaitsPage = false;
    } else if (reply instanceof Reply.Bulk page) {
      output.write(new Reply.Encoded(page.bytes(), page.bytes()), version);
      begun += page.bytes().length;
      awaitsPage = false;
    }
  }
}
