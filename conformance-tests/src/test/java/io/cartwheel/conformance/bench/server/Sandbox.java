package io.cartwheel.conformance.bench.server;

import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Processes, and a directory for what they write. All of it is gone when this has been closed, and
 * when the program has ended, be it by Ctrl-C. Safe for use by several threads.
 */
public final class Sandbox implements AutoCloseable {
  private static final long END_SECONDS = 20;

  private final Path directory;
  private final Set<Process> running = new LinkedHashSet<>();
  private final List<Runnable> atEnd = new ArrayList<>();
  private boolean closed;

  /**
   * @param directory is made, and deleted in the end
   */
  public Sandbox(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
    Runtime.getRuntime().addShutdownHook(new Thread(this::close, "end of all servers"));
  }

  /** A new empty directory. */
  public Path newDirectory() throws IOException {
    return Files.createTempDirectory(directory, "server-");
  }

  /** Starts a process that ends with this. */
  public synchronized Process start(ProcessBuilder builder) throws IOException {
    if (closed) {
      throw new IOException("the program is ending");
    }
    Process process = builder.start();
    running.add(process);
    return process;
  }

  /** Adds what is to be done when this is closed, once all processes have ended. */
  synchronized void atEnd(Runnable action) {
    atEnd.add(action);
  }

  /** Whether nothing can be started any more. */
  public synchronized boolean isClosed() {
    return closed;
  }

  /**
   * Runs a command to its end.
   *
   * @return what it has printed
   * @throws IOException where it cannot be started, fails, or has not ended in time
   */
  public String run(List<String> command, long timeoutMillis) throws IOException {
    Path printed = newDirectory().resolve("printed");
    Process process =
        start(
            new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(printed.toFile()));
    try {
      if (!process.waitFor(timeoutMillis, TimeUnit.MILLISECONDS)) {
        throw new IOException(command.get(0) + " has not ended in " + timeoutMillis + " ms");
      }
      String text = Files.readString(printed).strip();
      if (process.exitValue() != 0) {
        // The cause may stand anywhere: what a program says of errors and its results meet here.
        throw new IOException(command.get(0) + ": " + text.replaceAll("\\s*\n\\s*", " | "));
      }
      return text;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(command.get(0));
    } finally {
      end(process);
      delete(printed.getParent().toFile());
    }
  }

  /**
   * Ends a process and all that it has started. They get no time to do it cleanly, since what they
   * have written is deleted next.
   */
  public void end(Process process) {
    List<ProcessHandle> family = process.descendants().toList();
    process.destroy();
    family.forEach(ProcessHandle::destroyForcibly);
    try {
      if (!process.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
    synchronized (this) {
      running.remove(process);
    }
  }

  /**
   * Deletes a directory and all that is in it. What cannot be deleted now, since somebody still
   * writes there, goes with everything else when this is closed.
   */
  static void delete(File directory) {
    File[] files = directory.listFiles();
    if (files != null) {
      for (File file : files) {
        delete(file);
      }
    }
    directory.delete();
  }

  @Override
  public void close() {
    List<Process> left;
    List<Runnable> actions;
    synchronized (this) {
      closed = true;
      left = new ArrayList<>(running);
      actions = new ArrayList<>(atEnd);
    }
    left.forEach(this::end);
    actions.forEach(Runnable::run);
    delete(directory.toFile());
  }
}
