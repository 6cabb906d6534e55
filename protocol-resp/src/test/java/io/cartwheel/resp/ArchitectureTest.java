package io.cartwheel.resp;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateWrapper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The floors that this module may not leave. */
@Tag("slow")
class ArchitectureTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.cartwheel.resp");

  @Test
  void serverStandsOnCommandStandsOnMetricsStandsOnProtocol() {
    layeredArchitecture()
        .consideringOnlyDependenciesInLayers()
        .layer("server")
        .definedBy("io.cartwheel.resp.server..")
        .layer("command")
        .definedBy("io.cartwheel.resp.command..")
        .layer("metrics")
        .definedBy("io.cartwheel.resp.metrics..")
        .layer("acl")
        .definedBy("io.cartwheel.resp.acl..")
        .layer("push")
        .definedBy("io.cartwheel.resp.push..")
        .layer("protocol")
        .definedBy("io.cartwheel.resp.protocol..")
        .whereLayer("server")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("command")
        .mayOnlyBeAccessedByLayers("server")
        .whereLayer("acl")
        .mayOnlyBeAccessedByLayers("server", "command", "metrics")
        .whereLayer("push")
        .mayOnlyBeAccessedByLayers("server", "command")
        .whereLayer("metrics")
        .mayOnlyBeAccessedByLayers("server", "command")
        .check(CLASSES);
  }

  /** Scripts have no way to files, sockets, classes, processes or the node's state. */
  @Test
  void luaReachesNothingOutside() {
    noClasses()
        .that()
        .resideInAPackage("io.cartwheel.resp.lua..")
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            "java\\.(net|nio\\.(file|channels)|lang\\.(reflect|Process|ClassLoader)|io\\.File).*|io\\.cartwheel\\.(?!resp\\.(lua|protocol)\\.).*")
        .check(CLASSES);
  }

  @Test
  void updatesThatHoldAnotherAreWrappers() {
    fields()
        .that()
        .haveRawType(CommandUpdate.class)
        .and()
        .areNotStatic()
        .and()
        .areDeclaredInClassesThat()
        .implement(CommandUpdate.class)
        .should()
        .beDeclaredInClassesThat()
        .implement(UpdateWrapper.class)
        .check(CLASSES);
  }

  @Test
  void packagesHaveNoCycles() {
    slices().matching("io.cartwheel.(resp..)").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void commandsKnowNoSockets() {
    noClasses()
        .that()
        .resideInAPackage("io.cartwheel.resp.command..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.netty..", "io.cartwheel.cluster.transport..")
        .check(CLASSES);
  }

  @Test
  void theFaceKnowsOfTheClusterOnlyWhatItShows() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.cartwheel.storage..",
            "io.cartwheel.server..",
            "io.cartwheel.cluster.message..",
            "io.cartwheel.cluster.coordinate..",
            "io.cartwheel.cluster.replica..",
            "io.cartwheel.cluster.membership..",
            "org.rocksdb..")
        .check(CLASSES);
  }

  /** The table says what is written down; what that means for a key, {@code Ownership} says. */
  @Test
  void theFaceAsksWhoOwnsWhat_andDoesNotReadTheTable() {
    noClasses().should().dependOnClassesThat().belongToAnyOf(PartitionTable.class).check(CLASSES);
  }

  /**
   * Order, slots and coordination go by the same {@code Key}. Keys that are not among the arguments
   * come from {@code Call.keyNamed}, from the database argument of MOVE and COPY, from a pattern of
   * SORT, or from a script: its KEYS, and guesses at its other keys. An import and a restore have a
   * ring key each.
   */
  @Test
  void aKeyIsHashedOnce_whenItsCommandArrives() {
    noClasses()
        .that()
        .doNotBelongToAnyOf(CommandSpec.class, Call.class)
        .and()
        .haveNameNotMatching(
            ".*\\.(ImportState|RestorerCommands|RestorePage|MoveCommands|KeyPattern|ScriptCall|ScriptHistory\\$Derivation|KeyFamily|KeyReadAhead\\$KeyPattern)")
        .should()
        .accessTargetWhere(
            DescribedPredicate.describe(
                "hashes a key",
                access ->
                    access.getTargetOwner().isEquivalentTo(Key.class)
                        && access.getName().equals(JavaConstructor.CONSTRUCTOR_NAME)))
        .check(CLASSES);
  }

  @Test
  void protocolKnowsNothingElseOfCartwheel() {
    noClasses()
        .that()
        .resideInAPackage("io.cartwheel.resp.protocol..")
        .should()
        .dependOnClassesThat(
            DescribedPredicate.describe(
                "are of another package of Cartwheel",
                (JavaClass other) ->
                    other.getPackageName().startsWith("io.cartwheel.")
                        && !other.getPackageName().startsWith("io.cartwheel.resp.protocol")))
        .check(CLASSES);
  }
}
