package io.cartwheel.server.install;

import static io.cartwheel.server.setup.SettingsText.CA_FILE;
import static io.cartwheel.server.setup.SettingsText.IDENTITY_FILE;

import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.setup.SettingsText;
import io.cartwheel.server.support.UserError;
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
import java.util.stream.Stream;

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

  private final Machine machine;
  private final ConfigDirectory config;
  private final InstallRequest request;
  private final Folder folder;
  private final Role role;
  private final Map<String, String> files = new LinkedHashMap<>();
  private final List<String> notes = new ArrayList<>();

  private FilePlan(Machine machine, InstallRequest request, Role role) {
    this.machine = machine;
    this.config = machine.config();
    this.request = request;
    this.folder = request.folder();
    this.role = role;
  }

  /**
   * @throws UserError if the node would take the place of another, unasked or while that runs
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

  /** What the operator should know afterwards; a line each. */
  List<String> notes() {
    return notes;
  }

  private void plan() throws IOException {
    boolean isTrusted =
        Certificates.isSigned(folder.read(IDENTITY_FILE), config.read(CA_FILE).orElse(""));
    Optional<Map<String, String>> present = installed(role);
    // A missing CA is a file to mend, not a sign of another cluster.
    boolean isOtherCluster = !isTrusted && config.read(CA_FILE).isPresent();
    boolean isInstalled = !isOtherCluster && present.filter(this::isOfThisNode).isPresent();
    if (!isInstalled) {
      requireRoom(present.isPresent());
    }
    if (!isTrusted) {
      planAuthority(isOtherCluster);
    }
    if (role == Role.MEMBER) {
      vacateForMember();
    }

    String offered = folder.read(role.settingsFile());
    String adapted = role == Role.GATEWAY ? withGatewayIdentity(offered) : offered;
    String text = config.read(role.settingsFile()).orElse("");
    boolean isEdited = !text.equals(offered) && !text.equals(adapted);
    if (!isInstalled || (isEdited && request.replaces())) {
      planIdentity(role == Role.GATEWAY ? GATEWAY_IDENTITY_FILE : IDENTITY_FILE, isInstalled);
      if (present.isPresent()) {
        keepCopy(role.settingsFile());
      }
      planSettings(role, adapted);
      return;
    }

    String identityFile = identityFileOf(present.orElseThrow()).orElseThrow();
    if (role == Role.GATEWAY
        && identityFile.equals(IDENTITY_FILE)
        && !folder.roles().contains(Role.MEMBER)
        && installed(Role.MEMBER).isPresent()) {
      planIdentity(GATEWAY_IDENTITY_FILE, true);
      planSettings(role, withGatewayIdentity(text));
    } else {
      planIdentity(identityFile, true);
    }
    if (isEdited) {
      notes.add(
          "Kept the settings in %s, which differ from the folder's; --replace replaces them."
              .formatted(pathOf(role.settingsFile())));
    }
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

  private boolean isOfThisNode(Map<String, String> present) {
    return identityFileOf(present).isPresent()
        && agrees(present, role, "cluster.name")
        && (role == Role.GATEWAY || agrees(present, role, "node.name"));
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

  private void planAuthority(boolean isOtherCluster) throws IOException {
    Role other = role == Role.MEMBER ? Role.GATEWAY : Role.MEMBER;
    if (isOtherCluster) {
      if (!request.roles().contains(other)
          && installed(other).isPresent()
          && (!request.replaces() || machine.services().isActive(Units.service(other)))) {
        throw UserError.usage(
            "this machine's %s has another CA in %s; to replace it, stop %s and give --replace"
                .formatted(other.word(), pathOf(CA_FILE), Units.service(other)));
      }
      keepCopy(CA_FILE);
    }
    files.put(CA_FILE, folder.read(CA_FILE));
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
    String offered = folder.read(IDENTITY_FILE);
    String present = config.read(name).orElse("");
    if (isInstalled && !request.replaces() && Certificates.isRenewalOf(present, offered)) {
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
