package io.cartwheel.server.tls;

import io.cartwheel.server.support.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8DecryptorProviderBuilder;
import org.bouncycastle.openssl.jcajce.JcePEMDecryptorProviderBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/**
 * The text of a PEM file. It may hold certificates and a key together.
 *
 * @param label how messages call it: its setting or option, and its path
 */
public record PemFile(String label, String text) {
  static final String USABLE_KEYS =
      "allowed: RSA, Ed25519, Ed448, and the named curves P-256, P-384 and P-521";

  /** Several times a system's bundle of all public CAs. */
  private static final int MAX_BYTES = 2 << 20;

  private static final Pattern KEY_START =
      Pattern.compile("(?m)^-----BEGIN [A-Z ]*PRIVATE KEY-----");

  /** Drops byte order marks, which hide a BEGIN line. Each of several joined files can have one. */
  public PemFile {
    text = text.replace("\ufeff", "");
  }

  /**
   * @param name of the setting or option that gives the path
   */
  public static PemFile read(String name, String path) throws TlsFileException {
    String label = name + " '" + path + "'";
    String problem;
    try {
      problem = "is not a regular file";
      if (Files.readAttributes(Path.of(path), BasicFileAttributes.class).isRegularFile()) {
        return new PemFile(label, TextFile.read(Path.of(path), MAX_BYTES));
      }
    } catch (TextFile.NotTextException e) {
      problem = e.getReason() + ". It must be PEM, not DER or PKCS 12";
    } catch (NoSuchFileException | InvalidPathException e) {
      problem = "does not exist";
    } catch (AccessDeniedException e) {
      problem = "may not be read by the user " + System.getProperty("user.name");
    } catch (IOException e) {
      problem = "cannot be read: " + e.getMessage();
    }
    throw new TlsFileException(label + " " + problem);
  }

  /** In the order of the file; at least one. */
  public List<X509Certificate> certificates() throws TlsFileException {
    List<X509Certificate> found = new ArrayList<>();
    try (PemReader reader = new PemReader(new StringReader(text))) {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (PemObject item = reader.readPemObject(); item != null; item = reader.readPemObject()) {
        if (item.getType().endsWith("CERTIFICATE")) {
          found.add(
              (X509Certificate)
                  factory.generateCertificate(new ByteArrayInputStream(item.getContent())));
        }
      }
    } catch (CertificateException e) {
      throw problem(
          "holds a certificate that Java refuses (number %d): %s"
              .formatted(found.size() + 1, reasonOf(e)));
    } catch (IOException | RuntimeException e) {
      throw damaged();
    }
    if (found.isEmpty()) {
      throw problem("holds no certificate; allowed: PEM, with the line BEGIN CERTIFICATE");
    }
    return found;
  }

  /**
   * The first key, in PKCS 8 or one of OpenSSL's older forms.
   *
   * @param password empty for none
   */
  PrivateKey key(String password) throws TlsFileException {
    PrivateKeyInfo key = keyInfo(password);
    try {
      return new JcaPEMKeyConverter().getPrivateKey(key);
    } catch (IOException e) {
      throw problem(
          "holds a key whose algorithm or curve parameters Java does not support; " + USABLE_KEYS);
    }
  }

  private PrivateKeyInfo keyInfo(String password) throws TlsFileException {
    // The parser fails on sections that it does not know, such as DH parameters.
    Matcher start = KEY_START.matcher(text);
    if (!start.find()) {
      throw problem("holds no private key; allowed: PEM, with the line BEGIN PRIVATE KEY");
    }
    try (PEMParser parser = new PEMParser(new StringReader(text.substring(start.start())))) {
      Object item = parser.readObject();
      boolean isEncrypted =
          item instanceof PEMEncryptedKeyPair || item instanceof PKCS8EncryptedPrivateKeyInfo;
      Object plain = isEncrypted ? decrypted(item, password) : item;
      return plain instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : (PrivateKeyInfo) plain;
    } catch (TlsFileException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      throw damaged();
    }
  }

  /** The JDK's message on one line, without the names of nested exceptions. */
  static String reasonOf(GeneralSecurityException failure) {
    return String.valueOf(failure.getMessage())
        .replaceAll("[\\w.]+Exception: ", "")
        .replaceAll("\\p{Cntrl}", "?");
  }

  private Object decrypted(Object key, String password) throws TlsFileException {
    if (password.isEmpty()) {
      throw problem("is encrypted; decrypt it, or for a node set tls-key-file-pass");
    }
    BouncyCastleProvider provider = new BouncyCastleProvider();
    try {
      return key instanceof PEMEncryptedKeyPair pair
          ? pair.decryptKeyPair(
              new JcePEMDecryptorProviderBuilder()
                  .setProvider(provider)
                  .build(password.toCharArray()))
          : ((PKCS8EncryptedPrivateKeyInfo) key)
              .decryptPrivateKeyInfo(
                  new JceOpenSSLPKCS8DecryptorProviderBuilder()
                      .setProvider(provider)
                      .build(password.toCharArray()));
    } catch (IOException | OperatorCreationException | PKCSException e) {
      throw problem("cannot be decrypted with tls-key-file-pass");
    }
  }

  /** The libraries' own messages may quote a key, and they throw unchecked exceptions too. */
  private TlsFileException damaged() {
    return problem("is damaged or cut off: it is not valid PEM");
  }

  TlsFileException problem(String what) {
    return new TlsFileException(label + " " + what);
  }

  @Override
  public String toString() {
    return label;
  }
}
