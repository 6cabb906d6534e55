package io.cartwheel.server;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.cartwheel.server.support.NeutralLocale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The house as a whole, seen from its top floor: arrows between modules go down only. */
@Tag("slow")
class ArchitectureTest {
  private static final JavaClasses HOUSE =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.cartwheel");

  @Test
  void nobodyBelowKnowsTheProcess() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.cartwheel.server..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.cartwheel.server..")
        .check(HOUSE);
  }

  @Test
  void settingsAndLoggingBackEndsAreTheProcessesBusiness() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.cartwheel.server..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("com.typesafe..", "ch.qos..", "org.HdrHistogram..")
        .check(HOUSE);
  }

  @Test
  void storageAndClusterKnowNothingOfRedis() {
    noClasses()
        .that()
        .resideInAnyPackage("io.cartwheel.storage..", "io.cartwheel.cluster..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.cartwheel.resp..")
        .check(HOUSE);
  }

  @Test
  void rocksDbStaysInItsEngine() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.cartwheel.storage.rocksdb..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.rocksdb..")
        .check(HOUSE);
  }

  @Test
  void everyEntryPointSetsTheLocaleAndTheTimeZone() {
    classes()
        .that()
        .containAnyMethodsThat(
            describe(
                "are main", method -> method.getFullName().endsWith(".main([Ljava.lang.String;)")))
        .should()
        .callMethod(NeutralLocale.class, "install")
        .check(HOUSE);
  }

  @Test
  void nobodyElseTouchesTheDefaultLocaleOrTimeZone() {
    noClasses()
        .that()
        .doNotBelongToAnyOf(NeutralLocale.class)
        .should()
        .callMethodWhere(
            describe(
                "it gets or sets a default",
                call ->
                    call.getTarget()
                        .getFullName()
                        .matches("java\\.(util|time)\\.\\w+\\.(get|set|system)Default.*")))
        .check(HOUSE);
  }

  @Test
  void constructorsStartNoWork() {
    assertEquals("", String.join("\n", EagerConstructors.in(HOUSE)));
  }

  @Test
  void packagesHaveNoCycles() {
    slices().matching("io.cartwheel.(**)").should().beFreeOfCycles().check(HOUSE);
  }
}
