package io.cartwheel.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.cartwheel.server.cli.Cli;
import io.cartwheel.server.cli.Salvager;
import io.cartwheel.server.log.StandardLog;
import io.cartwheel.server.process.DryRun;
import io.cartwheel.server.process.NameCache;
import io.cartwheel.server.process.NodeSalvage;
import io.cartwheel.server.process.ProcessExit;
import io.cartwheel.server.process.Server;
import io.cartwheel.server.process.SettingsWatch;
import io.cartwheel.server.process.Supervisor;
import io.cartwheel.server.process.UnpackDirectory;
import io.cartwheel.server.settings.SettingSources;
import io.cartwheel.server.settings.SettingTable;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.NeutralLocale;
import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.Salvage;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** The entry point of the process: gives the command line a way to start a node, and runs it. */
public final class Main {
  private Main() {}

  public static void main(String[] args) throws Exception {
    NeutralLocale.install();
    NameCache.keepShort();
    int code =
        new Cli(
                Main.class,
                new Cli.NodeActions(Main::startNode, Main::checkNode, Main::salvage),
                Main::startScratchNode,
                SettingTable::clusterWideNames)
            .run(args);
    // No System.exit(0): a server that runs ends by itself.
    if (code != 0) {
      ProcessExit.exit(code);
    }
  }

  /** Its log would mix with the command's output, so only errors are shown. */
  private static Runnable startScratchNode(Map<String, String> settings) {
    if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root) {
      root.setLevel(Level.ERROR);
    }
    SettingSources sources = new SettingSources();
    settings.forEach((name, value) -> sources.addOverride(name + "=" + value));
    Settings checked = sources.toSettings();
    prepareNativeCode(checked);
    return Server.start(checked, "")::close;
  }

  private static void prepareNativeCode(Settings settings) {
    UnpackDirectory.choose(Path.of(settings.text("node.data-dir")).toAbsolutePath().normalize());
    ProcessExit.prepare();
  }

  private static SettingSources readSources(String file, List<String> overrides) {
    SettingSources sources = new SettingSources();
    if (!file.isEmpty()) {
      sources.addFile(Path.of(file));
    }
    sources.addEnvironment(System.getenv());
    overrides.forEach(sources::addOverride);
    return sources;
  }

  private static List<String> checkNode(String file, List<String> overrides, boolean isStopped) {
    SettingSources sources = readSources(file, overrides);
    Settings settings = sources.toSettings();
    UnpackDirectory.chooseOutsideData();
    DryRun.check(settings);
    if (isStopped) {
      DryRun.checkMachine(settings);
    }
    return Stream.concat(sources.warnings().stream(), DryRun.warnings(settings).stream()).toList();
  }

  private static void startNode(String file, List<String> overrides) {
    SettingSources sources = readSources(file, overrides);
    // Before the settings are checked, because a warning may explain what is wrong with them.
    if ("json".equals(sources.texts().get("log.format"))) {
      StandardLog.useJson();
    }
    sources.warnings().forEach(warning -> LoggerFactory.getLogger(Main.class).warn(warning));

    // A pipe cannot be read again.
    boolean isRereadable = Files.isRegularFile(Path.of(file));
    SettingsWatch watch =
        new SettingsWatch(sources.texts(), () -> readSources(file, overrides).texts());
    Supervisor supervisor =
        new Supervisor(
            () -> readSources(file, overrides).toSettings(),
            file,
            () -> (isRereadable ? readSources(file, overrides) : sources).texts(),
            watch);
    Settings settings = sources.toSettings();
    prepareNativeCode(settings);
    Runtime.getRuntime().addShutdownHook(new Thread(supervisor::onShutdown, "stop"));
    try {
      supervisor.start(settings);
      ProcessExit.skipNativeDestructors();
      if (isRereadable) {
        watch.start();
      }
    } catch (UserError | InvalidPathException reportedByTheCaller) {
      throw reportedByTheCaller;
    } catch (RuntimeException | Error e) {
      // The threads of a half-started node would keep the process alive.
      ProcessExit.fail(e);
    }
  }

  private static Salvager.Result salvage(
      String file, List<String> overrides, Salvage.Mode mode, boolean isDryRun) {
    Settings settings = readSources(file, overrides).toSettings();
    NodeSalvage salvage = new NodeSalvage(settings);
    prepareNativeCode(settings);
    Thread onSignal = new Thread(() -> ProcessExit.halt(ProcessExit.TERMINATED), "stop");
    Runtime.getRuntime().addShutdownHook(onSignal);
    try {
      return salvage.forOperator(mode, isDryRun);
    } finally {
      Runtime.getRuntime().removeShutdownHook(onSignal);
    }
  }
}
