package io.cartwheel.cluster.transport.handshake;

import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.transport.frame.PeerChannel;
import io.cartwheel.cluster.transport.tls.TlsContext;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a gateway could complete a {@link Handshake} with a member that had other
 * secrets or certificates. A gateway cannot be dialled, so the two exchange their credentials on
 * the link that stands, and each judges the other's. No secret or key travels.
 *
 * <pre>
 * question    = nonce, the member's credentials
 * answer      = the gateway's objection or an empty text, its credentials
 * credentials = name, address, requires TLS, protocols, certificates, macs of the nonce
 * </pre>
 */
@NullMarked
public final class CredentialCheck {
  private final Handshake own;
  private final byte[] nonce;

  /**
   * @param planned the member's side, as it would be after the change
   */
  public CredentialCheck(Handshake planned) {
    this(planned, planned.nonce());
  }

  private CredentialCheck(Handshake own, byte[] nonce) {
    this.own = own;
    this.nonce = nonce;
  }

  public byte[] question() {
    return withCredentials(new ByteWriter().writeBytes(nonce));
  }

  /**
   * The gateway's part.
   *
   * @throws MalformedException if the bytes are no question
   */
  public static byte[] answer(Handshake gateway, byte[] question) {
    ByteReader in = new ByteReader(question);
    CredentialCheck check = new CredentialCheck(gateway, in.readBytes());
    return check.withCredentials(
        new ByteWriter().writeString(Objects.requireNonNullElse(check.objection(in), "")));
  }

  /** Why the handshake would fail, by a gateway's answer; null if it would succeed. */
  public @Nullable String problem(byte[] answer) {
    try {
      ByteReader in = new ByteReader(answer);
      String ofGateway = in.readString();
      String problem = ofGateway.isEmpty() ? objection(in) : ofGateway;
      return problem == null ? null : PeerChannel.printable(problem);
    } catch (MalformedException e) {
      return "it answered with " + e.getMessage();
    }
  }

  private byte[] withCredentials(ByteWriter out) {
    Member self = own.own().member();
    TlsContext tls = own.security().tls();
    return out.writeString(self.name().value())
        .writeString(self.peerAddress())
        .writeBoolean(own.security().requiresTls())
        .writeList(tls == null ? List.<String>of() : tls.protocols(), ByteWriter::writeString)
        .writeList(
            tls == null ? List.<X509Certificate>of() : tls.chain(),
            CredentialCheck::writeCertificate)
        .writeRaw(macs())
        .toByteArray();
  }

  private @Nullable String objection(ByteReader credentials) {
    String peer = credentials.readString();
    String address = credentials.readString();
    boolean usesTls = credentials.readBoolean() || own.security().requiresTls();
    List<String> protocols = credentials.readList(ByteReader::readString);
    List<X509Certificate> chain = credentials.readList(CredentialCheck::readCertificate);
    NodeName self = own.own().member().name();
    TlsContext tls = own.security().tls();
    if (!Macs.haveOneInCommon(Macs.read(credentials), macs())) {
      return "cluster.secret of " + self + " differs from that of " + peer;
    } else if (!usesTls) {
      return null;
    } else if (tls == null || chain.isEmpty()) {
      return PeerSecurity.lacksCertificate(tls == null ? self : peer);
    } else if (Collections.disjoint(protocols, tls.protocols())) {
      return "tls-protocols of " + self + " and " + peer + " have no version in common";
    }
    String problem = tls.problemOfPeer(chain, address);
    return problem == null ? null : "at " + self + ", the certificate of " + peer + " " + problem;
  }

  /** The prefix is no {@link Handshake.Role}, so these macs prove nothing in a real handshake. */
  private byte[] macs() {
    return Macs.of(
        own.security().secrets(),
        new ByteWriter().writeString("CHECK").writeBytes(nonce).toByteArray());
  }

  private static void writeCertificate(ByteWriter out, X509Certificate certificate) {
    try {
      out.writeBytes(certificate.getEncoded());
    } catch (CertificateException e) {
      throw new IllegalStateException("a certificate from a file has an encoding", e);
    }
  }

  private static X509Certificate readCertificate(ByteReader in) {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(in.readBytes()));
    } catch (CertificateException e) {
      throw new MalformedException("an unreadable certificate");
    }
  }
}
