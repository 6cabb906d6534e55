package io.cartwheel.resp.acl;

/** A rule, or a file of rules, is wrong. The message is in Redis's words. */
public final class RuleException extends Exception {
  private static final long serialVersionUID = 1;

  RuleException(String message) {
    super(message, null, false, false);
  }

  static RuleException syntax() {
    return new RuleException("Syntax error");
  }
}
