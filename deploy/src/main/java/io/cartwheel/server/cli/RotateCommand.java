package io.cartwheel.server.cli;

import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.rotation.Rotation;
import io.cartwheel.server.setup.OpenDirectory;
import io.cartwheel.server.setup.SetupDirectory;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.TlsFileException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code cartwheel rotate}: changes the secret, the password or the CA of a running cluster. */
@Command(
    name = "rotate",
    customSynopsis = {
      "cartwheel rotate secret|password DIR... [--finish] [--force]",
      "       cartwheel rotate ca DIR... [--switch | --finish] [--force]",
      "       cartwheel rotate status DIR..."
    },
    description = {
      "Change the secret, the password or the CA of a cluster from init.",
      "Old and new overlap until --finish, so clients get no error. Each run prints what remains, and"
          + " can be repeated after an interruption. status changes nothing, and exits with 1 while"
          + " anything remains."
    })
@NullMarked
final class RotateCommand implements Callable<Integer> {
  private static final String STATUS = "status";

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "WHAT",
      description = "secret, password, ca or status.")
  private String subject = "";

  @Parameters(
      index = "1..*",
      paramLabel = "DIR",
      description = "The directory of init. With linked sites, that of each site.")
  private List<String> paths = new ArrayList<>();

  @Option(names = "--switch", description = "Give the machines certificates from the new CA.")
  private boolean switches;

  @Option(names = "--finish", description = "Drop the old value.")
  private boolean finishes;

  @Option(
      names = "--force",
      description =
          "Go on although nodes would be locked out. Those that lack the secret are disconnected.")
  private boolean isForced;

  @Option(
      names = "--days",
      paramLabel = "N",
      converter = InitCommand.Days.class,
      description = "How long the certificates of --switch last. Default: 365.")
  private @Nullable Integer days;

  @Override
  public Integer call() throws IOException {
    checkUsage();
    Duration lifetime = Duration.ofDays(days == null ? InitCommand.DEFAULT_DAYS : days);
    List<OpenDirectory> directories = new ArrayList<>();
    try {
      for (String path : paths) {
        directories.add(new SetupDirectory(Path.of(path), lifetime).open());
      }
      return run(new Rotation(directories, NodeOptions.logins(), isForced, System.out::println));
    } catch (TlsFileException e) {
      throw UserError.usage(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new UserError(UserError.OTHER, "rotate: " + FailureText.of(e));
    } finally {
      for (OpenDirectory directory : directories) {
        directory.close();
      }
    }
  }

  private int run(Rotation rotation) throws IOException {
    if (subject.equals(STATUS)) {
      return rotation.status() ? 0 : UserError.OTHER;
    } else if (switches) {
      rotation.switchCertificates();
    } else if (finishes) {
      rotation.finish(subject);
    } else {
      rotation.offer(subject);
    }
    return 0;
  }

  /** No message repeats a word, which may be a password that was meant as the new one. */
  private void checkUsage() {
    if (!subject.equals(STATUS) && !Rotation.subjects().contains(subject)) {
      throw UserError.usage(
          "rotate: what is to change? "
              + Typos.advice(subject, List.of("secret", "password", "ca", STATUS)));
    } else if (paths.isEmpty() || paths.contains("")) {
      throw UserError.usage("rotate: no directory given; allowed: one that init has written");
    } else if (subject.equals(STATUS) && (switches || finishes || isForced)) {
      throw UserError.usage("rotate status takes no option");
    } else if (switches && (finishes || !subject.equals("ca"))) {
      throw UserError.usage("option --switch applies only to rotate ca, and not with --finish");
    } else if (days != null && !switches) {
      throw UserError.usage("option --days applies only to rotate ca --switch");
    }
    for (int i = 0; i < paths.size(); i++) {
      UserError.requireDecoded("the directory's name", paths.get(i));
      if (i > 0 && !SetupDirectory.existsAt(Path.of(paths.get(i)))) {
        throw UserError.usage(
            "rotate: word %d is no directory of init; the command makes the new value itself"
                .formatted(i + 2));
      }
    }
  }
}
