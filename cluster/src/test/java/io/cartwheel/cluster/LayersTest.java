package io.cartwheel.cluster;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.elements.ClassesShould;
import com.tngtech.archunit.library.Architectures;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.shard.Calls;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Calendar;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.Timer;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The house: who may import whom, and what the core may not know of the machine it runs on. Outside
 * {@code transport} the same inputs give the same run, on every machine and every time.
 */
@Tag("slow")
class LayersTest {
  private static final String CLUSTER = "io.cartwheel.cluster..";
  private static final String TRANSPORT = "io.cartwheel.cluster.transport..";

  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.cartwheel.cluster");

  @Test
  void theClassesAreThere() {
    assertTrue(CLASSES.contain("io.cartwheel.cluster.version.Row"));
    assertTrue(CLASSES.stream().noneMatch(c -> c.getName().endsWith("Test")));
  }

  @Test
  void arrowsGoDown() {
    Architectures.layeredArchitecture()
        .consideringOnlyDependenciesInLayers()
        .withOptionalLayers(true)
        .layer("version")
        .definedBy("io.cartwheel.cluster.version..")
        .layer("ring")
        .definedBy("io.cartwheel.cluster.ring..")
        .layer("environment")
        .definedBy("io.cartwheel.cluster.environment..")
        .layer("message")
        .definedBy("io.cartwheel.cluster.message..")
        .layer("transport")
        .definedBy(TRANSPORT)
        .layer("shard")
        .definedBy("io.cartwheel.cluster.shard..")
        .layer("request")
        .definedBy("io.cartwheel.cluster.request..")
        .layer("coordinate")
        .definedBy("io.cartwheel.cluster.coordinate..")
        .layer("replica")
        .definedBy("io.cartwheel.cluster.replica..")
        .layer("time")
        .definedBy("io.cartwheel.cluster.time..")
        .layer("membership")
        .definedBy("io.cartwheel.cluster.membership..")
        .layer("handoff")
        .definedBy("io.cartwheel.cluster.handoff..")
        .layer("stream")
        .definedBy("io.cartwheel.cluster.stream..")
        .layer("antientropy")
        .definedBy("io.cartwheel.cluster.antientropy..")
        .layer("reap")
        .definedBy("io.cartwheel.cluster.reap..")
        .layer("eviction")
        .definedBy("io.cartwheel.cluster.eviction..")
        .layer("restore")
        .definedBy("io.cartwheel.cluster.restore..")
        .layer("inspect")
        .definedBy("io.cartwheel.cluster.inspect..")
        .layer("bus")
        .definedBy("io.cartwheel.cluster.bus..")
        .layer("system")
        .definedBy("io.cartwheel.cluster.system..")
        .layer("site")
        .definedBy("io.cartwheel.cluster.site..")
        .layer("node")
        .definedBy("io.cartwheel.cluster.node..")
        .whereLayer("node")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("site")
        .mayOnlyBeAccessedByLayers("node")
        .whereLayer("handoff")
        .mayOnlyBeAccessedByLayers("node")
        .whereLayer("antientropy")
        .mayOnlyBeAccessedByLayers("site", "node")
        .whereLayer("stream")
        .mayOnlyBeAccessedByLayers("site", "antientropy", "node")
        .whereLayer("reap")
        .mayOnlyBeAccessedByLayers("node")
        .whereLayer("eviction")
        .mayOnlyBeAccessedByLayers("node")
        .whereLayer("restore")
        .mayOnlyBeAccessedByLayers("node")
        .whereLayer("inspect")
        .mayOnlyBeAccessedByLayers("node")
        .whereLayer("bus")
        .mayOnlyBeAccessedByLayers("node")
        .whereLayer("system")
        .mayOnlyBeAccessedByLayers("site", "node")
        .whereLayer("request")
        .mayOnlyBeAccessedByLayers(
            "site", "coordinate", "bus", "system", "inspect", "eviction", "restore", "node")
        .whereLayer("coordinate")
        .mayOnlyBeAccessedByLayers("site", "node")
        .whereLayer("replica")
        .mayOnlyBeAccessedByLayers(
            "site",
            "handoff",
            "stream",
            "antientropy",
            "reap",
            "bus",
            "system",
            "inspect",
            "eviction",
            "restore",
            "node")
        .whereLayer("time")
        .mayOnlyBeAccessedByLayers("membership", "coordinate", "node")
        .whereLayer("membership")
        .mayOnlyBeAccessedByLayers("handoff", "antientropy", "reap", "node")
        .whereLayer("shard")
        .mayOnlyBeAccessedByLayers(
            "site",
            "coordinate",
            "replica",
            "membership",
            "handoff",
            "stream",
            "antientropy",
            "reap",
            "bus",
            "system",
            "inspect",
            "eviction",
            "restore",
            "node")
        .whereLayer("message")
        .mayOnlyBeAccessedByLayers(
            "time",
            "site",
            "transport",
            "shard",
            "request",
            "coordinate",
            "replica",
            "membership",
            "handoff",
            "stream",
            "antientropy",
            "reap",
            "bus",
            "system",
            "inspect",
            "eviction",
            "node")
        .whereLayer("transport")
        .mayOnlyBeAccessedByLayers(
            "site", "coordinate", "replica", "membership", "handoff", "antientropy", "reap", "node")
        .check(CLASSES);
    only("format").check(CLASSES);
    only("version", "environment", "format").check(CLASSES);
    only("ring", "environment", "format").check(CLASSES);
    only("environment").check(CLASSES);
    only("threshold").check(CLASSES);
    only("collection", "version", "ring", "threshold").check(CLASSES);
    only("metric").check(CLASSES);
    only("state").check(CLASSES);
    only("memory", "environment", "metric").check(CLASSES);
  }

  @Test
  void membershipIsLayered() {
    within("membership", "stored").check(CLASSES);
    within("membership", "gossip", "stored").check(CLASSES);
    within("membership", "health", "gossip", "stored").check(CLASSES);
    within("membership", "lease", "health", "gossip", "stored").check(CLASSES);
    within("membership", "settings", "lease", "health", "gossip", "stored").check(CLASSES);
  }

  @Test
  void theBusIsLayered() {
    within("bus", "route").check(CLASSES);
    within("bus", "delivery", "route").check(CLASSES);
    within("bus", "order", "delivery", "route").check(CLASSES);
    within("bus", "tracking", "delivery", "route").check(CLASSES);
    within("bus", "blocking", "route").check(CLASSES);
  }

  @Test
  void theExecutorIsLayered() {
    String execute = "coordinate.transaction.execute";
    within(execute, "context").check(CLASSES);
    within(execute, "workspace", "context").check(CLASSES);
    within(execute, "load", "workspace", "context").check(CLASSES);
    within(execute, "run", "load", "workspace", "context").check(CLASSES);
    within(execute, "prepare", "workspace", "context").check(CLASSES);
    within(execute, "attempt", "prepare", "run", "load", "workspace", "context").check(CLASSES);
    within(execute, "schedule", "attempt", "run", "load", "context").check(CLASSES);
  }

  @Test
  void nothingAboveTheClusterIsKnown() {
    noClasses()
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                "io.cartwheel.resp..", "io.cartwheel.server..", "io.cartwheel.conformance.."))
        .check(CLASSES);
  }

  @Test
  void packagesFormNoCycle() {
    slices().matching("io.cartwheel.cluster.(*)..").should().beFreeOfCycles().check(CLASSES);
    slices().matching("io.cartwheel.cluster.(**)").should().beFreeOfCycles().check(CLASSES);
  }

  /** All others ask {@code Owners}, so that one place says what counts while a partition moves. */
  @Test
  void onlyTheRingReadsWhomAnEntryNames() {
    noClasses()
        .that(
            resideOutsideOfPackage("io.cartwheel.cluster.ring..").and(not(simpleName("RingCodec"))))
        .should()
        .accessTargetWhere(
            describe(
                "reads whom an entry names",
                access ->
                    access.getTargetOwner().isEquivalentTo(PartitionTable.Entry.class)
                        && List.of("holder", "committed", "target").contains(access.getName())))
        .check(CLASSES);
  }

  /**
   * Services wait for peers with {@code CallGroup}, {@code FanOut} or {@code RepeatedCall}. The
   * exceptions keep their own state for each call, or get replies in parts.
   */
  @Test
  void servicesDoNotManageCallsByHand() {
    noClasses()
        .that(
            resideOutsideOfPackage("io.cartwheel.cluster.shard..")
                .and(resideOutsideOfPackage("io.cartwheel.cluster.coordinate.."))
                .and(
                    not(
                        nameMatching(
                            ".*\\.(DeliveryCall|EventStream|Reaper|RemotePlaces|RowSender)(\\$.*)?"))))
        .should()
        .accessTargetWhere(
            describe(
                "opens a call",
                access ->
                    access.getTargetOwner().isEquivalentTo(Calls.class)
                        && List.of("ask", "expect").contains(access.getName())))
        .check(CLASSES);
  }

  @Test
  void nettyIsKnownInTransportOnly() {
    noClasses()
        .that(resideOutsideOfPackage(TRANSPORT))
        .should()
        .dependOnClassesThat(resideInAPackage("io.netty.."))
        .check(CLASSES);
  }

  @Test
  void storageIsKnownWhereRowsAreStored() {
    noClasses()
        .that(
            resideOutsideOfPackage("io.cartwheel.cluster.replica..")
                .and(resideOutsideOfPackage("io.cartwheel.cluster.node..")))
        .should()
        .dependOnClassesThat(
            resideInAPackage("io.cartwheel.storage..").and(not(simpleName("Durability"))))
        .check(CLASSES);
    noClasses().should().dependOnClassesThat(resideInAPackage("org.rocksdb..")).check(CLASSES);
  }

  @Test
  void timeThreadsAndChanceComeInThroughPorts() {
    outsideTransport()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(System.class, "identityHashCode", Object.class)
        .orShould()
        .callMethod(Math.class, "random")
        .orShould()
        .callMethod(UUID.class, "randomUUID")
        .orShould()
        .callConstructor(SplittableRandom.class)
        .orShould()
        .callConstructor(Random.class)
        .orShould()
        .dependOnClassesThat(
            resideInAPackage("java.util.concurrent..")
                .and(resideOutsideOfPackage("java.util.concurrent.atomic.."))
                .and(not(belongToAnyOf(Executor.class, TimeUnit.class))))
        .check(CLASSES);
    outsideTransport()
        .dependOnClassesThat(
            belongToAnyOf(
                Thread.class,
                SecureRandom.class,
                ThreadLocalRandom.class,
                Timer.class,
                Date.class,
                Calendar.class,
                java.time.Clock.class,
                Instant.class))
        .orShould()
        .dependOnClassesThat(
            resideInAnyPackage("java.net..", "java.nio.file..", "java.nio.channels.."))
        .check(CLASSES);
  }

  /**
   * The iteration order of these varies between runs or versions. A hash map that is only looked up
   * is welcome; who builds one must not iterate any map, since byte code does not say which.
   */
  @Test
  void collectionsOfVaryingOrderAreNotIterated() {
    outsideTransport()
        .callMethodWhere(
            describe(
                "Set.of, Set.copyOf, Map.copyOf",
                call ->
                    (call.getTargetOwner().isEquivalentTo(Set.class)
                            || call.getTargetOwner().isEquivalentTo(Map.class))
                        && (call.getName().equals("copyOf")
                            || (call.getName().equals("of")
                                && call.getTarget().getRawParameterTypes().size() > 2)
                            || call.getName().equals("ofEntries"))))
        .orShould()
        .dependOnClassesThat(belongToAnyOf(WeakHashMap.class))
        .check(CLASSES);
    noneIterates(HashMap.class, Map.class, List.of("keySet", "values", "entrySet", "forEach"));
    noneIterates(
        IdentityHashMap.class, Map.class, List.of("keySet", "values", "entrySet", "forEach"));
    noneIterates(HashSet.class, Set.class, List.of("iterator", "stream", "forEach", "toArray"));
  }

  private static void noneIterates(Class<?> built, Class<?> face, List<String> iterating) {
    DescribedPredicate<JavaClass> builds =
        describe(
            "build a " + built.getSimpleName(),
            c ->
                c.getConstructorCallsFromSelf().stream()
                    .anyMatch(call -> call.getTargetOwner().isEquivalentTo(built)));
    noClasses()
        .that(builds.and(resideOutsideOfPackage(TRANSPORT)))
        .should()
        .callMethodWhere(
            describe(
                "iterating a " + face.getSimpleName(),
                call ->
                    call.getTargetOwner().isAssignableTo(face)
                        && iterating.contains(call.getName())))
        .allowEmptyShould(true)
        .check(CLASSES);
  }

  @Test
  void theRulesSeeWhatTheyForbid() {
    // A rule over packages that do not exist would hold for ever: transport has what others lack.
    ArchRule forbidden =
        noClasses()
            .that(resideInAPackage(TRANSPORT))
            .should()
            .dependOnClassesThat(resideInAPackage("io.netty.."));
    assertThrows(AssertionError.class, () -> forbidden.check(CLASSES));
  }

  private static ArchRule only(String floor, String... below) {
    String[] allowed = new String[below.length + 2];
    allowed[0] = "io.cartwheel.cluster." + floor + "..";
    for (int i = 0; i < below.length; i++) {
      allowed[i + 1] = "io.cartwheel.cluster." + below[i] + "..";
    }
    allowed[allowed.length - 1] = "io.cartwheel.cluster." + floor;
    return classes()
        .that(resideInAPackage(allowed[0]))
        .should()
        .onlyDependOnClassesThat(
            resideOutsideOfPackage("io.cartwheel..").or(resideInAnyPackage(allowed)));
  }

  /** Of its parent package, the subpackage uses only itself and the subpackages below it. */
  private static ArchRule within(String parent, String subpackage, String... below) {
    String prefix = "io.cartwheel.cluster." + parent + ".";
    String[] allowed =
        Stream.concat(Stream.of(subpackage), Stream.of(below))
            .map(name -> prefix + name + "..")
            .toArray(String[]::new);
    return classes()
        .that(resideInAPackage(allowed[0]))
        .should()
        .onlyDependOnClassesThat(
            resideOutsideOfPackage(prefix + ".").or(resideInAnyPackage(allowed)));
  }

  /** All that the simulator runs; {@code NettyNode} joins it to the threads of a real process. */
  private static ClassesShould outsideTransport() {
    return noClasses()
        .that(
            resideInAPackage(CLUSTER)
                .and(resideOutsideOfPackage(TRANSPORT))
                .and(not(nameMatching(".*\\.NettyNode(\\$.*)?"))))
        .should();
  }
}
