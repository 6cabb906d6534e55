package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.request.Trait;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** What the dispatch asks of a plan before it runs. Each question covers every kind of plan. */
public final class Plans {
  private Plans() {}

  /** Whether the plan has the same effect in a connection's batch as alone. */
  public static boolean fitsBatch(Plan plan, boolean hasKeys) {
    return switch (plan) {
      case Plan.Read read -> read.r() == 0 && !read.wantsToken();
      case Plan.Write write -> write.hasNoOptions();
      case Plan.Each each -> each.parts().stream().allMatch(part -> fitsBatch(part, hasKeys));
      case Plan.Steps steps -> steps.beginsAsInTransaction() && fitsBatch(steps.first(), hasKeys);
      case Plan.Waiting waiting -> fitsBatch(waiting.atOnce(), hasKeys);
      case Plan.Task _ -> !hasKeys;
      case Plan.Combine _, Plan.Local _, Plan.Script _ -> true;
      case Plan.Refined _, Plan.Pages _, Plan.Deferred _ -> false;
    };
  }

  /** The plan's first request if it may share a message with other writes of its key; else null. */
  public static Plan.@Nullable Write sharableWrite(Plan plan) {
    return switch (plan) {
      case Plan.Write write ->
          write.hasNoOptions() && !write.update().traits().has(Trait.UNBATCHED) ? write : null;
      case Plan.Each each -> each.needsJoin() ? null : sharableWrite(each.parts().get(0));
      case Plan.Steps steps -> steps.beginsAsInTransaction() ? sharableWrite(steps.first()) : null;
      case Plan.Read _,
          Plan.Combine _,
          Plan.Refined _,
          Plan.Pages _,
          Plan.Deferred _,
          Plan.Local _,
          Plan.Task _,
          Plan.Waiting _,
          Plan.Script _ ->
          null;
    };
  }

  /** The same plan with each of its writes changed. Tasks and scripts make their own requests. */
  public static Plan mapWrites(Plan plan, UnaryOperator<Plan.Write> change) {
    return switch (plan) {
      case Plan.Write write -> change.apply(write);
      case Plan.Each each ->
          new Plan.Each(
              each.parts().stream().map(part -> mapSingle(part, change)).toList(),
              each.join(),
              each.participle(),
              each.isDeletion());
      case Plan.Steps steps ->
          new Plan.Steps(
              mapSingle(steps.first(), change),
              result -> {
                Plan next = steps.sequel().after(result);
                return next == null ? null : mapSequel(next, change);
              },
              mapSingle(steps.atOnce(), change));
      case Plan.Read _,
          Plan.Combine _,
          Plan.Refined _,
          Plan.Pages _,
          Plan.Deferred _,
          Plan.Local _,
          Plan.Task _,
          Plan.Waiting _,
          Plan.Script _ ->
          plan;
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
