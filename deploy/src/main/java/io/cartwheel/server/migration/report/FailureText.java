package io.cartwheel.server.migration.report;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/** Words for users about what has ended a migration. */
public final class FailureText {
  private FailureText() {}

  /** The JDK's exceptions for files have only the path as their message. */
  public static String of(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return failure.getMessage() + ": no such file or directory";
    } else if (failure instanceof AccessDeniedException) {
      return failure.getMessage() + ": permission denied";
    }
    return Objects.requireNonNullElse(failure.getMessage(), failure.toString());
  }
}
