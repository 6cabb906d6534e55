package io.cartwheel.server.log;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.ContextAwareBase;
import org.slf4j.LoggerFactory;

/**
 * What a node logs, and how: a line for each event on standard output, without repeats. Logback
 * finds this class as a service. To read the same from XML would take a fifth of a node's start;
 * {@code -Dlogback.configurationFile} still names a file that is read instead.
 */
public final class StandardLog extends ContextAwareBase implements Configurator {
  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}: %msg%n%xEx{full}";

  /** The name of both appenders that this class makes. */
  private static final String OUTPUT = "cartwheel-standard";

  /** Switches to JSON, unless a file configures the log. Call it before other threads log. */
  public static void useJson() {
    if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root
        && root.getAppender(OUTPUT) instanceof RepeatFilter repeats
        && repeats.getAppender(OUTPUT) instanceof ConsoleAppender<ILoggingEvent> output) {
      output.setEncoder(new JsonLogEncoder());
    }
  }

  @Override
  public ExecutionStatus configure(LoggerContext loggers) {
    if (System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null
        || StandardLog.class.getResource("/" + ClassicConstants.TEST_AUTOCONFIG_FILE) != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    PatternLayoutEncoder lines = new PatternLayoutEncoder();
    lines.setContext(loggers);
    lines.setPattern(PATTERN);
    lines.start();
    ConsoleAppender<ILoggingEvent> output = new ConsoleAppender<>();
    output.setName(OUTPUT);
    output.setContext(loggers);
    output.setEncoder(lines);
    output.start();
    RepeatFilter repeats = new RepeatFilter();
    repeats.setName(OUTPUT);
    repeats.setContext(loggers);
    repeats.addAppender(output);
    repeats.start();
    Logger root = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.INFO);
    root.addAppender(repeats);
    loggers.getLogger("io.netty").setLevel(Level.WARN);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }
}
