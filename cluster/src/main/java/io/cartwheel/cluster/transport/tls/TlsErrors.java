package io.cartwheel.cluster.transport.tls;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Turns the JDK's chains of exceptions into one line for an operator. */
public final class TlsErrors {
  static final String NOT_TLS = "it does not speak TLS";

  private static final int MAX_LINE_CHARS = 300;
  private static final Pattern ALERT = Pattern.compile("Received fatal alert: (\\w+)");

  private TlsErrors() {}

  /** Why a connection has failed, as a clause whose subject is the other side. */
  public static String describe(Throwable failure) {
    // Its message quotes what was sent, which may be a password.
    if (has(failure, NotSslRecordException.class)) {
      return NOT_TLS;
    } else if (has(failure, SslHandshakeTimeoutException.class)) {
      return "it did not finish the TLS handshake in time";
    } else if (has(failure, CertificateException.class)) {
      return "its certificate " + ofCertificate(failure);
    }
    String message = rootMessage(failure);
    Matcher alert = ALERT.matcher(message);
    if (alert.find()) {
      boolean isOfCertificate = alert.group(1).matches(".*certificate.*|unknown_ca");
      return (isOfCertificate
              ? "it wants a valid certificate from a CA that it trusts"
              : "it has ended TLS")
          + " (alert "
          + alert.group(1)
          + ")";
    }
    return message.matches(".*Empty .*certificate chain.*")
        ? "it presented no certificate from a trusted CA"
        : message;
  }

  /** Why a certificate was refused, in words that follow "the certificate". */
  static String ofCertificate(Throwable failure) {
    if (has(failure, CertificateExpiredException.class)) {
      return "has expired (" + rootMessage(failure) + ")";
    } else if (has(failure, CertificateNotYetValidException.class)) {
      return "is not valid yet (" + rootMessage(failure) + ")";
    } else if (has(failure, CertPathBuilderException.class)) {
      return "is not issued by a trusted CA, or lacks an intermediate certificate";
    } else if (has(failure, CertPathValidatorException.class)) {
      return "has an invalid chain: " + rootMessage(failure);
    }
    return "is refused: " + rootMessage(failure);
  }

  /** The other side has chosen parts of such a text, and must not be able to forge a log line. */
  static String printable(String text) {
    return text.substring(0, Math.min(text.length(), MAX_LINE_CHARS)).replaceAll("\\p{Cntrl}", "?");
  }

  private static String rootMessage(Throwable failure) {
    return printable(
        causes(failure)
            .map(Throwable::getMessage)
            .filter(Objects::nonNull)
            .reduce((outer, inner) -> inner)
            .orElse(failure.toString()));
  }

  private static boolean has(Throwable failure, Class<?> type) {
    return causes(failure).anyMatch(type::isInstance);
  }

  private static Stream<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
  }
}
