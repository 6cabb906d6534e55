package io.cartwheel.server.cli;

import io.cartwheel.server.install.Folder;
import io.cartwheel.server.install.InstallRequest;
import io.cartwheel.server.install.Installer;
import io.cartwheel.server.install.Machine;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code cartwheel install}: installs a folder of {@code init} on this machine. */
@Command(
    name = "install",
    customSynopsis = "sudo cartwheel install FOLDER [OPTION...]",
    description = {
      "Install a folder from init on this machine, and start its nodes.",
      "It needs the Debian package. It checks the settings, the ports and the data directory before it"
          + " changes anything, and stops no service. Run it again for renewed certificates or"
          + " a rotation, which need no restart. It refuses an outdated folder."
    })
@NullMarked
final class InstallCommand implements Callable<Integer> {
  @Parameters(arity = "0..1", paramLabel = "FOLDER", description = "This machine's folder.")
  private String path = "";

  @Option(
      names = "--only",
      paramLabel = "ROLE",
      description = "member or gateway, for a folder that has both.")
  private @Nullable String only;

  @Option(
      names = "--replace",
      description =
          "Replace edited settings, or those of another node, and keep a copy. What CONFIG REWRITE"
              + " has saved stays. Also start on data that is there already.")
  private boolean replaces;

  @Option(
      names = "--alias",
      description = "The folder's host name is an alias of this machine, as behind NAT.")
  private boolean isAlias;

  @Option(
      names = "--delete-folder",
      description =
          "Delete the folder, which holds secrets, once all of it is installed. The original in"
              + " init's directory stays.")
  private boolean deletesFolder;

  @Override
  public Integer call() {
    if (path.isEmpty()) {
      throw UserError.usage("install: no folder given; allowed: a folder from cartwheel init");
    }
    UserError.requireDecoded("the folder's name", path);
    try {
      Folder folder = Folder.open(Path.of(path));
      List<Role> roles =
          folder.roles().stream().filter(role -> only == null || role.word().equals(only)).toList();
      if (roles.isEmpty()) {
        throw UserError.usage(
            "option --only names no node of this folder; allowed: "
                + String.join(", ", folder.roles().stream().map(Role::word).toList()));
      }
      new Installer(Machine.local(), System.out::println)
          .install(new InstallRequest(folder, roles, replaces, isAlias, NodeOptions.logins()));
      if (deletesFolder) {
        System.out.println(
            roles.equals(folder.roles()) ? folder.delete() : "Kept the folder for its other node.");
      }
      return 0;
    } catch (IOException e) {
      throw new UserError(UserError.OTHER, "install: " + FailureText.of(e));
    }
  }
}
