package io.cartwheel.resp.command.plan;

import io.cartwheel.resp.protocol.Reply;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plans of commands that gather figures in the background and then render them. The rendering runs
 * in a callback on an event loop, where an exception would stop the node. A report changes nothing,
 * so its failure is only an error reply.
 */
public final class ReportPlans {
  private static final Logger log = LoggerFactory.getLogger(ReportPlans.class);

  private ReportPlans() {}

  /**
   * @param gather is given what takes the figures: once, on any thread
   */
  public static <T> Plan.Task of(Consumer<Consumer<T>> gather, Function<T, Reply> render) {
    return new Plan.Task(done -> gather.accept(figures -> done.accept(orError(figures, render))));
  }

  private static <T> Reply orError(T figures, Function<T, Reply> render) {
    try {
      return render.apply(figures);
    } catch (RuntimeException defect) {
      log.error("a report has failed", defect);
      return Reply.err("internal error");
    }
  }
}
