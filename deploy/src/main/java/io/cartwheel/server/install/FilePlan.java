package io.cartwheel.server.install;

import static io.cartwheel.server.settings.SecuritySettings.OLD_SECRET;
import static io.cartwheel.server.settings.SecuritySettings.SECRET;
import static io.cartwheel.server.setup.SettingsText.CA_FILE;
import static io.cartwheel.server.setup.SettingsText.IDENTITY_FILE;

import io.cartwheel.server.settings.ConfigFile;
import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.setup.History;
import io.cartwheel.server.setup.ManagedSettings;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.setup.SettingsText;
import io.cartwheel.server.setup.SitePlan;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.CaBundle;
import io.cartwheel.storage.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files that must change to install one node of a folder. Planning writes nothing.
 *
 * <p>Every folder calls its certificate {@code node.pem}, but a machine's member and gateway can
 * come from two folders. So a gateway's is installed as {@code gateway.pem}. A gateway that was
 * installed by hand keeps {@code node.pem}, which it reloads without a restart, until a member
 * needs that name.
 */
final class FilePlan {
  private static final String GATEWAY_IDENTITY_FILE = "gateway.pem";
  private static final String REPLACED = ".replaced";

  /** All that the package's settings files set. */
  private static final List<Map<String, String>> SAMPLES =
      List.of(Map.of("node.data-dir", "/var/lib/cartwheel"), Map.of("resp.port", "6379"));

  /** The folder's certificates and secrets win over saved ones, even those saved by hand. */
  private static final List<String> FROM_FOLDER =
      List.of(SECRET, OLD_SECRET, "tls-ca-cert-file", "tls-cert-file", "tls-key-file");

  private final Machine machine;
  private final ConfigDirectory config;
  private final InstallRequest request;
  private final Folder folder;
  private final Role role;
  private final Map<String, String> files = new LinkedHashMap<>();
  private final List<String> notes = new ArrayList<>();
  private @Nullable ManagedSettings updated;

  private FilePlan(Machine machine, InstallRequest request, Role role) {
    this.machine = machine;
    this.config = machine.config();
    this.request = request;
    this.folder = request.folder();
    this.role = role;
  }

  /**
   * @throws UserError if the folder is outdated or another machine's, or if the node would take the
   *     place of another, unasked or while that runs
   */
  static FilePlan of(Machine machine, InstallRequest request, Role role) throws IOException {
    FilePlan plan = new FilePlan(machine, request, role);
    plan.plan();
    return plan;
  }

  Role role() {
    return role;
  }

  /** Texts by name. Settings follow the files that they name, in case the writing is cut short. */
  Map<String, String> files() {
    return files;
  }

  /** What a node that is installed already is to have; empty for a new one. */
  Optional<ManagedSettings> updated() {
    return Optional.ofNullable(updated);
  }

  /** What the operator should know afterwards; a line each. */
  List<String> notes() {
    return notes;
  }

  private void plan() throws IOException {
    FolderChecks checks = new FolderChecks(machine, request);
    Optional<Map<String, String>> present = installed(role);
    boolean isOtherCluster = checks.isOtherCluster();
    boolean isOfCluster =
        !isOtherCluster && present.filter(own -> agrees(own, role, "cluster.name")).isPresent();
    boolean isSameNode =
        isOfCluster && (role == Role.GATEWAY || agrees(present.orElseThrow(), role, "node.name"));
    boolean isInstalled = isSameNode && identityFileOf(present.orElseThrow()).isPresent();

    checks.requireOwnHost(role, present.orElse(Map.of()));
    checks.requireNoRetiredAuthority();
    boolean joinsOtherNode =
        present.isEmpty() && !isOtherCluster && config.read(CA_FILE).isPresent();
    if (isOfCluster || joinsOtherNode) {
      checks.requireLatestRevision();
    }
    if (isOfCluster) {
      checks.requireKnownValues(role, ManagedSettings.of(present.orElseThrow()));
    }
    if (!isInstalled) {
      requireRoom(present.isPresent());
    }

    // First, so that an older folder is refused also after a run that was cut short.
    if (!folder.history().equals(History.read(config.path()))) {
      files.put(History.FILE, folder.history().render());
    }
    planAuthorities(isOtherCluster);
    if (role == Role.MEMBER) {
      vacateForMember();
    }
    if (isInstalled) {
      planUpdate(present.orElseThrow());
    } else {
      planReplacement(isSameNode ? savedSettings(present.orElseThrow()) : "", false);
    }
  }

  /** The installed settings stay, except for what routines have changed. */
  private void planUpdate(Map<String, String> present) throws IOException {
    ManagedSettings own = ManagedSettings.of(present);
    ManagedSettings offered = ManagedSettings.of(folder.settings(role));
    ManagedSettings next = own.updatedTo(offered, folder.history());
    updated = next;
    boolean getsSite = SitePlan.hasPort(folder.settings(role)) && !SitePlan.hasPort(present);
    String installed = config.read(role.settingsFile()).orElseThrow();
    String text = getsSite ? SitePlan.addTo(installed, folder.settings(role)) : installed;
    boolean isEdited =
        !next.equals(offered)
            || Stream.of(folder.read(role.settingsFile()), offeredSettings())
                .noneMatch(other -> ManagedSettings.areAlike(text, other));
    if (isEdited && request.replaces()) {
      planReplacement(savedSettings(present), true);
      return;
    }

    String identityFile = identityFileOf(present).orElseThrow();
    if (role == Role.GATEWAY
        && identityFile.equals(IDENTITY_FILE)
        && !folder.roles().contains(Role.MEMBER)
        && installed(Role.MEMBER).isPresent()
        && folder.identity().isPresent()) {
      planIdentity(GATEWAY_IDENTITY_FILE, true);
      planSettings(role, withGatewayIdentity(next.replace(own, text)));
    } else {
      planIdentity(identityFile, true);
      if (getsSite) {
        planSettings(role, next.replace(own, text));
      } else if (!next.equals(own)) {
        files.put(role.settingsFile(), next.replace(own, text));
      }
    }
    if (!next.seeds().equals(own.seeds())) {
      notes.add("The %s has new seeds for its next start.".formatted(role.word()));
    }
    if (isEdited) {
      notes.add(
          "Kept %s, which differs from the folder's; --replace replaces it."
              .formatted(pathOf(role.settingsFile())));
    }
  }

  private void planReplacement(String saved, boolean isInstalled) throws IOException {
    planIdentity(role == Role.GATEWAY ? GATEWAY_IDENTITY_FILE : IDENTITY_FILE, isInstalled);
    String offered = offeredSettings();
    String text = offered + (saved.isEmpty() || offered.endsWith("\n") ? "" : "\n") + saved;
    if (!config.read(role.settingsFile()).equals(Optional.of(text))) {
      if (installed(role).isPresent()) {
        keepCopy(role.settingsFile());
      }
      planSettings(role, text);
    }
  }

  private String offeredSettings() throws IOException {
    String offered = folder.read(role.settingsFile());
    return role == Role.GATEWAY ? withGatewayIdentity(offered) : offered;
  }

  /** What CONFIG REWRITE has saved, as far as it outlasts a replacement. */
  private String savedSettings(Map<String, String> present) throws IOException {
    ManagedSettings offered = ManagedSettings.of(folder.settings(role));
    List<String> dropped = new ArrayList<>(FROM_FOLDER);
    if (ManagedSettings.of(present)
        .updatedTo(offered, folder.history())
        .password()
        .equals(offered.password())) {
      dropped.add(ManagedSettings.PASSWORD);
    }
    return ManagedSettings.without(
        ConfigFile.savedPart(config.read(role.settingsFile()).orElseThrow()), dropped);
  }

  /** Empty if the file is missing or sets no more than the package's. */
  private Optional<Map<String, String>> installed(Role of) {
    Path file = pathOf(of.settingsFile());
    try {
      return Files.exists(file)
          ? Optional.of(FileSettings.read(file, warning -> {}))
              .filter(settings -> !settings.isEmpty() && !SAMPLES.contains(settings))
          : Optional.empty();
    } catch (UserError malformed) {
      if (of == role && !request.replaces()) {
        throw UserError.usage(malformed.getMessage() + "; mend it, or give --replace");
      }
      return Optional.of(Map.of());
    }
  }

  private boolean agrees(Map<String, String> present, Role of, String setting) {
    return folder.roles().contains(of)
        && Objects.equals(present.get(setting), folder.settings(of).get(setting));
  }

  /** Empty if the operator provides the certificate in another way. */
  private Optional<String> identityFileOf(Map<String, String> present) {
    return Stream.of(IDENTITY_FILE, GATEWAY_IDENTITY_FILE)
        .filter(name -> pathOf(name).toString().equals(present.get("tls-cert-file")))
        .findFirst();
  }

  private void requireRoom(boolean hasSettings) throws IOException {
    if (hasSettings && !request.replaces()) {
      throw UserError.usage(
          pathOf(role.settingsFile())
              + " is of another node or cluster, or has certificates of its own; to replace it,"
              + " give --replace");
    } else if (machine.services().isActive(Units.service(role))) {
      throw new UserError(
          UserError.OTHER,
          "%s runs with other settings; stop it first".formatted(Units.service(role)));
    } else if (role == Role.MEMBER && !request.replaces()) {
      Path data = machine.resolve(folder.settings(role).getOrDefault("node.data-dir", ""));
      if (DataDirectory.exists(data)) {
        throw new UserError(
            UserError.OTHER,
            data
                + " holds the data of an earlier node; move it away, or give --replace if it is this node's");
      }
    }
  }

  private void planAuthorities(boolean isOtherCluster) throws IOException {
    Role other = role == Role.MEMBER ? Role.GATEWAY : Role.MEMBER;
    Optional<Map<String, String>> bystander =
        request.roles().contains(other) ? Optional.empty() : installed(other);
    if (isOtherCluster) {
      if (bystander.isPresent()
          && (!request.replaces() || machine.services().isActive(Units.service(other)))) {
        throw UserError.usage(
            "this machine's %s has another CA in %s; to replace it, stop %s and give --replace"
                .formatted(other.word(), pathOf(CA_FILE), Units.service(other)));
      }
      keepCopy(CA_FILE);
      files.put(CA_FILE, folder.read(CA_FILE));
      return;
    }

    CaBundle present = CaBundle.parse(config.read(CA_FILE).orElse(""));
    CaBundle offered = folder.authorities();
    CaBundle extra = present.minus(offered.fingerprints());
    List<String> retired = folder.history().list(History.Topic.RETIRED_CAS);
    List<String> dropped = new ArrayList<>(request.replaces() ? extra.fingerprints() : retired);
    Optional<String> otherFile = bystander.flatMap(this::identityFileOf);
    String otherIdentity = otherFile.isEmpty() ? "" : config.read(otherFile.get()).orElse("");
    if (extra.issuerOf(otherIdentity).filter(dropped::remove).isPresent()) {
      notes.add(
          "Kept the CA of this machine's %s in %s, until its own folder is installed."
              .formatted(other.word(), pathOf(CA_FILE)));
    }
    if (!extra.minus(retired).certificates().isEmpty()) {
      if (request.replaces()) {
        keepCopy(CA_FILE);
      } else {
        notes.add(
            "Kept the CAs in %s that the folder lacks; --replace removes them."
                .formatted(pathOf(CA_FILE)));
      }
    }
    CaBundle next = offered.plus(extra.minus(dropped));
    if (!Set.copyOf(next.certificates()).equals(Set.copyOf(present.certificates()))
        || next.certificates().isEmpty()) {
      files.put(CA_FILE, next.equals(offered) ? folder.read(CA_FILE) : next.pem());
    }
  }

  /** Moves the certificate of another folder's gateway out of the member's way. */
  private void vacateForMember() throws IOException {
    Map<String, String> gateway = installed(Role.GATEWAY).orElse(Map.of());
    if (identityFileOf(gateway).equals(Optional.of(IDENTITY_FILE))
        && !agrees(gateway, Role.GATEWAY, "peer.announce")) {
      files.put(GATEWAY_IDENTITY_FILE, config.read(IDENTITY_FILE).orElse(""));
      planSettings(
          Role.GATEWAY, withGatewayIdentity(config.read(Role.GATEWAY.settingsFile()).orElse("")));
    }
  }

  private void planIdentity(String name, boolean isInstalled) throws IOException {
    String present = config.read(name).orElse("");
    if (folder.identity().isEmpty()) {
      if (!isInstalled || present.isEmpty()) {
        throw UserError.usage(
            folder.path()
                + " has no certificate yet; it gets one from cartwheel rotate ca --switch");
      }
      return;
    }
    String offered = folder.identity().orElseThrow();
    CaBundle trusted = folder.authorities();
    boolean isOfSameCa = trusted.issuerOf(present).equals(trusted.issuerOf(offered));
    // After a change of the CA by rotate, the revision decides, and not the dates.
    boolean isOwnChoice =
        !request.replaces() && folder.history().list(History.Topic.OWN_CAS).isEmpty();
    if (isInstalled && (isOfSameCa || isOwnChoice) && Certificates.isRenewalOf(present, offered)) {
      notes.add("Kept %s, which is newer than the folder's.".formatted(pathOf(name)));
    } else if (!present.equals(offered)) {
      files.put(name, offered);
    }
  }

  private void planSettings(Role of, String text) throws IOException {
    files.put(of.settingsFile(), text);
    if (machine.services().isActive(Units.service(of))) {
      notes.add(
          "The %s needs a restart for its new settings%s: sudo systemctl restart %s"
              .formatted(
                  of.word(),
                  of == Role.MEMBER ? ", once cartwheel ring oktostop agrees" : "",
                  of.service()));
    }
  }

  private void keepCopy(String name) throws IOException {
    files.put(name + REPLACED, config.read(name).orElseThrow());
  }

  private String withGatewayIdentity(String settings) {
    return settings
        .replace(SettingsText.beside(IDENTITY_FILE), SettingsText.beside(GATEWAY_IDENTITY_FILE))
        .replace(pathOf(IDENTITY_FILE).toString(), pathOf(GATEWAY_IDENTITY_FILE).toString());
  }

  private Path pathOf(String name) {
    return config.path().resolve(name);
  }
}
