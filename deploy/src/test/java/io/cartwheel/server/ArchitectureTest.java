package io.cartwheel.server;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.cartwheel.cluster.coordinate.transaction.Participants;
import io.cartwheel.cluster.eviction.Evictor;
import io.cartwheel.cluster.handoff.Handoff;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.replica.ReplicaService;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.server.settings.SettingValues;
import io.cartwheel.server.support.NeutralLocale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

  /** Everybody else is given the implementation for its role. */
  @Test
  void fewClassesAskForTheRoleOfTheirNode() {
    assertEquals(
        Set.of(
            // These read the settings, and choose the wiring.
            "DryRun",
            "InheritedSocket",
            "NodeRole",
            "NodeSettingsMapper",
            "ServicePasswords",
            "SettingConstraints",
            "SettingValues",
            "Settings",
            "Units",
            // These tell clients and operators what kind of node they have reached.
            "ClusterStatus",
            "Dismissal",
            "FrontEnd",
            "GatewayRules",
            "PeerProtection",
            "PlanPreview",
            "ReportProbe",
            "Reports",
            "RingView",
            "SecretGuard",
            "Shedding",
            "StateGauges",
            "WaitCommands"),
        callersOfIsGateway(RingView.class, SettingValues.class));
  }

  /** Of these, only NodeRing and Handshake ask it of their own node. */
  @Test
  void fewClassesAskWhetherAPeerIsAGateway() {
    assertEquals(
        Set.of(
            "Acceptor",
            "AcceptorHandshake",
            "Dialer",
            "GatewayRules",
            "GrantedLeases",
            "Handshake",
            "Machines",
            "Members",
            "MembershipEvents",
            "NettyTransport",
            "NodeRing",
            "SecurityChange",
            "SettingsOffer"),
        callersOfIsGateway(Member.class));
  }

  private static Set<String> callersOfIsGateway(Class<?>... owners) {
    return HOUSE.stream()
        .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
        .filter(access -> access.getName().equals("isGateway"))
        .filter(access -> Stream.of(owners).anyMatch(access.getTargetOwner()::isAssignableTo))
        .map(access -> access.getOriginOwner().getName().replaceAll(".*\\.|\\$.*", ""))
        .collect(Collectors.toSet());
  }

  @Test
  void gatewayIsWiredWithoutAReplica() {
    noClasses()
        .that()
        .resideInAnyPackage("io.cartwheel.cluster.node", "io.cartwheel.cluster.node.gateway")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(
            ReplicaService.class, Disk.class, Participants.class, Handoff.class, Evictor.class)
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
