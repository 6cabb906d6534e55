package io.cartwheel.server;

import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import io.cartwheel.cluster.environment.EventLoop;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** Finds constructors that start work: another thread would meet a half-built object. */
final class EagerConstructors {
  private EagerConstructors() {}

  /** For each such constructor, the chain of calls by which it starts the work. */
  static List<String> in(JavaClasses classes) {
    return classes.stream()
        .flatMap(type -> type.getConstructors().stream())
        .flatMap(constructor -> chainFrom(constructor, new HashSet<>()).stream())
        .sorted()
        .toList();
  }

  private static Optional<String> chainFrom(JavaCodeUnit caller, Set<JavaCodeUnit> seen) {
    if (!caller.getOwner().getName().startsWith("io.cartwheel") || !seen.add(caller)) {
      return Optional.empty();
    }
    return caller.getCallsFromSelf().stream()
        .filter(call -> !call.isDeclaredInLambda())
        .map(call ->
            startsWork(call)
                ? Optional.of(call.getName())
                : call.getTarget().resolveMember().flatMap(callee -> chainFrom(callee, seen)))
        .flatMap(Optional::stream)
        .findFirst()
        .map(rest -> caller.getOwner().getSimpleName() + "." + caller.getName() + " > " + rest);
  }

  private static boolean startsWork(JavaCall<?> call) {
    JavaClass owner = call.getTargetOwner();
    boolean runsTasks =
        Stream.of(Executor.class, EventLoop.class, Thread.class, CompletableFuture.class)
            .anyMatch(owner::isAssignableTo);
    return runsTasks && call.getName().matches("start|execute|submit|schedule.*|.*Async");
  }
}
