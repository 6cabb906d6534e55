package io.cartwheel.server.doctor;

/**
 * Something that a check has found.
 *
 * @param problem what is wrong, and on which node
 * @param advice what the operator should do
 */
public record Finding(Severity severity, String problem, String advice) {
  /** How urgent a finding is. */
  public enum Severity {
    /** The cluster works, but is at risk or is not set up as intended. */
    WARNING,
    /** Requests fail, or data has fewer copies than it should. */
    FAILURE
  }

  static Finding warning(String problem, String advice) {
    return new Finding(Severity.WARNING, problem, advice);
  }

  static Finding failure(String problem, String advice) {
    return new Finding(Severity.FAILURE, problem, advice);
  }
}
