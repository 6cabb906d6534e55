package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.request.Trait;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What the dispatch asks of a plan before it runs. Each question covers every {@link Plan.Kind}.
 */
public final class Plans {
  private Plans() {}

  /** Whether the plan has the same effect in a connection's batch as alone. */
  public static boolean fitsBatch(Plan plan, boolean hasKeys) {
    return switch (plan.kind()) {
      case READ -> ((Plan.Read) plan).r() == 0;
      case WRITE -> ((Plan.Write) plan).hasNoOptions();
      case EACH -> ((Plan.Each) plan).parts().stream().allMatch(part -> fitsBatch(part, hasKeys));
      case STEPS -> {
        Plan.Steps steps = (Plan.Steps) plan;
        yield steps.beginsAsInTransaction() && fitsBatch(steps.first(), hasKeys);
      }
      case WAITING -> fitsBatch(((Plan.Waiting) plan).atOnce(), hasKeys);
      case TASK -> !hasKeys;
      case COMBINE, LOCAL, SCRIPT -> true;
      case REFINED, PAGES, DEFERRED -> false;
    };
  }

  /** The plan's first request if it may share a message with other writes of its key; else null. */
  public static Plan.@Nullable Write sharableWrite(Plan plan) {
    return switch (plan.kind()) {
      case WRITE -> {
        Plan.Write write = (Plan.Write) plan;
        yield write.hasNoOptions() && !write.update().traits().has(Trait.UNBATCHED) ? write : null;
      }
      case EACH -> {
        Plan.Each each = (Plan.Each) plan;
        yield each.needsJoin() ? null : sharableWrite(each.parts().get(0));
      }
      case STEPS -> {
        Plan.Steps steps = (Plan.Steps) plan;
        yield steps.beginsAsInTransaction() ? sharableWrite(steps.first()) : null;
      }
      case READ, COMBINE, REFINED, PAGES, DEFERRED, LOCAL, TASK, WAITING, SCRIPT -> null;
    };
  }

  /** The same plan with each of its writes changed. Tasks and scripts make their own requests. */
  public static Plan mapWrites(Plan plan, UnaryOperator<Plan.Write> change) {
    return switch (plan.kind()) {
      case WRITE -> change.apply((Plan.Write) plan);
      case EACH -> {
        Plan.Each each = (Plan.Each) plan;
        yield new Plan.Each(
            each.parts().stream().map(part -> mapSingle(part, change)).toList(),
            each.join(),
            each.participle(),
            each.isDeletion());
      }
      case STEPS -> {
        Plan.Steps steps = (Plan.Steps) plan;
        yield new Plan.Steps(
            mapSingle(steps.first(), change),
            result -> {
              Plan next = steps.sequel().after(result);
              return next == null ? null : mapSequel(next, change);
            },
            mapSingle(steps.atOnce(), change));
      }
      case READ, COMBINE, REFINED, PAGES, DEFERRED, LOCAL, TASK, WAITING, SCRIPT -> plan;
    };
  }

  private static Plan mapSequel(Plan next, UnaryOperator<Plan.Write> change) {
    return next instanceof Plan.Deferred later
        ? new Plan.Deferred(to -> later.begin().accept(plan -> to.accept(mapWrites(plan, change))))
        : mapWrites(next, change);
  }

  private static Plan.Single mapSingle(Plan.Single plan, UnaryOperator<Plan.Write> change) {
    return (Plan.Single) mapWrites(plan, change);
  }
}
