package io.cartwheel.storage;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The floors that this module may not leave. */
@Tag("slow")
class ArchitectureTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.cartwheel.storage");

  @Test
  void onlyTheRocksDbEngineKnowsRocksDb() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.cartwheel.storage.rocksdb..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.rocksdb..")
        .check(CLASSES);
  }

  @Test
  void onlyTheMvStoreEngineKnowsH2() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.cartwheel.storage.mvstore..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.h2..")
        .check(CLASSES);
  }

  @Test
  void onlyTheBdbEngineKnowsBerkeleyDb() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.cartwheel.storage.bdb..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("com.sleepycat..")
        .check(CLASSES);
  }

  @Test
  void onlyTheJdbcEngineKnowsDatabases() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.cartwheel.storage.jdbc..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "java.sql..",
            "javax.sql..",
            "com.zaxxer..",
            "org.mariadb..",
            "org.postgresql..",
            "org.sqlite..")
        .check(CLASSES);
  }

  @Test
  void storageKnowsNothingElseOfCartwheel() {
    noClasses()
        .should()
        .dependOnClassesThat(
            DescribedPredicate.describe(
                "are of another module",
                (JavaClass other) ->
                    other.getPackageName().startsWith("io.cartwheel.")
                        && !other.getPackageName().startsWith("io.cartwheel.storage")))
        .check(CLASSES);
  }

  @Test
  void packagesHaveNoCycles() {
    slices().matching("io.cartwheel.(storage..)").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void theInterfaceKnowsNoEngine() {
    noClasses()
        .that()
        .resideInAPackage("io.cartwheel.storage")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.cartwheel.storage.rocksdb..",
            "io.cartwheel.storage.mvstore..",
            "io.cartwheel.storage.bdb..",
            "io.cartwheel.storage.jdbc..",
            "io.cartwheel.storage.memory..")
        .check(CLASSES);
  }
}
