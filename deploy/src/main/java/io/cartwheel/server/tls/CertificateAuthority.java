package io.cartwheel.server.tls;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX500NameUtil;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;
import org.jspecify.annotations.NullMarked;

/** A private CA that issues ECDSA P-256 certificates for nodes and clients. */
@NullMarked
public final class CertificateAuthority {
  /** A machine whose clock is behind must accept a new certificate too. */
  private static final Duration BACKDATING = Duration.ofDays(1);

  private static final int SERIAL_BITS = 127;
  private static final SecureRandom RANDOM = new SecureRandom();

  /** A certificate and its private key, in PEM. */
  public record Issued(String certificate, String key) {
    @Override
    public String toString() {
      return certificate;
    }
  }

  private final X509Certificate certificate;
  private final PrivateKey key;

  private CertificateAuthority(X509Certificate certificate, PrivateKey key) {
    this.certificate = certificate;
    this.key = key;
  }

  /** Makes the self-signed certificate of a new CA. */
  public static Issued newRoot(String name, Duration lifetime) throws IOException {
    try {
      KeyPair keys = newKeys();
      X509v3CertificateBuilder root =
          begin(commonName(name), name, keys, lifetime)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
              .addExtension(
                  Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      return sign(root, keys, keys.getPrivate());
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw failed(e);
    }
  }

  public static CertificateAuthority of(Issued root) throws TlsFileException {
    return of(new PemFile("the CA", root.certificate), new PemFile("the CA's key", root.key));
  }

  /**
   * @throws TlsFileException if the two do not belong together, or the CA has expired
   */
  public static CertificateAuthority of(PemFile certificate, PemFile key) throws TlsFileException {
    var identity = Identities.of(certificate, key, "", List.of());
    return new CertificateAuthority(identity.chain().get(0), identity.key());
  }

  public Instant expiry() {
    return certificate.getNotAfter().toInstant();
  }

  /**
   * Issues a certificate with a new key.
   *
   * @param hosts the names and IP addresses of a node; none for a client, which cannot serve
   */
  public Issued issue(String name, List<String> hosts, Duration lifetime) throws IOException {
    KeyPurposeId[] purposes =
        hosts.isEmpty()
            ? new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth}
            : new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth};
    try {
      KeyPair keys = newKeys();
      X509v3CertificateBuilder leaf =
          begin(JcaX500NameUtil.getSubject(certificate), name, keys, lifetime)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
              .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
              // Python checks strictly, and wants key identifiers.
              .addExtension(
                  Extension.authorityKeyIdentifier,
                  false,
                  new JcaX509ExtensionUtils()
                      .createAuthorityKeyIdentifier(certificate.getPublicKey()));
      if (!hosts.isEmpty()) {
        GeneralName[] names =
            hosts.stream().map(CertificateAuthority::alternativeName).toArray(GeneralName[]::new);
        leaf.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
      }
      return sign(leaf, keys, key);
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw failed(e);
    }
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
    return generator.generateKeyPair();
  }

  private static X509v3CertificateBuilder begin(
      X500Name issuer, String name, KeyPair keys, Duration lifetime)
      throws GeneralSecurityException, IOException {
    Instant now = Instant.now();
    return new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE),
            Date.from(now.minus(BACKDATING)),
            Date.from(now.plus(lifetime)),
            commonName(name),
            keys.getPublic())
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic()));
  }

  private static Issued sign(X509v3CertificateBuilder unsigned, KeyPair keys, PrivateKey issuer)
      throws OperatorCreationException, IOException {
    byte[] signed =
        unsigned.build(new JcaContentSignerBuilder("SHA256withECDSA").build(issuer)).getEncoded();
    return new Issued(
        pem("CERTIFICATE", signed), pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
  }

  private static X500Name commonName(String name) {
    return new X500NameBuilder().addRDN(BCStyle.CN, name).build();
  }

  private static GeneralName alternativeName(String host) {
    boolean isAddress = NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    return new GeneralName(isAddress ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }

  private static String pem(String type, byte[] encoded) throws IOException {
    StringWriter text = new StringWriter();
    try (PemWriter writer = new PemWriter(text)) {
      writer.writeObject(new PemObject(type, encoded));
    }
    return text.toString();
  }

  private static IOException failed(Exception cause) {
    return new IOException("no certificate could be made: " + cause.getMessage(), cause);
  }
}
