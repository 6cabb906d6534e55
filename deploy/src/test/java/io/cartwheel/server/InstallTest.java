package io.cartwheel.server;

import static io.cartwheel.server.setup.PlannedNode.Role.MEMBER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.client.Logins;
import io.cartwheel.server.install.ConfigDirectory;
import io.cartwheel.server.install.Folder;
import io.cartwheel.server.install.InstallRequest;
import io.cartwheel.server.install.Installer;
import io.cartwheel.server.install.Machine;
import io.cartwheel.server.install.ServiceManager;
import io.cartwheel.server.process.DryRun;
import io.cartwheel.server.settings.ConfigFile;
import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.setup.OpenDirectory;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.setup.SetupDirectory;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.CaBundle;
import io.cartwheel.server.tls.CertificateAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code cartwheel install} below a temporary root, with services that only check their files. */
class InstallTest {
  private static final String ONE = "192.0.2.1";
  private static final String WITH_GATEWAY = "192.0.2.2";
  private static final String ANY = "any-gateway";
  private static final Duration DAY = Duration.ofDays(1);
  private static final String DROP_IN =
      "etc/systemd/system/cartwheel-gateway.socket.d/10-install.conf";

  @TempDir Path root;
  @TempDir Path home;

  private final Services services = new Services();
  private final List<String> printed = new ArrayList<>();
  private Path etc;
  private Path shop;
  private boolean isAlias;

  private static final class Services implements ServiceManager {
    final Set<String> active = new TreeSet<>();
    final Set<String> enabled = new TreeSet<>();
    boolean isRedisRunning;
    boolean failsToStart;

    @Override
    public boolean isActive(String unit) {
      return active.contains(unit);
    }

    @Override
    public void check(Role role, Path file, boolean isStopped) {
      DryRun.check(settingsIn(file));
      if (role == Role.GATEWAY && isStopped && isRedisRunning) {
        throw new UserError(UserError.OTHER, "the port is in use");
      }
    }

    @Override
    public boolean listensAt(Role role, InetSocketAddress address) {
      return false;
    }

    @Override
    public void reload() {}

    @Override
    public void start(List<String> units, InetSocketAddress clients) {
      assertTrue(units.get(units.size() - 1).endsWith(".service"), "the socket starts first");
      assertTrue(enabled.containsAll(units), "an interruption here would leave them disabled");
      units.forEach(unit -> assertTrue(active.add(unit), unit + " is restarted"));
      if (failsToStart) {
        throw new UserError(UserError.OTHER, "it has ended");
      }
    }

    @Override
    public void stop(List<String> units) {
      active.removeAll(units);
    }

    @Override
    public void enable(List<String> units) {
      enabled.addAll(units);
    }

    @Override
    public boolean isEnabled(String unit) {
      return enabled.contains(unit);
    }

    @Override
    public void disable(List<String> units) {
      enabled.removeAll(units);
    }
  }

  @BeforeEach
  void installThePackage() throws Exception {
    etc = Files.createDirectories(root.resolve("etc/cartwheel"));
    Files.createDirectory(root.resolve("run"));
    for (String sample : List.of("cartwheel.conf", "gateway.conf")) {
      Files.copy(Path.of("packaging/debian", sample), etc.resolve(sample));
    }
    shop = home.resolve("shop");
    init("--members 192.0.2.1,192.0.2.2,192.0.2.3");
    init("--add --gateways 192.0.2.2:7000");
  }

  @Test
  void folderWithBothNodes_startsAndEnablesAll_andASecondRunChangesNothing() throws Exception {
    install(WITH_GATEWAY);
    Map<String, String> first = files();
    install(WITH_GATEWAY);

    assertEquals(first, files());
    assertEquals(
        Set.of("cartwheel.service", "cartwheel-gateway.service", "cartwheel-gateway.socket"),
        services.enabled);
    assertTrue(first.get(DROP_IN).contains("ListenStream=\nListenStream=127.0.0.1:7000\n"));
    assertEquals(
        "rw-------",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(etc.resolve("node.pem"))));
  }

  @Test
  void folderOfALinkedSite_addsItsSettings_andKeepsTheMachinesOwn() throws Exception {
    install(ONE);
    Path file = etc.resolve("cartwheel.conf");
    Files.writeString(file, "cartwheel.timeout = 7\n", StandardOpenOption.APPEND);
    Path west = home.resolve("west");
    CliRun.of("init --members 192.0.2.11,192.0.2.12,192.0.2.13", "--out", west).text();
    CliRun.of("init", "--link", "east=" + shop, "--link", "west=" + west).text();

    install(ONE);
    Map<String, String> linked = files();
    install(ONE);

    assertEquals(linked, files());
    assertEquals(17_380, settingsIn(file).number("site.port"));
    assertEquals(7, settingsIn(file).number("timeout"));
    assertEquals(2, CaBundle.parse(read(etc.resolve("ca.crt"))).certificates().size());
    assertTrue(printed.toString().contains("needs a restart"), printed.toString());
  }

  @Test
  void socketUnit_keepsToAnExplicitAddress() throws Exception {
    Path file = shop.resolve(ANY + "/gateway.conf");
    Files.writeString(file, Files.readString(file).replace("127.0.0.1 -::1", "127.0.0.1"));

    install(ANY);

    assertTrue(files().get(DROP_IN).endsWith("ListenStream=\nListenStream=127.0.0.1:6379\n"));
  }

  @ParameterizedTest
  @CsvSource({"resp.port = 6379, resp.port = 7000", "127.0.0.1 -::1, 127.0.0.2"})
  void replacedAddress_waitsUntilTheSocketUnitIsStopped(String old, String next) throws Exception {
    install(ANY);
    Path file = shop.resolve(ANY + "/gateway.conf");
    Files.writeString(file, read(file).replace(old, next));

    assertRefused("keep 127.0.0.1:6379 open", () -> install(ANY, List.of(Role.GATEWAY), true));

    services.active.clear();
    install(ANY, List.of(Role.GATEWAY), true);
    assertFalse(files().get(DROP_IN).contains("127.0.0.1:6379"));
  }

  @Test
  void redisOnTheGatewaysPort_changesNothing_butAllowsTheMemberAlone() throws Exception {
    services.isRedisRunning = true;

    assertRefused("give --only member", () -> install(WITH_GATEWAY));

    install(WITH_GATEWAY, List.of(MEMBER), false);
    assertEquals(Set.of("cartwheel.service"), services.enabled);
  }

  @Test
  void nodeThatDoesNotStart_isStoppedAndUndone() throws Exception {
    services.failsToStart = true;

    assertRefused("it has ended", () -> install(ANY));
  }

  /** The folders of the second column are copied by hand first, each over the one before. */
  @ParameterizedTest
  @CsvSource({
    "192.0.2.1 any-gateway, ''",
    "any-gateway 192.0.2.1, ''",
    "any-gateway, 192.0.2.1",
    "192.0.2.1, any-gateway",
    "192.0.2.1, 192.0.2.1 any-gateway",
    "any-gateway, any-gateway 192.0.2.1"
  })
  void memberAndGatewayOfTwoFolders_keepTheirCertificates_alsoAtARenewal(
      String installed, String byHand) throws Exception {
    for (String folder : byHand.isEmpty() ? List.<String>of() : List.of(byHand.split(" "))) {
      copyByHand(folder);
    }
    for (String folder : List.of(installed.split(" "))) {
      install(folder);
    }
    assertUsesCertificates();

    init("--renew");
    install(ONE);
    install(ANY);
    assertUsesCertificates();
  }

  private void assertUsesCertificates() throws IOException {
    assertEquals(read(shop.resolve(ONE + "/node.pem")), certificateOf("cartwheel.conf"));
    assertEquals(read(shop.resolve(ANY + "/node.pem")), certificateOf("gateway.conf"));
  }

  @Test
  void gatewayThatWasCopiedByHand_isRenewedWithoutARestart() throws Exception {
    copyByHand(ANY);
    services.active.add("cartwheel-gateway.service");
    init("--renew");

    install(ANY);

    assertEquals(read(shop.resolve(ANY + "/node.pem")), read(etc.resolve("node.pem")));
    assertFalse(printed.toString().contains("restart"), printed::toString);
    assertEquals(Set.of("cartwheel-gateway.service"), services.enabled);
  }

  @Test
  void editedSettings_outlastARenewal_andAreReplacedOnlyOnRequest() throws Exception {
    install(ONE);
    Path file = etc.resolve("cartwheel.conf");
    String edited =
        read(Files.writeString(file, "cartwheel.timeout = 7\n", StandardOpenOption.APPEND));
    init("--renew");

    install(ONE);
    assertEquals(edited, read(file));
    assertEquals(read(shop.resolve(ONE + "/node.pem")), certificateOf("cartwheel.conf"));

    install(ONE, List.of(MEMBER), true);
    assertEquals(read(shop.resolve(ONE + "/cartwheel.conf")), read(file));
    assertEquals(edited, read(etc.resolve("cartwheel.conf.replaced")));
    assertTrue(printed.get(printed.size() - 1).contains("needs a restart"), printed::toString);
  }

  @Test
  void folderFromBeforeARenewal_keepsTheNewCertificate() throws Exception {
    Path identity = shop.resolve(ONE + "/node.pem");
    String old = read(identity);
    // Certificates are dated in whole seconds.
    long second = System.currentTimeMillis() / 1_000;
    while (System.currentTimeMillis() / 1_000 == second) {
      Thread.sleep(20);
    }
    init("--renew");
    install(ONE);
    Map<String, String> renewed = files();

    Files.writeString(identity, old);
    install(ONE);

    assertEquals(renewed, files());
  }

  @Test
  void folderOfAnotherHostName_needsTheFlag_butOnlyOnce() throws Exception {
    init("--add --members there.invalid --gateways here.invalid,far.invalid");

    assertRefused("give --alias", () -> install("there.invalid"));
    install("here.invalid");
    assertRefused("give --alias", () -> install("far.invalid"));
    isAlias = true;
    install("there.invalid");
    isAlias = false;
    install("there.invalid");
  }

  @Test
  void changedCaFile_isInstalled_andACaThatTheFolderLacksGoesOnlyOnRequest() throws Exception {
    install(ANY);
    Path file = shop.resolve(ANY + "/ca.crt");
    String own = read(file);
    Files.writeString(file, own + CertificateAuthority.newRoot("other", DAY).certificate());

    install(ANY);
    assertEquals(read(file), read(etc.resolve("ca.crt")));

    Files.writeString(file, own);
    install(ANY);
    assertEquals(2, CaBundle.parse(read(etc.resolve("ca.crt"))).certificates().size());
    assertTrue(printed.toString().contains("Kept the CAs"), printed::toString);
    install(ANY, List.of(Role.GATEWAY), true);
    assertEquals(own, read(etc.resolve("ca.crt")));
  }

  @Test
  void oldCa_staysWhileAnotherFoldersNodeNeedsIt() throws Exception {
    install(ONE);
    install(ANY);
    try (OpenDirectory directory = new SetupDirectory(shop, DAY).open()) {
      directory.offerAuthority();
      directory.switchAuthority();
      directory.retireAuthorities(directory.outgoingAuthorities());
    }

    install(ONE);
    assertEquals(2, CaBundle.parse(read(etc.resolve("ca.crt"))).certificates().size());
    install(ANY);
    assertEquals(read(shop.resolve("ca.crt")), read(etc.resolve("ca.crt")));
    assertUsesCertificates();
  }

  @Test
  void savedSettings_outlastEveryInstall_butSeedsOfARemovedMemberDoNot() throws Exception {
    install(ONE);
    Path file = etc.resolve("cartwheel.conf");
    ConfigFile.rewrite(file, Map.of("timeout", "7"));
    Files.writeString(file, "\uFEFF" + read(file).replace("resp.port = 0", "resp.port = 0 # mine"));
    init("--remove 192.0.2.3");

    for (boolean replaces : List.of(false, true)) {
      install(ONE, List.of(MEMBER), replaces);

      assertEquals(7, settingsIn(file).number("timeout"));
      assertEquals(
          List.of("192.0.2.1:16380", "192.0.2.2:16380"), settingsIn(file).list("cluster.seeds"));
      assertEquals(!replaces, read(file).contains("# mine"));
    }
  }

  @Test
  void secretThatWasRotatedByHand_isNotPutBack() throws Exception {
    install(ANY);
    ConfigFile.rewrite(etc.resolve("gateway.conf"), Map.of("cluster.secret", "by hand"));

    assertRefused("is outdated", () -> install(ANY, List.of(Role.GATEWAY), true));
  }

  @Test
  void otherServerOnTheGatewaysPort_getsNoConnection() throws Exception {
    try (ServerSocket redis = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String folder = "127.0.0.1-" + redis.getLocalPort();
      init("--add --gateways " + folder.replace('-', ':'));
      install(folder);
      try (OpenDirectory directory = new SetupDirectory(shop, DAY).open()) {
        directory.save(directory.credentials().offeringSecret("the new one"));
      }

      install(folder);

      assertEquals("the new one", settingsIn(etc.resolve("gateway.conf")).text("cluster.secret"));
      assertTrue(printed.toString().contains("not the one that listens"), printed::toString);
      redis.setSoTimeout(1);
      assertThrows(SocketTimeoutException.class, redis::accept);
    }
  }

  @Test
  void anotherNodeOrCluster_isRefused() throws Exception {
    install(ONE);

    assertRefused("is of another node or cluster", () -> install("192.0.2.3"));
    assertRefused("stop it first", () -> install("192.0.2.3", List.of(MEMBER), true));
    shop = home.resolve("second");
    init("--members 192.0.2.1,192.0.2.2,192.0.2.3");
    assertRefused("is of another node or cluster", () -> install(ONE));
    assertRefused("has another CA", () -> install(ANY));
    assertRefused("has another CA", () -> install(ANY, List.of(Role.GATEWAY), true));
  }

  @Test
  void dataOfAnEarlierNode_isUsedOnlyOnRequest_andNeverDeleted() throws Exception {
    Path data = Files.createDirectories(root.resolve("var/lib/cartwheel"));
    Files.writeString(data.resolve("FORMAT"), "kept");

    assertRefused("holds the data of an earlier node", () -> install(ONE));

    install(ONE, List.of(MEMBER), true);
    assertEquals("kept", read(data.resolve("FORMAT")));
  }

  @Test
  void wrongSettingsOrCertificate_areRefusedByTheirInstalledPath() throws Exception {
    Files.writeString(shop.resolve(ONE + "/node.pem"), read(shop.resolve(ANY + "/node.pem")));
    Files.writeString(
        shop.resolve(ANY + "/gateway.conf"), "cartwheel.frob = 1", StandardOpenOption.APPEND);

    assertRefused(etc.resolve("node.pem").toString(), () -> install(ONE));
    assertRefused("unknown setting cartwheel.frob", () -> install(ANY));
  }

  @Test
  void checkOfAStart_findsATakenPortAndForeignFiles() throws Exception {
    Files.writeString(home.resolve("notes"), "");
    Settings settings;
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      settings =
          new Settings(
              Map.of(
                  "resp.port",
                  "" + taken.getLocalPort(),
                  "peer.port",
                  "" + peer.getLocalPort(),
                  "resp.cluster-port",
                  "0",
                  "node.data-dir",
                  home.toString()));
      assertRefused("the port is in use", () -> DryRun.checkMachine(settings));
    }
    assertRefused("Cartwheel did not write it", () -> DryRun.checkMachine(settings));
  }

  @Test
  void deletion_sparesTheOriginal_andOtherFiles() throws Exception {
    Folder.open(shop.resolve(ONE)).delete();
    Path copy = Files.move(shop.resolve(ONE), home.resolve(ONE));
    Path notes = Files.writeString(copy.resolve("notes"), "");

    Folder.open(copy).delete();

    try (Stream<Path> left = Files.list(copy)) {
      assertEquals(List.of(notes), left.toList());
    }
  }

  @Test
  void directoryOfInit_andFolderOfATrial_areNoFoldersToInstall() throws Exception {
    assertRefused("is no machine's folder", () -> Folder.open(shop));
    shop = home.resolve("trial");
    init("--members 127.0.0.1,127.0.0.2,127.0.0.3");
    assertRefused("is for a trial", () -> Folder.open(shop.resolve("127.0.0.1")));
  }

  private void assertRefused(String reason, Executable action) throws IOException {
    List<Object> before =
        List.of(files(), Set.copyOf(services.active), Set.copyOf(services.enabled));
    UserError error = assertThrows(UserError.class, action);
    assertTrue(error.getMessage().contains(reason), error.getMessage());
    assertEquals(before, List.of(files(), services.active, services.enabled));
  }

  private void init(String options) throws Exception {
    CliRun.of("init " + options, "--out", shop).text();
  }

  private void install(String folder) throws IOException {
    install(folder, Folder.open(shop.resolve(folder)).roles(), false);
  }

  private void install(String folder, List<Role> roles, boolean replaces) throws IOException {
    PosixFileAttributes own = Files.readAttributes(etc, PosixFileAttributes.class);
    Machine machine =
        new Machine(
            root,
            new ConfigDirectory(etc, own.owner(), own.group()),
            services,
            "here.invalid"::equals);
    new Installer(machine, printed::add)
        .install(
            new InstallRequest(
                Folder.open(shop.resolve(folder)), roles, replaces, isAlias, Logins.DEFAULT_USER));
  }

  private void copyByHand(String folder) throws IOException {
    try (Stream<Path> files = Files.list(shop.resolve(folder))) {
      for (Path file : files.toList()) {
        Files.copy(file, etc.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  private String certificateOf(String settingsFile) throws IOException {
    return read(Path.of(settingsIn(etc.resolve(settingsFile)).text("tls-cert-file")));
  }

  private static Settings settingsIn(Path file) {
    return new Settings(FileSettings.read(file, warning -> {}));
  }

  private Map<String, String> files() throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        contents.put(root.relativize(file).toString(), read(file));
      }
    }
    return contents;
  }

  private static String read(Path file) throws IOException {
    return Files.readString(file);
  }
}
